package io.moldau.ops.state;

import io.moldau.metadata.controller.op.StopSafety;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.quorum.QuorumDescription;
import io.moldau.metadata.quorum.QuorumDescription.Replica;
import io.moldau.wire.message.DescribeQuorumResponseData;
import io.moldau.wire.message.DescribeQuorumResponseData.ReplicaState;
import java.util.List;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// A node's own view of [StopSafety]. It reserves nothing: two nodes can get a yes at the same moment.
public final class SafeToStop {

    /// The metadata quorum as its leader sees it.
    ///
    /// @param voters node ids
    /// @param alive those of them that have lately had the whole log and a healthy disk
    public record Quorum(Set<Integer> voters, Set<Integer> alive) {

        public Quorum {
            voters = Set.copyOf(voters);
            alive = Set.copyOf(alive);
        }

        /// By the same rule as the controller's permission to stop. The leader's own last fetch is its clock.
        public static Quorum of(DescribeQuorumResponseData.PartitionData described, int electionTimeoutMs) {
            List<Replica> voters =
                    described.currentVoters().stream().map(Quorum::replica).toList();
            long leaderMs = voters.stream()
                    .filter(voter -> voter.nodeId() == described.leaderId())
                    .mapToLong(Replica::lastFetchMs)
                    .findFirst()
                    .orElse(-1);
            var description = new QuorumDescription(
                    described.leaderId(), described.leaderEpoch(), described.highWatermark(), voters);
            return new Quorum(description.voterIds(), description.keepingUp(leaderMs, electionTimeoutMs));
        }

        private static Replica replica(ReplicaState voter) {
            return new Replica(
                    voter.replicaId(),
                    voter.replicaDirectoryId(),
                    voter.logEndOffset(),
                    voter.lastFetchTimestamp(),
                    voter.lastCaughtUpTimestamp());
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
