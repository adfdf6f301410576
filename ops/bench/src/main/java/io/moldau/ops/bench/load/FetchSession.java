package io.moldau.ops.bench.load;

import io.moldau.common.Errors;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;

/// One connection that fetches, with an incremental session as Kafka's consumers have one. Of record batches only the
/// headers are read. Owned by one thread.
final class FetchSession implements AutoCloseable {

    /// High watermark, last stable offset, start of the log.
    private static final int OFFSETS = 3 * Long.BYTES;

    private static final int ABORTED_TRANSACTION = 2 * Long.BYTES;

    private final Wire wire;
    private final FetchFrame frame;
    private final Positions positions;
    private final Incoming in;
    private final Arrivals arrivals;
    private int sessionId;
    private int epoch;
    private long answers;
    private long offsets;
    private long bytes;

    /// Told of each batch with one record that carries a stamp.
    interface Arrivals {
        Arrivals NONE = _ -> {};

        void arrived(long stamp);
    }

    FetchSession(Wire wire, FetchLoad load, Positions positions, Arrivals arrivals) {
        this.wire = wire;
        this.frame = new FetchFrame(load, positions.count());
        this.positions = positions;
        this.in = new Incoming(wire);
        this.arrivals = arrivals;
    }

    /// Sends one request and reads its answer.
    void fetch() throws IOException {
        wire.write(frame.next(sessionId, epoch, positions));
        // Length of the answer, correlation id and throttle time.
        in.need(3 * Integer.BYTES);
        in.skip(3 * Integer.BYTES);
        check(in.takeShort());
        sessionId = in.takeInt();
        epoch++;
        int topics = in.takeInt();
        for (int topic = 0; topic < topics; topic++) {
            in.skip(in.takeShort());
            int partitions = in.takeInt();
            for (int partition = 0; partition < partitions; partition++) {
                readPartition();
            }
        }
        answers++;
    }

    private void readPartition() throws IOException {
        int partition = in.takeInt();
        check(in.takeShort());
        in.skip(OFFSETS);
        in.skip((long) Math.max(0, in.takeInt()) * ABORTED_TRANSACTION);
        // The replica to read from.
        in.skip(Integer.BYTES);
        int left = in.takeInt();
        bytes += Math.max(0, left);
        while (left > 0) {
            left -= readBatch(partition, left);
        }
    }

    /// @return how many bytes it took
    private int readBatch(int partition, int left) throws IOException {
        if (left < RecordBatch.HEADER_SIZE) {
            in.skip(left);
            return left;
        }
        ByteBuffer buffer = in.need(RecordBatch.HEADER_SIZE);
        int size = buffer.getInt(buffer.position() + RecordBatch.LENGTH_OFFSET) + RecordBatch.LOG_OVERHEAD;
        if (size > left) {
            // The answer's limit cut it; it comes again.
            in.skip(left);
            return left;
        }
        long base = buffer.getLong(buffer.position() + RecordBatch.BASE_OFFSET_OFFSET);
        int lastDelta = buffer.getInt(buffer.position() + RecordBatch.LAST_OFFSET_DELTA_OFFSET);
        long fresh = positions.advance(partition, base + lastDelta + 1);
        offsets += fresh;
        if (fresh > 0 && arrivals != Arrivals.NONE) {
            buffer = in.need(Math.min(size, Stamps.REACH));
            arrivals.arrived(buffer.getLong(buffer.position() + Stamps.at(buffer, buffer.position())));
        }
        in.skip(size);
        return size;
    }

    private static void check(short error) {
        if (error != 0) {
            throw new BenchFailure("a fetch was rejected with " + Errors.forCode(error));
        }
    }

    long answers() {
        return answers;
    }

    /// Offsets of records that were read, each once.
    long offsets() {
        return offsets;
    }

    /// Of records, those that came twice included.
    long bytes() {
        return bytes;
    }

    @Override
    public void close() {
        wire.close();
    }
}
