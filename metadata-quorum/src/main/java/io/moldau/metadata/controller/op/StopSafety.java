package io.moldau.metadata.controller.op;

import io.moldau.metadata.image.BrokerMode;
import io.moldau.metadata.image.ClusterImage;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// Whether a node may be stopped without an outage.
///
/// A stop is not safe if it leaves the metadata quorum without a majority, or a partition that has the node in its
/// ISR below `min.insync.replicas` (at most its number of replicas). Brokers that are shutting down, and nodes that
/// have permission to stop, count as stopped.
public final class StopSafety {

    /// Further reasons are only counted.
    private static final int MOST_REASONS = 20;

    /// The metadata quorum as its leader sees it.
    ///
    /// @param voters node ids
    /// @param alive those that keep up with the log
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

    private StopSafety() {}

    /// @param quorum null if it is unknown: then a voter is not safe to stop
    /// @param voter whether the node is a controller
    /// @param minInsync the topics' `min.insync.replicas`
    public static Verdict verdict(
            int nodeId, boolean voter, MetadataImage image, @Nullable Quorum quorum, ToIntFunction<String> minInsync) {
        List<String> reasons = new ArrayList<>();
        String againstQuorum = againstQuorum(nodeId, voter, quorum, image.cluster());
        if (againstQuorum != null) {
            reasons.add(againstQuorum);
        }
        int blocked = 0;
        for (TopicImage topic : image.topics().topics()) {
            int min = minInsync.applyAsInt(topic.name());
            for (var entry : topic.partitions().entrySet()) {
                String reason = againstPartition(
                        nodeId, topic.name() + "-" + entry.getKey(), entry.getValue(), min, image.cluster());
                if (reason != null) {
                    blocked++;
                    if (reasons.size() < MOST_REASONS) {
                        reasons.add(reason);
                    }
                }
            }
        }
        int listed = reasons.size() - (againstQuorum == null ? 0 : 1);
        if (listed < blocked) {
            reasons.add("and " + (blocked - listed) + " more partitions");
        }
        if (!reasons.isEmpty()) {
            image.cluster().modeMap().forEach((id, mode) -> {
                if (id != nodeId && mode.inMaintenance()) {
                    reasons.addFirst("node " + id + " has permission to stop and counts as stopped");
                }
            });
        }
        return new Verdict(reasons.isEmpty(), List.copyOf(reasons), blocked, againstQuorum != null);
    }

    /// Whether the stop is less safe now than it will be when all other nodes are back and in sync. A partition that
    /// needs all its replicas, or a quorum of two, is never safe, and no reason to wait.
    public static boolean waitingHelps(
            int nodeId, boolean voter, MetadataImage image, @Nullable Quorum quorum, ToIntFunction<String> minInsync) {
        ClusterImage cluster = image.cluster();
        boolean draining = cluster.mode(nodeId).state() == BrokerMode.State.DRAINING;
        for (TopicImage topic : image.topics().topics()) {
            int min = minInsync.applyAsInt(topic.name());
            for (PartitionRegistration partition : topic.partitions().values()) {
                int others =
                        partition.replicas().size() - partition.addingReplicas().size() - 1;
                boolean canBeSpared =
                        others > 0 || draining || !partition.addingReplicas().isEmpty();
                if (canBeSpared && againstPartition(nodeId, "", partition, Math.min(min, others), cluster) != null) {
                    return true;
                }
            }
        }
        // A third controller that does not vote yet may be about to.
        boolean quorumCanSpareOne = quorum == null
                || quorum.voters().size() > 2
                || cluster.controllers().size() > 2;
        return quorumCanSpareOne && againstQuorum(nodeId, voter, quorum, cluster) != null;
    }

    private static @Nullable String againstQuorum(
            int nodeId, boolean voter, @Nullable Quorum quorum, ClusterImage cluster) {
        if (quorum == null) {
            return voter ? "the state of the metadata quorum is unknown: its leader does not respond" : null;
        }
        if (!quorum.voters().contains(nodeId)) {
            return null;
        }
        Set<Integer> left = new HashSet<>(quorum.voters());
        left.retainAll(quorum.alive());
        left.remove(nodeId);
        left.removeIf(id -> cluster.mode(id).inMaintenance());
        int needed = quorum.voters().size() / 2 + 1;
        return left.size() >= needed
                ? null
                : "the metadata quorum would have " + left.size() + " of "
                        + quorum.voters().size() + " voters, and needs " + needed;
    }

    private static @Nullable String againstPartition(
            int nodeId, String name, PartitionRegistration partition, int minInsync, ClusterImage cluster) {
        if (!partition.isr().contains(nodeId)) {
            return null;
        }
        int left = 0;
        for (int replica : partition.isr()) {
            if (replica != nodeId
                    && cluster.isActive(replica)
                    && !cluster.mode(replica).inMaintenance()) {
                left++;
            }
        }
        int needed = Math.clamp(minInsync, 1, partition.replicas().size());
        if (left >= needed) {
            return null;
        }
        return left == 0
                ? name + " would be offline"
                : name + " would have " + left + " in-sync replicas, and needs " + needed;
    }
}
