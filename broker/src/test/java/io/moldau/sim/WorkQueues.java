package io.moldau.sim;

import io.moldau.broker.share.QueueFigures;
import io.moldau.common.TopicIdPartition;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.wire.record.Header;
import io.moldau.wire.record.QueueHeaders;
import io.moldau.wire.record.Record;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Seeds in which the share group is a work queue, while brokers' clocks jump. The [ShareChecker] demands that nothing
/// comes after its acceptance. This adds that nothing comes early, expired, filtered or out of its key's order, and
/// that each record that no member has settled is counted once as expired.
final class WorkQueues {

    static final long FIRST_SEED = 280_000;

    /// Larger steps back would delay records beyond the end of a run.
    static final long CLOCK_STEP_MS = 3_000;

    private static final long SEEDS = 10_000;
    private static final int KEYS = 23;
    private static final int EXPIRY_MS = 1_500;

    private final SimulatedCluster cluster;

    WorkQueues(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    static boolean isIn(long seed) {
        return seed >= FIRST_SEED && seed < FIRST_SEED + SEEDS;
    }

    /// Transactional producers send no headers, so such seeds have none.
    static boolean filters(long seed) {
        return isIn(seed) && seed % 3 == 1;
    }

    private boolean isOrdered() {
        return cluster.seed() % 2 == 0;
    }

    Map<String, String> groupSettings() {
        return new TreeMap<>(Map.of(
                "moldau.share.retry.backoff.ms",
                "100",
                "moldau.share.retry.backoff.max.ms",
                "500",
                "moldau.share.order",
                isOrdered() ? "key" : "none",
                "moldau.share.filter",
                filters(cluster.seed()) ? "type=job*" : ""));
    }

    // The number of a record among those of its producer decides what it is.

    private static boolean isDelayed(int sequence) {
        return sequence % 3 == 1;
    }

    private static boolean expires(int sequence) {
        return sequence % 13 == 5;
    }

    private static boolean isJob(int sequence) {
        return sequence % 11 != 3;
    }

    static byte[] key(int sequence) {
        return new byte[] {(byte) (sequence % KEYS)};
    }

    static List<Header> headers(int sequence) {
        var headers = new ArrayList<>(List.of(header("type", isJob(sequence) ? "job-1" : "other")));
        if (isDelayed(sequence)) {
            headers.add(header(QueueHeaders.DELIVER_AFTER, Integer.toString(delayMs(sequence))));
        }
        if (expires(sequence)) {
            headers.add(header(QueueHeaders.EXPIRES_AFTER, Integer.toString(EXPIRY_MS)));
        }
        return headers;
    }

    private static int delayMs(int sequence) {
        return sequence * 977 % 6_000;
    }

    private static Header header(String name, String value) {
        return Header.of(name, value.getBytes(StandardCharsets.UTF_8));
    }

    /// The number of a plain producer's record, -1 for any other.
    private static int sequence(long content) {
        return content >>> 32 < 2 ? (int) content : -1;
    }

    /// Whether the group may end the record without a member.
    boolean mayEndUnsettled(long content) {
        int sequence = sequence(content);
        return sequence >= 0 && (expires(sequence) || isFiltered(sequence));
    }

    private boolean isFiltered(int sequence) {
        return filters(cluster.seed()) && !isJob(sequence);
    }

    /// @param earliestMs of the broker's clock between the request and its response
    void delivered(TopicIdPartition id, Record record, long earliestMs, long latestMs, BitSet settled) {
        History history = cluster.checks().commits().history(id);
        int offset = (int) record.offset();
        int sequence = sequence(history.content(offset));
        if (sequence < 0) {
            return;
        }
        String what = id.topicPartition() + " at " + offset + " was delivered ";
        if (isFiltered(sequence)) {
            cluster.fail(what + "against the filter", null);
        } else if (expires(sequence) && record.timestamp() + EXPIRY_MS < earliestMs) {
            cluster.fail(what + "after its expiry", null);
        } else if (isDelayed(sequence)) {
            cluster.log().note(null, "delayed record delivered", "");
            if (record.timestamp() + delayMs(sequence) > latestMs) {
                cluster.fail(what + "early", null);
            }
        } else if (isOrdered()) {
            for (int before = settled.nextClearBit(0); before < offset; before = settled.nextClearBit(before + 1)) {
                int other = sequence(history.content(before));
                if (other >= 0
                        && other % KEYS == sequence % KEYS
                        && !isDelayed(other)
                        && !mayEndUnsettled(history.content(before))) {
                    cluster.fail(what + "before " + before + ", which has its key", null);
                }
            }
        }
    }

    /// What the partition's leader has still to do, null if nothing.
    @Nullable
    String complaint(TopicIdPartition id, BitSet settled, BitSet confirmed) {
        PartitionRegistration partition =
                cluster.checks().metadata().image().topics().partition(id.topicPartition());
        SimulatedNode.Process process = partition == null || !partition.hasLeader()
                ? null
                : cluster.node(partition.leader()).process();
        SimulatedNode.Broker leader = process == null ? null : process.broker();
        QueueFigures figures = leader == null
                ? null
                : leader.view().shareSessions().partitions().queueFigures(Integer.MAX_VALUE).stream()
                        .filter(it -> it.partition().equals(id.topicPartition()))
                        .findFirst()
                        .orElse(null);
        if (figures == null
                || !figures.complete()
                || figures.ready() + figures.delayed() + figures.inFlight() + figures.retrying() + figures.blocked()
                        > 0) {
            return "the work queue on " + id.topicPartition() + " is not empty: " + figures;
        }
        History history = cluster.checks().commits().history(id);
        long least = 0;
        long most = 0;
        for (int offset = 0; offset < history.size(); offset++) {
            int sequence = sequence(history.content(offset));
            if (sequence >= 0 && expires(sequence) && !isFiltered(sequence)) {
                least += settled.get(offset) ? 0 : 1;
                most += confirmed.get(offset) ? 0 : 1;
            }
        }
        return figures.expired() >= least && figures.expired() <= most
                ? null
                : figures.expired() + " records of " + id.topicPartition() + " have expired, not " + least + " to "
                        + most;
    }
}
