package io.moldau.broker.replica;

import io.moldau.common.ApiException;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.time.Time;
import io.moldau.log.PartitionLog;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.storage.StorageException;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies a replica again whose log cannot be opened or is [outdated][PartitionLog#isOutdated].
///
/// A member of the ISR counts as having every committed record, whatever became of its files. So the controller
/// hears of the loss first, in the form it has for a failed log directory (KIP-858): the replica leads no more, is
/// not in sync and no eligible leader (KIP-966). When the metadata says so its files are set aside, and it begins
/// again with nothing, as a follower. The controller takes it back into the ISR only when it has told its
/// directory, which it does when it has caught up. The last copy that is in sync is never set aside.
///
/// [#look] is called by one thread from time to time. The rest is done on the metadata loader's.
public final class LogRenewal {

    private static final Logger LOG = LoggerFactory.getLogger(LogRenewal.class);

    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /// Time for a repair, and for an eligible leader that has the corrupt records to join the ISR.
    private static final long BLOCKING_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final String SUBJECT = "corrupt logs";
    private static final String UNOPENED = "unopened logs";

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
            if (completeOthers(partition, localId, active) == 0) {
                return KEEP;
            }
            if (!partition.directory(localId).equals(PartitionRegistration.LOST)
                    || partition.isr().contains(localId)
                    || partition.elr().contains(localId)) {
                return GIVE_UP_ROLE;
            }
            return partition.leader() != localId && active.test(partition.leader()) ? BEGIN_AGAIN : WAIT;
        }
    }

    /// Whether another replica is running, and none is known to be complete. The partial copy may then be the longest
    /// log, and no other is elected over it. A source that is only stopped stays in the ISR or the ELR.
    static boolean isSourceIncomplete(PartitionRegistration partition, int localId, IntPredicate active) {
        return !partition.hasLeader()
                && partition.isr().isEmpty()
                && partition.elr().isEmpty()
                && partition.replicas().stream().anyMatch(id -> id != localId && active.test(id));
    }

    /// Whether a corrupt log gives up its role although no other replica is in sync. It would otherwise block the
    /// election of an eligible leader, or of a log that the reports show to have all its records.
    ///
    /// @param skipped brokers that an operator goes on without, whose logs count as empty
    /// @param endIsKnown whether it can report where it ended
    static boolean mayResign(
            PartitionRegistration partition,
            int localId,
            IntPredicate active,
            IntPredicate skipped,
            boolean endIsKnown) {
        List<Integer> others =
                partition.replicas().stream().filter(id -> id != localId).toList();
        return others.stream().anyMatch(id -> partition.elr().contains(id) && active.test(id))
                || (endIsKnown
                        && others.stream().anyMatch(active::test)
                        && others.stream().allMatch(active.or(skipped)::test));
    }

    /// The number of other replicas that are in sync and running.
    static long completeOthers(PartitionRegistration partition, int localId, IntPredicate active) {
        return partition.isr().stream()
                .filter(id -> id != localId && active.test(id))
                .count();
    }

    private final LogDirs logs;
    private final PartitionRegistry partitions;
    private final DirectoryAssignments assignments;
    private final RecoveryGate gate;
    private final KeptRecords kept;
    private final SetAsideLogs setAside;
    private final Hazards hazards;
    private final Time time;

    /// The logs that the loader is about to set aside. Filled only when it is empty.
    private final Queue<PartitionLog> admitted = new ConcurrentLinkedQueue<>();

    private final Set<TopicPartition> told = ConcurrentHashMap.newKeySet();

    /// The replicas that are reported as lost, with their old logs.
    private final Map<TopicPartition, PartitionLog> givenUp = new ConcurrentHashMap<>();

    /// Owned by the thread that looks: since when each log has kept a running eligible leader out of the ISR.
    private Map<PartitionLog, Long> blockingSince = Map.of();

    public LogRenewal(
            LogDirs logs,
            PartitionRegistry partitions,
            DirectoryAssignments assignments,
            RecoveryGate gate,
            KeptRecords kept,
            Hazards hazards,
            Time time) {
        this.logs = logs;
        this.partitions = partitions;
        this.assignments = assignments;
        this.gate = gate;
        this.kept = kept;
        this.hazards = hazards;
        this.time = time;
        this.setAside = new SetAsideLogs(logs, partitions, hazards, time);
    }

    /// Goes one step on with each such replica.
    public void look() {
        var budgets = new HashMap<Path, CopyBudget>();
        boolean mayBegin = admitted.isEmpty();
        markBlockingLogs();
        for (PartitionLog log : logs.watchedLogs()) {
            boolean lastInSync = log.isOutdated() && step(log.topicPartition()) == Step.KEEP;
            if (lastInSync && blocksEligibleLeader(log)) {
                giveUp(log);
            } else if (lastInSync) {
                // It is better than no log. The next fetch finds it outdated again.
                log.setOutdated(false);
                givenUp.remove(log.topicPartition());
                assignments.found(log.topicPartition());
            } else if (isUnusable(log)) {
                renew(log, mayBegin, budgets);
            }
        }
        if (mayBegin && !admitted.isEmpty()) {
            gate.again(this::beginSome);
        }
        givenUp.forEach((partition, old) -> {
            if (hasEnded(partition, old)) {
                givenUp.remove(partition);
                assignments.found(partition);
            }
        });
        partitions.retryOffline(gate);
        setAside.look();
        reportRefused();
        reportUnopenedLeaders();
    }

    /// The metadata shows no fault for them either.
    private void reportUnopenedLeaders() {
        var leaders = partitions.unopenedLeaders();
        // Those have the hazard of reportRefused().
        leaders.keySet().removeIf(it -> logs.get(it) instanceof PartitionLog log && log.refusal() != null);
        if (leaders.isEmpty()) {
            hazards.clear(Hazard.NO_COMPLETE_REPLICA, UNOPENED);
            return;
        }
        hazards.raise(
                Hazard.NO_COMPLETE_REPLICA,
                UNOPENED,
                "This broker leads " + leaders.firstKey()
                        + (leaders.size() > 1 ? " and " + (leaders.size() - 1) + " more" : "")
                        + " and cannot open the log, so it serves nothing: "
                        + leaders.firstEntry().getValue()
                        + " It retries. Retention cannot free the disk space of such a log. If another replica is in sync, make it the leader.");
    }

    /// A failed repair marks them too, but the next attempt can be ten minutes away.
    private void markBlockingLogs() {
        long now = time.nanoseconds();
        var blocking = new HashMap<PartitionLog, Long>();
        for (PartitionLog log : logs.watchedLogs()) {
            if (blocksEligibleLeader(log) && step(log.topicPartition()) == Step.KEEP) {
                long since = blockingSince.getOrDefault(log, now);
                blocking.put(log, since);
                if (now - since >= BLOCKING_NANOS) {
                    log.setOutdated(true);
                }
            }
        }
        blockingSince = blocking;
    }

    /// Such a replica can stay the leader, so the metadata shows no fault.
    private void reportRefused() {
        List<PartitionLog> refused = logs.watchedLogs().stream()
                .filter(log -> log.refusal() != null && step(log.topicPartition()) == Step.KEEP)
                .sorted(Comparator.comparing(log -> log.topicPartition().toString()))
                .toList();
        if (refused.isEmpty()) {
            hazards.clear(Hazard.NO_COMPLETE_REPLICA, SUBJECT);
            return;
        }
        PartitionLog first = refused.getFirst();
        hazards.raise(
                Hazard.NO_COMPLETE_REPLICA,
                SUBJECT,
                "The log of " + first.topicPartition() + " cannot be opened, and no other replica is in sync"
                        + (refused.size() > 1 ? " (the broker's log names " + (refused.size() - 1) + " more)" : "")
                        + ": " + first.refusal());
    }

    /// An eligible leader has every committed record, but cannot fetch past corrupt uncommitted ones to join the ISR.
    private boolean blocksEligibleLeader(PartitionLog log) {
        return log.damages().stream().anyMatch(it -> it.ofRecords() && it.toOffset() > log.highWatermark())
                && partitions.registration(log.topicPartition()) instanceof PartitionRegistration registration
                && mayResign(
                        registration, partitions.localId(), partitions.image().cluster()::isActive, _ -> false, false);
    }

    private boolean hasEnded(TopicPartition partition, PartitionLog old) {
        Uuid topicId = old.topicId();
        TopicImage topic = partitions.image().topics().topic(partition.topic());
        PartitionRegistration registration = topic == null ? null : topic.partition(partition.partition());
        if (topic == null
                || registration == null
                || !registration.replicas().contains(partitions.localId())
                || !(topicId.equals(Uuid.ZERO) || topicId.equals(topic.id()))) {
            return true;
        }
        if (!(partitions.get(partition) instanceof HostedPartition.Online(Partition replica))
                || isUnusable(replica.log())) {
            // The new log does not exist yet.
            return false;
        }
        if (replica.log() == old) {
            // Its read error was transient.
            return true;
        }
        if (isSourceIncomplete(
                registration, partitions.localId(), partitions.image().cluster()::isActive)) {
            LOG.warn("No complete replica is left to copy a log from partition={}", partition);
            return true;
        }
        if (replica.hasCaughtUp()) {
            LOG.info("A replica has been copied again partition={}", partition);
            return true;
        }
        return false;
    }

    private static boolean isUnusable(PartitionLog log) {
        return log.isOutdated() || log.refusal() != null;
    }

    /// Its rename would not begin, and the replica would be offline meanwhile.
    private boolean isStalled(PartitionLog log) {
        return logs.stalled().contains(log.logDir());
    }

    private void giveUp(PartitionLog log) {
        givenUp.put(log.topicPartition(), log);
        assignments.lostLog(log.topicPartition());
    }

    private void renew(PartitionLog log, boolean mayBegin, Map<Path, CopyBudget> budgets) {
        TopicPartition partition = log.topicPartition();
        switch (step(partition)) {
            case KEEP -> {
                PartitionRegistration registration = partitions.registration(partition);
                IntPredicate active = partitions.image().cluster()::isActive;
                IntPredicate skipped = partitions.image().history().recovery()::skips;
                if (registration != null
                        && mayResign(
                                registration, partitions.localId(), active, skipped, log.isRefusedWithKnownEnd())) {
                    giveUp(log);
                } else if (registration != null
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
                giveUp(log);
            }
            case WAIT -> {}
            case BEGIN_AGAIN -> {
                if (mayBegin && !isStalled(log) && hasSpaceForCopy(log, budgets)) {
                    admitted.add(log);
                }
            }
        }
    }

    /// With more sources the old folder is deleted when space is short, see [SetAsideLogs.Fate].
    private boolean hasSpaceForCopy(PartitionLog log, Map<Path, CopyBudget> budgets) {
        PartitionRegistration registration = partitions.registration(log.topicPartition());
        return registration == null
                || completeOthers(
                                registration,
                                partitions.localId(),
                                partitions.image().cluster()::isActive)
                        > 1
                || budgets.computeIfAbsent(log.logDir(), _ -> setAside.budget(log))
                        .admit(logs.corruptLogs().segmentBytes(log.directory()));
    }

    private Step step(TopicPartition partition) {
        PartitionRegistration registration = partitions.registration(partition);
        return registration == null || !registration.replicas().contains(partitions.localId())
                ? Step.WAIT
                : Step.of(registration, partitions.localId(), partitions.image().cluster()::isActive);
    }

    /// The metadata loader waits for the fsyncs of each log, so the rest wait behind newer metadata.
    private Set<TopicPartition> beginSome() {
        var begun = new HashSet<TopicPartition>();
        long start = time.nanoseconds();
        for (PartitionLog log = admitted.peek(); log != null; log = admitted.peek()) {
            if (time.nanoseconds() - start >= TURN_NANOS) {
                gate.again(this::beginSome);
                break;
            }
            if (beginAgain(log)) {
                begun.add(log.topicPartition());
            }
            admitted.remove();
        }
        return begun;
    }

    /// On the metadata loader's thread, so that nothing changes meanwhile.
    private boolean beginAgain(PartitionLog log) {
        TopicPartition partition = log.topicPartition();
        if (logs.get(partition) != log || !isUnusable(log) || isStalled(log) || step(partition) != Step.BEGIN_AGAIN) {
            return false;
        }
        LOG.warn(
                "Setting {} log aside, to copy it from the leader partition={} reason={}",
                log.isOutdated() ? "an outdated" : "a corrupt",
                partition,
                log.isOutdated()
                        ? "it cannot be read to its end, or deleted keys or aborted records could come back"
                        : log.refusal());
        giveUp(log);
        partitions.forget(partition);
        try {
            partitions.leaving().replace(log, kept.hasOnlyCopy(log) ? logs::setAside : logs::setAsideCorrupt);
        } catch (ApiException | StorageException e) {
            // The partition comes back with its old log, and the next look tries again.
            LOG.warn("A log cannot be set aside now partition={} reason={}", partition, e.getMessage());
        }
        return true;
    }
}
