package io.moldau.sim;

import io.moldau.broker.replica.Partition;
import io.moldau.common.TopicIdPartition;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Seeds in which retention or DeleteRecords removes the oldest records of the clients' topics. No log starts later
/// than these allow, and no leader has records again whose deletion was acknowledged.
final class Deletions {

    static final long FIRST_SEED = 290_000;

    static final int RETENTION_CHECK_MS = 500;

    /// @param leaderEpoch the committed one when the response arrived
    /// @param end how many records were committed then
    private record Acknowledged(long offset, int leaderEpoch, int end) {}

    /// What is known of one partition's log start.
    private static final class Start {
        private long requested;
        private long highest;
        private final List<Acknowledged> acknowledged = new ArrayList<>();
    }

    private final SimulatedCluster cluster;
    private final Map<TopicIdPartition, Start> starts = new HashMap<>();

    Deletions(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    static boolean isIn(long seed) {
        return SeedFamily.DELETIONS.isIn(seed);
    }

    static boolean hasRetention(long seed, String topic) {
        return isIn(seed) && seed % 3 != 0 && topic.startsWith(SimulatedCluster.TOPIC_PREFIX);
    }

    static boolean hasRequests(long seed) {
        return isIn(seed) && seed % 3 != 1;
    }

    private Start of(TopicIdPartition id) {
        return starts.computeIfAbsent(id, _ -> new Start());
    }

    /// What was deleted before the cut stays deleted in the restored cluster.
    void inherit(Deletions original, RestoredCut cut) {
        cut.ends().forEach((id, end) -> {
            Start old = original.of(id);
            of(id).requested = Math.min(old.requested, end);
            of(id).highest = Math.min(old.highest, end);
            old.acknowledged.stream()
                    .filter(it -> it.end() < end)
                    .forEach(it -> of(id).acknowledged.add(new Acknowledged(it.offset(), 0, 0)));
        });
    }

    void requested(TopicIdPartition id, long offset) {
        of(id).requested = Math.max(of(id).requested, offset);
    }

    void acknowledged(TopicIdPartition id, long offset) {
        cluster.log().note(null, "records deleted", id.topicPartition(), offset);
        MetadataImage image = cluster.checks().metadata().image();
        // The metadata has the start of a tier and of absent replicas. `replicas.md` states that a recovery can lose
        // it.
        if (!LostQuorum.mayLoseChanges(cluster)
                && image.topics().partition(id.topicId(), id.partition()) instanceof PartitionRegistration now) {
            int end = cluster.checks().commits().history(id).size();
            of(id).acknowledged.add(new Acknowledged(offset, now.leaderEpoch(), end));
        }
    }

    /// The highest offset that a DeleteRecords request has named.
    long requested(TopicIdPartition id) {
        return of(id).requested;
    }

    /// The highest log start of any replica so far. Readers may miss the records below it.
    long highestStart(TopicIdPartition id) {
        return of(id).highest;
    }

    void look(SimulatedNode node, TopicIdPartition id, Partition partition) {
        if (!id.topic().startsWith(SimulatedCluster.TOPIC_PREFIX)) {
            return;
        }
        Start known = of(id);
        long start = partition.logStartOffset();
        if (start > known.highest) {
            long allowed = hasRetention(cluster.seed(), id.topic())
                    ? cluster.checks().commits().history(id).size()
                    : known.requested;
            if (start > allowed) {
                cluster.fail(node + " starts " + id.topicPartition() + " at " + start + ", beyond " + allowed, null);
            }
            known.highest = start;
            cluster.log().note(node, start > known.requested ? "retention" : "log start", id.topicPartition(), start);
        }
        // Until it knows its start, a leader fails the requests for such offsets.
        if (!partition.isLeader() || partition.tier().isStartUnknown()) {
            return;
        }
        for (Acknowledged deleted : known.acknowledged) {
            if (start < deleted.offset() && partition.leaderEpoch() >= deleted.leaderEpoch()) {
                cluster.fail(node + " leads " + id.topicPartition() + " from " + start + " after " + deleted, null);
            }
        }
    }
}
