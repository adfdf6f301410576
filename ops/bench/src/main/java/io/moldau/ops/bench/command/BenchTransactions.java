package io.moldau.ops.bench.command;

import io.moldau.ops.bench.load.Clock;
import io.moldau.ops.bench.node.Target;
import io.moldau.ops.cli.Clients;
import java.io.IOException;
import java.util.Map;
import java.util.Properties;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;

/// Writes transactions, all of which are committed.
record BenchTransactions(Clients clients) {

    static final String FILLED = "f5";
    private static final int RECORD_BYTES = 1000;
    private static final int RECORDS_OF_FILLING = 1000;
    private static final int DIGITS = 3;

    /// When a producer is done.
    interface Until {
        boolean isOver(long transactions);
    }

    /// By one producer.
    ///
    /// @return how long commits took, in microseconds
    Histogram run(Target target, Clock clock, String id, String topic, int records, Until until) {
        Properties properties = BenchClientCells.properties(target);
        properties.put(ProducerConfig.TRANSACTIONAL_ID_CONFIG, id);
        var micros = new Histogram(DIGITS);
        var value = new byte[RECORD_BYTES];
        try (Producer<byte[], byte[]> producer = clients.producer(properties)) {
            producer.initTransactions();
            while (!until.isOver(micros.getTotalCount()) && !clock.isStopped()) {
                producer.beginTransaction();
                for (int i = 0; i < records; i++) {
                    // A record that fails makes the commit fail.
                    var _ = producer.send(new ProducerRecord<>(topic, value));
                }
                long began = clock.nanos();
                // Else the Java client's sender may let the commit overtake the records, which any broker refuses.
                producer.flush();
                producer.commitTransaction();
                micros.recordValue((clock.nanos() - began) / 1000);
            }
        }
        return micros;
    }

    void fill(Target target, Clock clock, long bytes) throws IOException, InterruptedException {
        target.asker().ready(clock, FILLED, 1, 1, Map.of());
        long count = Math.max(1, bytes / RECORD_BYTES / RECORDS_OF_FILLING);
        BenchClientCells.together(
                clock, 1, _ -> run(target, clock, "filling", FILLED, RECORDS_OF_FILLING, done -> done >= count));
    }
}
