package io.moldau.metadata.partition;

import java.util.List;
import java.util.function.IntPredicate;

/// Chooses who leads a partition. A leader without room refuses the records of clients, so among those that are in sync
/// one with room comes first, and nobody is preferred without it.
public final class LeaderElector {

    /// What may be done to get a leader.
    public enum Mode {
        /// The preferred replica if it can lead and has room; else as [#ONLINE].
        PREFERRED,
        /// A leader that lacks disk space or should not lead gives way to a better in-sync replica; else as [#ONLINE].
        ROOM,
        /// A leader that can lead stays; else the first replica that is in sync or, if none is, an eligible leader.
        ONLINE,
        /// As [#ONLINE]; else any replica that is up, though it may lack committed records.
        UNCLEAN
    }

    /// @param leader the broker, or [PartitionRegistration#NO_LEADER]
    /// @param unclean whether committed records may be lost by it
    public record Choice(int leader, boolean unclean) {}

    /// Between whom to choose.
    ///
    /// @param leader who leads now, or [PartitionRegistration#NO_LEADER]
    /// @param replicas in order of preference
    /// @param isr the in-sync replicas the partition is about to have
    /// @param elr the eligible leaders it is about to have
    /// @param lastKnownLeader the replica to elect without being asked when none is known to have every record
    ///     (see [ReportedLogs]), or [PartitionRegistration#NO_LEADER]
    /// @param active whether a broker may lead at all
    /// @param room whether a broker takes records of clients where it has the partition
    /// @param wanted false for a broker that is draining, slow or about to stop
    public record Candidates(
            int leader,
            List<Integer> replicas,
            List<Integer> isr,
            List<Integer> elr,
            int lastKnownLeader,
            IntPredicate active,
            IntPredicate room,
            IntPredicate wanted) {

        /// Every broker should lead.
        public Candidates(
                int leader,
                List<Integer> replicas,
                List<Integer> isr,
                List<Integer> elr,
                int lastKnownLeader,
                IntPredicate active,
                IntPredicate room) {
            this(leader, replicas, isr, elr, lastKnownLeader, active, room, _ -> true);
        }

        private boolean isFirstChoice(int id) {
            return wanted.test(id) && isCleanWithRoom(id);
        }

        private boolean isClean(int id) {
            return active.test(id) && (isr.contains(id) || (isr.isEmpty() && elr.contains(id)));
        }

        private boolean isCleanWithRoom(int id) {
            return room.test(id) && isClean(id);
        }
    }

    private LeaderElector() {}

    public static Choice choose(Candidates candidates, Mode mode) {
        List<Integer> replicas = candidates.replicas();
        if (mode == Mode.PREFERRED && !replicas.isEmpty() && candidates.isFirstChoice(replicas.getFirst())) {
            return new Choice(replicas.getFirst(), false);
        }
        int leader = candidates.leader();
        boolean mayStay =
                leader != PartitionRegistration.NO_LEADER && replicas.contains(leader) && candidates.isClean(leader);
        if (mayStay && (mode != Mode.ROOM || candidates.isFirstChoice(leader))) {
            return new Choice(leader, false);
        }
        for (int id : replicas) {
            if (candidates.isFirstChoice(id)) {
                return new Choice(id, false);
            }
        }
        if (mayStay && candidates.room().test(leader)) {
            return new Choice(leader, false);
        }
        for (int id : replicas) {
            if (candidates.isCleanWithRoom(id)) {
                return new Choice(id, false);
            }
        }
        if (mayStay) {
            return new Choice(leader, false);
        }
        for (int id : replicas) {
            if (candidates.isClean(id)) {
                return new Choice(id, false);
            }
        }
        int last = candidates.lastKnownLeader();
        if (last != PartitionRegistration.NO_LEADER
                && candidates.isr().isEmpty()
                && candidates.elr().isEmpty()
                && replicas.contains(last)
                && candidates.active().test(last)) {
            return new Choice(last, true);
        }
        if (mode == Mode.UNCLEAN) {
            for (int id : replicas) {
                if (candidates.active().test(id)) {
                    return new Choice(id, true);
                }
            }
        }
        return new Choice(PartitionRegistration.NO_LEADER, false);
    }
}
