package io.moldau.ops.state;

import io.moldau.metadata.controller.op.StopSafety;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.wire.message.DescribeQuorumResponseData;
import io.moldau.wire.message.DescribeQuorumResponseData.ReplicaState;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// A node's own view of [StopSafety]. It reserves nothing: two nodes can get a yes at the same moment.
public final class SafeToStop {

    /// The metadata quorum as its leader sees it.
    ///
    /// @param voters node ids
    /// @param alive those of them that have lately had the whole log
    public record Quorum(Set<Integer> voters, Set<Integer> alive) {

        public Quorum {
            voters = Set.copyOf(voters);
            alive = Set.copyOf(alive);
        }

        /// By the leader's clock. A voter whose disk hangs still responds, so the last response is no evidence.
        public static Quorum of(DescribeQuorumResponseData.PartitionData described, long maxLagMs) {
            Set<Integer> voters = new HashSet<>();
            long leaderMs = -1;
            for (ReplicaState voter : described.currentVoters()) {
                voters.add(voter.replicaId());
                if (voter.replicaId() == described.leaderId()) {
                    leaderMs = voter.lastFetchTimestamp();
                }
            }
            Set<Integer> alive = new HashSet<>();
            for (ReplicaState voter : described.currentVoters()) {
                long caughtUpMs = voter.lastCaughtUpTimestamp();
                if (voter.replicaId() == described.leaderId()
                        || (caughtUpMs >= 0 && leaderMs - caughtUpMs <= maxLagMs)) {
                    alive.add(voter.replicaId());
                }
            }
            return new Quorum(voters, alive);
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
        StopSafety.Verdict verdict = StopSafety.verdict(nodeId, voter, image, convert(quorum), minInsync);
        return new Verdict(verdict.safe(), verdict.reasons(), verdict.blockedPartitions(), verdict.quorumBlocked());
    }

    /// See [StopSafety#waitingHelps].
    public static boolean waitingHelps(
            int nodeId, boolean voter, MetadataImage image, @Nullable Quorum quorum, ToIntFunction<String> minInsync) {
        return StopSafety.waitingHelps(nodeId, voter, image, convert(quorum), minInsync);
    }

    private static StopSafety.@Nullable Quorum convert(@Nullable Quorum quorum) {
        return quorum == null ? null : new StopSafety.Quorum(quorum.voters(), quorum.alive());
    }
}
