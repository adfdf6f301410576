package io.moldau.metadata.quorum;

import io.moldau.common.Uuid;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// How far every voter is, as the leader knows it.
///
/// @param leaderId -1 if unknown
/// @param highWatermark the first offset that is not committed
public record QuorumDescription(int leaderId, int epoch, long highWatermark, List<Replica> voters) {

    private static final int MAX_LAG_ELECTION_TIMEOUTS = 3;

    /// One follower of the metadata log.
    ///
    /// @param directoryId zero if it has none
    /// @param logEndOffset the first offset it does not have, -1 if unknown
    /// @param lastFetchMs when it was last heard of, wall clock, -1 if never
    /// @param lastCaughtUpMs when it last had everything the leader had and a healthy disk, -1 if never
    public record Replica(int nodeId, Uuid directoryId, long logEndOffset, long lastFetchMs, long lastCaughtUpMs) {}

    public Set<Integer> voterIds() {
        return voters.stream().map(Replica::nodeId).collect(Collectors.toSet());
    }

    /// The node ids of the voters that count for a stop, which is decided without waiting for new evidence.
    ///
    /// @param nowMs by the leader's clock
    public Set<Integer> keepingUp(long nowMs, int electionTimeoutMs) {
        return caughtUpSince(nowMs - (long) MAX_LAG_ELECTION_TIMEOUTS * electionTimeoutMs);
    }

    /// The node ids of the voters that have been caught up at that time or later. Only they count when a voter is to
    /// be stopped, added or removed. Neither a response nor leadership is evidence: the disk may be full or hang.
    public Set<Integer> caughtUpSince(long sinceMs) {
        return voters.stream()
                .filter(voter -> voter.lastCaughtUpMs() >= Math.max(0, sinceMs))
                .map(Replica::nodeId)
                .collect(Collectors.toSet());
    }
}
