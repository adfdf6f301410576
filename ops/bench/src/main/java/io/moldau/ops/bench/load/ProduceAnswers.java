package io.moldau.ops.bench.load;

import io.moldau.common.Errors;
import java.nio.ByteBuffer;

/// Counts the errors in answers to [ProduceFrame]. Written by the thread that reads; others look when it has ended.
final class ProduceAnswers implements Answers.Reader {

    /// Error code, base offset, time of the append, start of the log.
    private static final int AFTER_INDEX = 2 + 8 + 8 + 8;

    private long errors;
    private short first;

    @Override
    public void read(ByteBuffer in, int answerAt) {
        int at = answerAt + Integer.BYTES;
        int topics = in.getInt(at);
        at += Integer.BYTES;
        for (int topic = 0; topic < topics; topic++) {
            at += Short.BYTES + in.getShort(at);
            int partitions = in.getInt(at);
            at += Integer.BYTES;
            for (int partition = 0; partition < partitions; partition++) {
                at += Integer.BYTES;
                short error = in.getShort(at);
                if (error != 0) {
                    errors++;
                    first = first == 0 ? error : first;
                }
                at += AFTER_INDEX;
            }
        }
    }

    /// @throws BenchFailure if there was any
    void check() {
        if (errors > 0) {
            throw new BenchFailure(errors + " batches were rejected, the first with " + Errors.forCode(first));
        }
    }
}
