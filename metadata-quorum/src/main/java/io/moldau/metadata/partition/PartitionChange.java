package io.moldau.metadata.partition;

import io.moldau.common.Uuid;
import io.moldau.metadata.record.DirectoryList;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionChangeRecord;
import io.moldau.metadata.record.ReplicaList;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;

/// Builds the record that takes a partition from what it is to what it should be. On the way it completes a
/// reassignment whose remaining replicas are all in sync, keeps the eligible leaders and elects a leader.
///
/// The leader epoch rises with a new leader, when the leader has to begin anew and when a replica is taken away, so
/// that this one's fetches are refused. It also rises when a partition without a leader loses its last complete
/// replica. Any other change of the ISR raises the partition epoch only.
public final class PartitionChange {

    private final PartitionRegistration partition;
    private final Uuid topicId;
    private final int partitionId;
    private final IntPredicate active;
    private final PartitionRules rules;
    private IntFunction<Uuid> directories = id -> Uuid.ZERO;
    private List<Integer> replicas;
    private List<Integer> adding;
    private List<Integer> removing;
    private List<Integer> isr;
    private List<Integer> elr;
    private List<AbsentReplica> absent;
    private LeaderRecoveryState recoveryState;
    private final List<Integer> lost = new ArrayList<>(1);
    private boolean lastLeaderEmptied;
    private ReportedLogs reported = ReportedLogs.NONE;
    private int assigned = PartitionRegistration.NO_LEADER;
    private Uuid assignedDirectory = Uuid.ZERO;
    private LeaderElector.Mode mode = LeaderElector.Mode.ONLINE;
    private boolean requested;
    private boolean newEpoch;
    private boolean newVersion;
    private boolean startsEmpty;

    /// @param active whether a broker may lead
    public PartitionChange(
            PartitionRegistration partition, Uuid topicId, int partitionId, IntPredicate active, PartitionRules rules) {
        this.partition = partition;
        this.topicId = topicId;
        this.partitionId = partitionId;
        this.active = active;
        this.rules = rules;
        this.replicas = partition.replicas();
        this.adding = partition.addingReplicas();
        this.removing = partition.removingReplicas();
        this.isr = partition.isr();
        this.elr = partition.elr();
        this.absent = partition.absent();
        this.recoveryState = partition.leaderRecoveryState();
    }

    public PartitionChange isr(List<Integer> members) {
        isr = List.copyOf(members);
        return this;
    }

    public PartitionChange absent(List<AbsentReplica> listed) {
        absent = listed;
        return this;
    }

    public PartitionChange withoutInIsr(int brokerId) {
        return isr(without(isr, List.of(brokerId)));
    }

    /// The broker may lack records it had: it leaves the ISR and is no eligible leader.
    public PartitionChange lost(int brokerId) {
        lost.add(brokerId);
        return withoutInIsr(brokerId);
    }

    /// The broker's files are gone or were replaced by older ones: it is [#lost], and having been the last leader no
    /// longer speaks for it.
    public PartitionChange emptied(int brokerId) {
        lastLeaderEmptied |=
                partition.leader() == brokerId || partition.lastKnownElr().contains(brokerId);
        return lost(brokerId);
    }

    /// The only replica's files are gone or were replaced by older ones, and the partition continues without them.
    public PartitionChange soleReplicaEmptied() {
        startsEmpty = true;
        return this;
    }

    /// The broker has its replica in that log directory.
    public PartitionChange directory(int brokerId, Uuid directory) {
        assigned = brokerId;
        assignedDirectory = directory;
        return this;
    }

    public PartitionChange recoveryState(LeaderRecoveryState state) {
        recoveryState = state;
        return this;
    }

    public PartitionChange mode(LeaderElector.Mode electionMode) {
        mode = electionMode;
        return this;
    }

    /// An operator has asked for this election, so an unclean one may also discard the records of a corrupt leader.
    public PartitionChange requested() {
        requested = true;
        return this;
    }

    /// Starts a new leader epoch even if the leader stays.
    public PartitionChange newEpoch() {
        newEpoch = true;
        return this;
    }

    /// Starts a new partition epoch even if nothing changes, so that nothing is taken any more that was proposed
    /// on this one.
    public PartitionChange newVersion() {
        newVersion = true;
        return this;
    }

    /// Other replicas, some of them on their way in or out. The ISR is cut to them.
    ///
    /// @param directoryOf the log directory of a replica that is new, zero if its broker is to choose
    public PartitionChange assign(
            List<Integer> newReplicas,
            List<Integer> newAdding,
            List<Integer> newRemoving,
            IntFunction<Uuid> directoryOf) {
        replicas = List.copyOf(newReplicas);
        adding = List.copyOf(newAdding);
        removing = List.copyOf(newRemoving);
        directories = directoryOf;
        var members = new ArrayList<>(isr);
        members.retainAll(replicas);
        return isr(members);
    }

    /// The record, or nothing if nothing changes.
    public Optional<MetadataRecord> build() {
        if (!partition.hasLeader() && replicas.size() > 1) {
            reported = rules.reports().of(topicId, partitionId, partition);
            dropReplicasWithProvenLoss();
        }
        completeReassignment();
        if (isr.isEmpty() && !rules.eligibleLeaders()) {
            // The last member stays, so that it may lead when it comes back: only it is known to have everything.
            isr = partition.isr().stream()
                    .filter(id -> replicas.contains(id) && (replicas.size() == 1 || !lost.contains(id)))
                    .toList();
        }
        elr = eligibleLeaders();
        LeaderElector.Choice choice = choose();
        if (choice.unclean()) {
            // Nobody else may be counted on to have what this one has.
            isr = List.of(choice.leader());
            elr = List.of();
            recoveryState = LeaderRecoveryState.RECOVERING;
        } else if (choice.leader() != PartitionRegistration.NO_LEADER && isr.isEmpty()) {
            isr = List.of(choice.leader());
            elr = eligibleLeaders();
        }
        return record(choice);
    }

    /// A restored directory can look complete to its own broker; the logs of the other replicas show that it is not.
    private void dropReplicasWithProvenLoss() {
        List<Integer> lastLeader = rules.eligibleLeaders() ? partition.lastKnownElr() : partition.isr();
        for (int id : replicas) {
            int ledEpoch = lastLeader.equals(List.of(id)) ? partition.leaderEpoch() - 1 : -1;
            if ((isr.contains(id) || elr.contains(id)) && reported.provesLoss(id, ledEpoch)) {
                emptied(id);
            }
        }
    }

    private LeaderElector.Choice choose() {
        int best = PartitionRegistration.NO_LEADER;
        if (isr.isEmpty()
                && elr.isEmpty()
                && (!needsNewReports() || reported.positions().isEmpty())) {
            best = replicas.size() == 1
                    ? replicas.getFirst()
                    : reported.bestKnown(replicas, absent, lastKnownLeader(), this::mayLead);
        }
        LeaderElector.Mode allowed = mode == LeaderElector.Mode.UNCLEAN && !requested && lastLeaderResigned()
                ? LeaderElector.Mode.ONLINE
                : mode;
        // An unclean election does not wait for a report.
        boolean waits = awaitsRunningReplicas() || awaitsComparison();
        IntPredicate candidate =
                id -> mayLead(id) && (allowed == LeaderElector.Mode.UNCLEAN || !(waits || reported.awaits(id)));
        LeaderElector.Choice choice = LeaderElector.choose(
                new LeaderElector.Candidates(
                        partition.leader(),
                        replicas,
                        isr,
                        isr.isEmpty() ? reported.cleanCandidates(elr, replicas, absent, this::mayLead) : elr,
                        best,
                        preferConnected(candidate),
                        this::hasRoom,
                        rules.directories()::shouldLead),
                allowed);
        return choice.unclean() && choice.leader() != best
                ? new LeaderElector.Choice(reported.longest(replicas, this::mayLead), true)
                : choice;
    }

    /// A preferred election can wait for a follower that cannot reach the leader. Any other may need that follower
    /// as the leader, if its own requests are blocked but those of the other replicas reach it.
    private IntPredicate preferConnected(IntPredicate candidate) {
        int leader = partition.leader();
        return mode == LeaderElector.Mode.PREFERRED && isr.contains(leader) && candidate.test(leader)
                ? candidate.and(id -> rules.directories().reaches(id, leader))
                : candidate;
    }

    /// Whether a running broker has given up its leadership because its log is corrupt. It did so on the condition
    /// that no record is lost, whatever `unclean.leader.election.enable` allows.
    private boolean lastLeaderResigned() {
        int last = partition.hasLeader() ? partition.leader() : lastKnownLeader();
        return replicas.contains(last) && active.test(last) && directory(last).equals(PartitionRegistration.LOST);
    }

    /// An eligible leader that replaces a corrupt log has not been compared with any other log, and may have been
    /// restored from an older snapshot. The reports of the running replicas would show that.
    private boolean awaitsRunningReplicas() {
        if (!isr.isEmpty() || elr.isEmpty()) {
            return false;
        }
        if (partition.hasLeader()) {
            return directory(partition.leader()).equals(PartitionRegistration.LOST);
        }
        // Eligible leaders are expected without a time limit, so none waits for another.
        return replicas.stream().anyMatch(id -> directory(id).equals(PartitionRegistration.LOST))
                && replicas.stream()
                        .anyMatch(id -> active.test(id)
                                && !elr.contains(id)
                                && reported.expected().contains(id));
    }

    /// A replica of a flushed topic stays eligible after a power loss, but its recovery cannot always distinguish a
    /// corrupt batch from a torn one. Replicas report only while the partition has no leader.
    private boolean awaitsComparison() {
        if (!isr.isEmpty() || elr.isEmpty() || replicas.size() == 1) {
            return false;
        }
        return partition.hasLeader()
                ? rules.reports().of(topicId, partitionId, partition).waitsForMore()
                : reported.awaitsComparison(elr, replicas, absent, this::mayLead);
    }

    /// While a replica counts as complete, brokers also report logs whose epochs they have not read yet. A new leader
    /// epoch discards those reports.
    private boolean needsNewReports() {
        return !partition.hasLeader()
                && replicas.size() > 1
                && isr.isEmpty()
                && elr.isEmpty()
                && !(partition.isr().isEmpty() && partition.elr().isEmpty());
    }

    private boolean mayLead(int brokerId) {
        return active.test(brokerId) && rules.directories().isOnline(brokerId, directory(brokerId));
    }

    private boolean hasRoom(int brokerId) {
        return rules.directories().hasRoom(brokerId, directory(brokerId));
    }

    private void completeReassignment() {
        if (adding.isEmpty() && removing.isEmpty()) {
            return;
        }
        List<Integer> remaining = without(isr, removing);
        // Removed replicas are deleted, so every one that stays has to have the records first.
        List<Integer> needed = removing.isEmpty() ? adding : without(replicas, removing);
        if (!remaining.isEmpty() && remaining.containsAll(needed)) {
            isr = remaining;
            replicas = without(replicas, removing);
            adding = List.of();
            removing = List.of();
        }
    }

    /// Who left the ISR while it was too small for the high watermark to move, and so has every committed record.
    private List<Integer> eligibleLeaders() {
        if (!rules.eligibleLeaders()
                || isr.size() >= rules.minIsr(partition.placed().countedReplicas(replicas, adding))) {
            return List.of();
        }
        var eligible = new ArrayList<Integer>(replicas.size());
        for (Integer id : replicas) {
            if ((elr.contains(id) || partition.isr().contains(id)) && !isr.contains(id) && !lost.contains(id)) {
                eligible.add(id);
            }
        }
        return eligible;
    }

    private int lastKnownLeader() {
        return rules.eligibleLeaders()
                        && !lastLeaderEmptied
                        && partition.lastKnownElr().size() == 1
                ? partition.lastKnownElr().getFirst()
                : PartitionRegistration.NO_LEADER;
    }

    private List<Integer> lastKnownElr(int leader) {
        if (!rules.eligibleLeaders() || leader != PartitionRegistration.NO_LEADER || lastLeaderEmptied) {
            return List.of();
        }
        return isr.isEmpty() && partition.hasLeader() ? List.of(partition.leader()) : partition.lastKnownElr();
    }

    private Optional<MetadataRecord> record(LeaderElector.Choice choice) {
        boolean newIsr = newVersion || !isr.equals(partition.isr());
        boolean newTerm = choice.leader() != partition.leader()
                || (newEpoch && choice.leader() != PartitionRegistration.NO_LEADER)
                || choice.unclean()
                || needsNewReports()
                || !replicas.containsAll(partition.replicas());
        boolean newDirectory =
                replicas.contains(assigned) && !partition.directory(assigned).equals(assignedDirectory);
        boolean newReplicas = !replicas.equals(partition.replicas());
        boolean newAdding = !adding.equals(partition.addingReplicas());
        boolean newRemoving = !removing.equals(partition.removingReplicas());
        boolean newElr = !elr.equals(partition.elr());
        List<Integer> lastKnown = lastKnownElr(choice.leader());
        boolean newLastKnown = !lastKnown.equals(partition.lastKnownElr());
        boolean newRecoveryState = recoveryState != partition.leaderRecoveryState();
        boolean newUncleanEpoch = rules.storesUncleanEpoch()
                && (startsEmpty
                        || choice.unclean()
                        || (newRecoveryState && recoveryState == LeaderRecoveryState.RECOVERING));
        List<AbsentReplica> stillAbsent = stillAbsent();
        boolean newAbsent = !stillAbsent.equals(partition.absent());
        if (!(newIsr
                || newAbsent
                || newUncleanEpoch
                || newTerm
                || newReplicas
                || newDirectory
                || newAdding
                || newRemoving
                || newElr
                || newLastKnown
                || newRecoveryState)) {
            return Optional.empty();
        }
        var record = PartitionChangeRecord.newBuilder()
                .setTopicId(MetadataRecords.id(topicId))
                .setPartitionId(partitionId);
        if (newIsr) {
            record.setIsr(list(isr));
        }
        if (newTerm) {
            record.setLeader(choice.leader());
        }
        if (newReplicas) {
            record.setReplicas(list(replicas));
        }
        if (newReplicas || newDirectory) {
            record.setDirectories(DirectoryList.newBuilder()
                    .addAllIds(MetadataRecords.ids(
                            replicas.stream().map(this::directory).toList())));
        }
        if (newAdding) {
            record.setAddingReplicas(list(adding));
        }
        if (newRemoving) {
            record.setRemovingReplicas(list(removing));
        }
        if (newElr) {
            record.setEligibleLeaderReplicas(list(elr));
        }
        if (newLastKnown) {
            record.setLastKnownElr(list(lastKnown));
        }
        if (newRecoveryState) {
            record.setLeaderRecoveryState(recoveryState.toRecord());
        }
        if (newUncleanEpoch) {
            record.setUncleanEpoch(partition.leaderEpoch() + 1);
        }
        if (newAbsent) {
            record.setAbsent(AbsentReplica.toRecords(stillAbsent));
        }
        return Optional.of(MetadataRecords.of(record.build()));
    }

    /// At most one entry for each replica outside the ISR.
    private List<AbsentReplica> stillAbsent() {
        if (absent.isEmpty()) {
            return absent;
        }
        return without(replicas, isr).stream()
                .flatMap(id -> absent.stream().filter(it -> it.brokerId() == id).limit(1))
                .toList();
    }

    private Uuid directory(int brokerId) {
        if (brokerId == assigned) {
            return assignedDirectory;
        }
        return partition.replicas().contains(brokerId) ? partition.directory(brokerId) : directories.apply(brokerId);
    }

    private static ReplicaList list(List<Integer> ids) {
        return ReplicaList.newBuilder().addAllIds(ids).build();
    }

    private static List<Integer> without(List<Integer> ids, List<Integer> excluded) {
        var rest = new ArrayList<Integer>(ids.size());
        for (Integer id : ids) {
            if (!excluded.contains(id)) {
                rest.add(id);
            }
        }
        return rest;
    }
}
