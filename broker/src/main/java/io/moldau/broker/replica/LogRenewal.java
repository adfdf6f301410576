package io.moldau.broker.replica;

import io.moldau.common.TopicPartition;
import io.moldau.log.PartitionLog;
import io.moldau.log.dir.LogDirs;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Has replicas copied anew whose log is so damaged that it cannot be opened, or [repaired in
/// place][PartitionLog#needsFullCopy()].
///
/// A member of the ISR counts as having every committed record, whatever became of its files. So the controller
/// hears of the loss first, in the form it has for a failed log directory (KIP-858): the replica leads no more, is
/// not in sync and no eligible leader (KIP-966). When the metadata says so its files are set aside, and it begins
/// again with nothing, as a follower. The controller takes it back into the ISR only when it has told its
/// directory, which it does when it has caught up. The last copy that is in sync is never given up.
///
/// [#look] is called by one thread from time to time. The rest is done on the metadata loader's.
public final class LogRenewal {

    private static final Logger LOG = LoggerFactory.getLogger(LogRenewal.class);

    /// What there is to do for a replica without a usable log.
    enum Step {
        /// Nobody else is known to have all records: a person has to restore the files.
        KEEP,
        /// The controller still counts on it.
        GIVE_UP_ROLE,
        /// There is no leader to copy from now.
        WAIT,
        BEGIN_AGAIN;

        /// @param active whether a broker may lead
        static Step of(PartitionRegistration partition, int localId, IntPredicate active) {
            boolean othersHaveAll = partition.isr().stream().anyMatch(id -> id != localId && active.test(id));
            if (!othersHaveAll) {
                return KEEP;
            }
            if (!partition.directory(localId).equals(PartitionRegistration.LOST)
                    || partition.isr().contains(localId)
                    || partition.elr().contains(localId)) {
                return GIVE_UP_ROLE;
            }
            return partition.leader() != localId && active.test(partition.leader()) ? BEGIN_AGAIN : WAIT;
        }

        /// For a log that still serves all but its corrupt records. It stays in an ISR that needs it for writes,
        /// unless that is so with every replica in sync.
        static Step ofOpenLog(PartitionRegistration partition, int localId, IntPredicate active, int minIsr) {
            long others = partition.isr().stream()
                    .filter(id -> id != localId && active.test(id))
                    .count();
            return others < Math.min(minIsr, partition.replicas().size() - 1) ? KEEP : of(partition, localId, active);
        }
    }

    private final LogDirs logs;
    private final PartitionRegistry partitions;
    private final DirectoryAssignments assignments;
    private final RecoveryGate gate;
    private final Set<TopicPartition> told = ConcurrentHashMap.newKeySet();
    /// Open logs that were reported as lost and are not set aside yet.
    private final Set<TopicPartition> leaving = ConcurrentHashMap.newKeySet();

    private final Set<TopicPartition> copying = ConcurrentHashMap.newKeySet();

    public LogRenewal(LogDirs logs, PartitionRegistry partitions, DirectoryAssignments assignments, RecoveryGate gate) {
        this.logs = logs;
        this.partitions = partitions;
        this.assignments = assignments;
        this.gate = gate;
    }

    /// Goes one step on with each such replica.
    public void look() {
        for (PartitionLog log : logs.watchedLogs()) {
            if (log.refusal() != null) {
                renew(log);
            } else if (log.needsFullCopy()) {
                renewOpen(log);
            }
        }
        for (TopicPartition partition : leaving) {
            gate.again(partition, () -> stayIfPossible(partition));
        }
        for (TopicPartition partition : copying) {
            if (partitions.get(partition) instanceof HostedPartition.Online(Partition it) && !it.hasCaughtUp()) {
                continue;
            }
            copying.remove(partition);
            LOG.info("A replica with a corrupt log has been copied again partition={}", partition);
            assignments.found(partition);
        }
    }

    private void renew(PartitionLog log) {
        TopicPartition partition = log.topicPartition();
        switch (step(log)) {
            case KEEP -> {
                PartitionRegistration registration = partitions.registration(partition);
                if (registration != null
                        && !registration.directory(partitions.localId()).equals(PartitionRegistration.LOST)) {
                    // What was to be given up was not.
                    assignments.found(partition);
                }
                if (told.add(partition)) {
                    LOG.error(
                            "A corrupt log stays offline, as no other replica is in sync partition={} reason={}",
                            partition,
                            String.valueOf(log.refusal()));
                }
            }
            case GIVE_UP_ROLE -> {
                told.remove(partition);
                assignments.lostLog(partition);
            }
            case WAIT -> {}
            case BEGIN_AGAIN -> gate.again(partition, () -> beginAgain(log));
        }
    }

    private void renewOpen(PartitionLog log) {
        TopicPartition partition = log.topicPartition();
        gate.again(partition, () -> {
            if (logs.get(partition) != log || !log.needsFullCopy()) {
                return false;
            }
            if (step(log) == Step.GIVE_UP_ROLE) {
                leaving.add(partition);
                assignments.lostLog(partition);
            }
            return beginAgain(log);
        });
    }

    /// An open log takes part again if retention has deleted the corrupt records, or the other replicas have failed.
    private boolean stayIfPossible(TopicPartition partition) {
        PartitionLog log = logs.get(partition);
        if ((log == null || !log.needsFullCopy() || step(log) == Step.KEEP) && leaving.remove(partition)) {
            assignments.found(partition);
        }
        return false;
    }

    private Step step(PartitionLog log) {
        PartitionRegistration registration = partitions.registration(log.topicPartition());
        int localId = partitions.localId();
        if (registration == null || !registration.replicas().contains(localId)) {
            return Step.WAIT;
        }
        IntPredicate active = partitions.image().cluster()::isActive;
        return log.refusal() == null && partitions.get(log.topicPartition()) instanceof HostedPartition.Online(var it)
                ? Step.ofOpenLog(registration, localId, active, it.settings().minInsyncReplicas())
                : Step.of(registration, localId, active);
    }

    /// On the metadata loader's thread, so that nothing changes meanwhile.
    private boolean beginAgain(PartitionLog log) {
        TopicPartition partition = log.topicPartition();
        if (logs.get(partition) != log || step(log) != Step.BEGIN_AGAIN) {
            return false;
        }
        LOG.warn(
                "Setting a corrupt log aside, to copy it from the leader partition={} reason={}",
                partition,
                Objects.requireNonNullElse(log.refusal(), "the replicas are compacted differently"));
        leaving.remove(partition);
        assignments.lostLog(partition);
        partitions.forget(partition);
        logs.setAsideDamaged(partition);
        copying.add(partition);
        return true;
    }
}
