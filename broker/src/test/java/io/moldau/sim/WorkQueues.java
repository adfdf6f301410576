package io.moldau.sim;

import io.moldau.wire.record.Header;
import io.moldau.wire.record.QueueHeaders;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Seeds in which the share group is a work queue with a dead-letter topic, while brokers' clocks jump. The
/// [QueueChecker] judges them.
final class WorkQueues {

    static final long FIRST_SEED = 280_000;

    /// Larger steps back would delay records beyond the end of a run.
    static final long CLOCK_STEP_MS = 3_000;

    static final String LETTERS = "dlq.queue";
    static final int DELIVERY_LIMIT = 4;
    private static final int EXPIRY_MS = 1_500;

    /// The stored state of a work queue has up to two ranges of 20 bytes for each of 10,000 unfinished records. A node
    /// accepts no segment size below 1 MiB.
    static final int STATE_SEGMENT_BYTES = 1 << 20;

    /// So that such segments still roll and are pruned.
    static final long STATE_SEGMENT_MS = 1_000;

    private static final int KEYS = 23;

    private WorkQueues() {}

    static boolean isIn(long seed) {
        return SeedFamily.WORK_QUEUES.isIn(seed);
    }

    /// Transactional producers send no headers, so such seeds have none.
    static boolean filters(long seed) {
        return isIn(seed) && seed % 3 == 1;
    }

    static boolean isOrdered(long seed) {
        return seed % 2 == 0;
    }

    /// Whether expired records get dead letters.
    static boolean writesExpired(long seed) {
        return seed % 5 != 3;
    }

    static Map<String, String> groupSettings(long seed) {
        var settings = new TreeMap<String, String>();
        settings.put("moldau.share.retry.backoff.ms", "100");
        settings.put("moldau.share.retry.backoff.max.ms", "500");
        settings.put("moldau.share.order", isOrdered(seed) ? "key" : "none");
        settings.put("moldau.share.filter", filters(seed) ? "type=job*" : "");
        settings.put("moldau.share.expired.deadletter.enable", Boolean.toString(writesExpired(seed)));
        settings.put("share.delivery.count.limit", Integer.toString(DELIVERY_LIMIT));
        settings.put("errors.deadletterqueue.topic.name", LETTERS);
        settings.put("errors.deadletterqueue.copy.record.enable", Boolean.toString(seed % 7 != 2));
        return settings;
    }

    static Map<String, String> topicSettings(String topic, Scenario scenario) {
        var settings = new TreeMap<>(Map.of("moldau.queue.headers", "true"));
        if (topic.equals(LETTERS)) {
            settings.put("errors.deadletterqueue.group.enable", "true");
            // A batch must fit a segment.
            settings.put("max.message.bytes", Integer.toString(scenario.segmentBytes()));
        }
        return settings;
    }

    /// The number of a plain producer's record, which decides what the record is; -1 for any other.
    static int sequence(long content) {
        return content >>> 32 < 2 ? (int) content : -1;
    }

    /// Where few are delayed, a leader can change while some wait and none is due and unfinished.
    static boolean delaysFew(long seed) {
        return seed % 4 == 0;
    }

    static boolean isDelayed(long seed, int sequence) {
        return sequence % (delaysFew(seed) ? 41 : 3) == 1;
    }

    static int delayMs(int sequence) {
        return sequence * 977 % 6_000;
    }

    static boolean expires(int sequence) {
        return sequence % 13 == 5;
    }

    /// After the record's timestamp. A produce is refused unless that is later than the due time.
    static int expiryMs(long seed, int sequence) {
        return isDelayed(seed, sequence) ? Math.max(EXPIRY_MS, delayMs(sequence) + 1) : EXPIRY_MS;
    }

    static boolean isPoisoned(int sequence) {
        return sequence % 97 == 7;
    }

    private static boolean isJob(int sequence) {
        return sequence % 11 != 3;
    }

    static boolean isFiltered(long seed, int sequence) {
        return filters(seed) && !isJob(sequence);
    }

    static boolean haveOneKey(int sequence, int other) {
        return other >= 0 && other % KEYS == sequence % KEYS;
    }

    static byte[] key(int sequence) {
        return new byte[] {(byte) (sequence % KEYS)};
    }

    static List<Header> headers(long seed, int sequence) {
        var headers = new ArrayList<>(List.of(header("type", isJob(sequence) ? "job-1" : "other")));
        if (isDelayed(seed, sequence)) {
            headers.add(header(QueueHeaders.DELIVER_AFTER, Integer.toString(delayMs(sequence))));
        }
        if (expires(sequence)) {
            headers.add(header(QueueHeaders.EXPIRES_AFTER, Integer.toString(expiryMs(seed, sequence))));
        }
        return headers;
    }

    private static Header header(String name, String value) {
        return Header.of(name, value.getBytes(StandardCharsets.UTF_8));
    }
}
