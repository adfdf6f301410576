package io.moldau.sim;

import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.Header;
import java.util.ArrayList;
import java.util.List;

/// Seeds in which the clients' topics are compacted all the time, and which key each record has in them. The
/// [TableChecker] judges them.
final class Compaction {

    static final long FIRST_SEED = 260_000;

    /// The header in which a tombstone has what would be its value.
    static final String PAYLOAD = "payload";

    private static final int KEYS = 256;

    private Compaction() {}

    static boolean isIn(long seed) {
        return SeedFamily.COMPACTION.isIn(seed);
    }

    static boolean applies(long seed, String topic) {
        return isIn(seed) && topic.startsWith(SimulatedCluster.TOPIC_PREFIX);
    }

    /// A key is written for a while and then no more, so that its last record lies in the compacted part of the log.
    static int key(long seed, long content) {
        int sequence = (int) content;
        boolean isPlain = WorkQueues.sequence(content) >= 0;
        if (isPlain && WorkQueues.isIn(seed)) {
            return WorkQueues.key(sequence)[0];
        }
        int number = isPlain ? sequence / 8 + sequence % 3 : sequence / Payload.MOST_IN_TRANSACTION / 2 + sequence % 3;
        // The order of a work queue's keys is checked among the plain producers' records alone.
        return WorkQueues.isIn(seed) ? KEYS / 2 + number % (KEYS / 2) : number % KEYS;
    }

    static boolean isTombstone(long content) {
        return (int) content % 7 < 2;
    }

    static void append(
            BatchBuilder batch, long seed, long timestamp, Payload payload, byte[] value, List<Header> headers) {
        byte[] key = {(byte) key(seed, payload.packed())};
        if (isTombstone(payload.packed())) {
            var all = new ArrayList<>(headers);
            all.add(Header.of(PAYLOAD, value));
            batch.append(timestamp, key, null, all);
        } else {
            batch.append(timestamp, key, value, headers);
        }
    }
}
