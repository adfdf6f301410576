package io.moldau.ops.state;

import io.moldau.metadata.controller.op.StopSafety;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// A node's own view of [StopSafety]. It reserves nothing: two nodes can get a yes at the same moment.
public final class SafeToStop {

    /// The metadata quorum as its leader sees it.
    ///
    /// @param voters node ids
    /// @param alive those of them that were heard of lately
    public record Quorum(Set<Integer> voters, Set<Integer> alive) {

        public Quorum {
            voters = Set.copyOf(voters);
            alive = Set.copyOf(alive);
        }
    }

    /// @param reasons against stopping, at most a few of them
    /// @param blockedPartitions how many partitions are a reason
    /// @param quorumBlocked whether the quorum is one
    public record Verdict(boolean safe, List<String> reasons, int blockedPartitions, boolean quorumBlocked) {}

    private SafeToStop() {}

    /// @param quorum null if nobody could tell: then a voter is not safe to stop
    /// @param voter whether the node is a controller
    /// @param minInsync the topics' `min.insync.replicas`
    public static Verdict verdict(
            int nodeId, boolean voter, MetadataImage image, @Nullable Quorum quorum, ToIntFunction<String> minInsync) {
        StopSafety.Verdict verdict = StopSafety.verdict(
                nodeId,
                voter,
                image,
                quorum == null ? null : new StopSafety.Quorum(quorum.voters(), quorum.alive()),
                minInsync);
        return new Verdict(verdict.safe(), verdict.reasons(), verdict.blockedPartitions(), verdict.quorumBlocked());
    }

    /// Whether the stop is less safe now than it will be when all other nodes are back and in sync. A partition that
    /// needs all its replicas, or a quorum of two, is never safe, and no reason to wait.
    public static boolean waitingHelps(
            int nodeId, boolean voter, MetadataImage image, @Nullable Quorum quorum, ToIntFunction<String> minInsync) {
        Map<String, Integer> attainable = new HashMap<>();
        int neverSafe = 0;
        for (TopicImage topic : image.topics().topics()) {
            int most = 0;
            for (PartitionRegistration partition : topic.partitions().values()) {
                most = Math.max(most, partition.replicas().size());
            }
            int min = Math.max(1, Math.min(minInsync.applyAsInt(topic.name()), most - 1));
            attainable.put(topic.name(), min);
            for (PartitionRegistration partition : topic.partitions().values()) {
                if (partition.isr().contains(nodeId) && partition.replicas().size() <= min) {
                    neverSafe++;
                }
            }
        }
        Verdict verdict = verdict(nodeId, voter, image, quorum, topic -> attainable.getOrDefault(topic, 1));
        // A third controller that does not vote yet may be about to.
        boolean quorumCanSpareOne = quorum == null
                || quorum.voters().size() > 2
                || image.cluster().controllers().size() > 2;
        return verdict.blockedPartitions() > neverSafe || (verdict.quorumBlocked() && quorumCanSpareOne);
    }

    /// How many running brokers go first where no permission can be granted: those with a lower id.
    public static int turn(int nodeId, MetadataImage image) {
        return (int) image.cluster().brokers().stream()
                .filter(broker -> broker.id() < nodeId && !broker.fenced())
                .count();
    }
}
