package io.moldau.metadata.controller;

import io.moldau.common.time.Time;
import io.moldau.metadata.controller.op.BalanceLeaders;
import io.moldau.metadata.controller.op.LeaveFullDirectories;
import io.moldau.metadata.controller.op.LostDirectories;
import io.moldau.metadata.controller.op.PermitStop;
import io.moldau.metadata.controller.op.StoreWriteCounts;
import io.moldau.metadata.controller.op.StrandedLeaders;
import io.moldau.metadata.controller.op.TrashPolicy;
import io.moldau.metadata.controller.op.VacateBrokers;
import io.moldau.metadata.record.MetadataRecords;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The table of the controller's periodic tasks, and when each is due. Owned by the controller's thread.
final class ControllerTasks {

    private static final Logger LOG = LoggerFactory.getLogger(QuorumController.class);

    private final List<ControllerTask<?>> table;
    private final long[] dueNanos;
    private final OperationQueue queue;
    private final Time time;

    ControllerTasks(ControllerParts parts, OperationQueue queue) {
        this.table = List.of(
                // Before the balance, which gives nothing to a replica whose disk is full.
                leaveFullDirectories(parts),
                endStopPermissions(parts),
                endLostDirectoryMarks(parts),
                vacateBrokers(parts),
                replaceStrandedLeaders(parts),
                balanceLeaders(parts),
                expireDelegationTokens(parts),
                purgeTrash(parts),
                storeWriteCounts(parts.liveness().processes()),
                noOp(parts, queue));
        this.dueNanos = new long[table.size()];
        this.queue = queue;
        this.time = parts.time();
    }

    void activated(long nowNanos) {
        for (int i = 0; i < dueNanos.length; i++) {
            dueNanos[i] = nowNanos + TimeUnit.MILLISECONDS.toNanos(table.get(i).firstDelayMs());
        }
    }

    /// Queues the tasks that are due, in the order of the table.
    void tick(long nowNanos) {
        for (int i = 0; i < dueNanos.length; i++) {
            if (nowNanos - dueNanos[i] >= 0) {
                run(table.get(i), i, nowNanos);
            }
        }
    }

    private <T> void run(ControllerTask<T> task, int row, long nowNanos) {
        dueNanos[row] = nowNanos + TimeUnit.MILLISECONDS.toNanos(task.intervalMs());
        if (task.needed().test(queue.image())) {
            queue.internal(task.name(), task.plan(), result -> {
                if (task.done().test(result)) {
                    dueNanos[row] = time.nanoseconds();
                }
            });
        }
    }

    private static ControllerTask<LeaveFullDirectories.Moved> leaveFullDirectories(ControllerParts p) {
        var leave = new LeaveFullDirectories(p.settings());
        return new ControllerTask<>(
                "leaveFullDirectories", 0, 0, LeaveFullDirectories::isNeeded, leave::plan, moved -> {
                    moved.from().forEach((brokerId, partitions) -> {
                        p.metrics().leadersLeftFullDirectories(partitions);
                        LOG.info(
                                "leaders moved away from full log directories: broker={} partitions={}",
                                brokerId,
                                partitions);
                    });
                    return false;
                });
    }

    private static ControllerTask<Boolean> endStopPermissions(ControllerParts p) {
        return new ControllerTask<>(
                "endStopPermissions",
                0,
                0,
                image -> !PermitStop.ended(image, p.time().milliseconds()).isEmpty(),
                image -> ControllerResult.of(PermitStop.ended(image, p.time().milliseconds()), true),
                _ -> false);
    }

    private static ControllerTask<Boolean> endLostDirectoryMarks(ControllerParts p) {
        return new ControllerTask<>(
                "endLostDirectoryMarks",
                0,
                0,
                image ->
                        !LostDirectories.expired(image, p.time().milliseconds()).isEmpty(),
                image -> ControllerResult.of(
                        LostDirectories.expired(image, p.time().milliseconds()), true),
                _ -> false);
    }

    private static ControllerTask<Integer> vacateBrokers(ControllerParts p) {
        var vacate = new VacateBrokers(p.settings(), p.liveness()::mayTakeOver);
        return new ControllerTask<>("vacateBrokers", 0, 0, VacateBrokers::isNeeded, vacate::plan, moved -> {
            if (moved > 0) {
                LOG.info(
                        "leaders moved away from brokers that are draining, slow, unreachable or stopping: partitions={}",
                        moved);
            }
            return false;
        });
    }

    private static ControllerTask<Integer> replaceStrandedLeaders(ControllerParts p) {
        LinkReports broken = p.liveness().brokenLinks();
        LinkReports working = p.liveness().workingLinks();
        return new ControllerTask<>(
                "replaceStrandedLeaders",
                0,
                1_000,
                _ -> !broken.lasting(p.time().nanoseconds()).isEmpty(),
                image -> new StrandedLeaders(
                                image, p.settings(), broken, working, p.time().nanoseconds())
                        .plan(),
                replaced -> {
                    if (replaced > 0) {
                        p.metrics().strandedLeadersReplaced(replaced);
                        LOG.warn(
                                "replaced leaders that too few replicas reach for min.insync.replicas: partitions={}",
                                replaced);
                    }
                    return replaced > 0;
                });
    }

    private static ControllerTask<Boolean> balanceLeaders(ControllerParts p) {
        ControllerSettings.LeaderBalance settings = p.settings().balance();
        long intervalMs = settings.checkIntervalMs();
        var balance = new BalanceLeaders(p.settings(), p.reports(), p.liveness()::disconnectedFollowers);
        return new ControllerTask<>(
                "balanceLeaders", intervalMs, intervalMs, _ -> settings.enabled(), balance::plan, more -> more);
    }

    private static ControllerTask<Integer> expireDelegationTokens(ControllerParts p) {
        return new ControllerTask<>(
                "expireDelegationTokens",
                0,
                p.settings().logins().tokens().expiryCheckIntervalMs(),
                _ -> true,
                image -> p.tokens().sweep(image, p.time().milliseconds()),
                removed -> {
                    LOG.debug("expired delegation tokens removed count={}", removed);
                    return false;
                });
    }

    private static ControllerTask<TrashPolicy.Purged> purgeTrash(ControllerParts p) {
        return new ControllerTask<>(
                "purgeTrash",
                0,
                1_000,
                TrashPolicy::mayPurge,
                image -> TrashPolicy.purge(
                        image,
                        p.settings().trashMs(),
                        p.nodeId(),
                        p.settings().metadataMemory().limit(),
                        p.time().milliseconds()),
                purged -> {
                    if (purged.expired() > 0) {
                        LOG.info("deleted topics purged: topics={}", purged.expired());
                    }
                    if (purged.evicted() > 0) {
                        LOG.warn("deleted topics purged early, because the trash is full: topics={}", purged.evicted());
                    }
                    return false;
                });
    }

    private static ControllerTask<Boolean> storeWriteCounts(BrokerProcesses processes) {
        return new ControllerTask<>(
                "storeWriteCounts",
                StoreWriteCounts.INTERVAL_MS,
                StoreWriteCounts.INTERVAL_MS,
                image -> !StoreWriteCounts.records(image, processes).isEmpty(),
                image -> ControllerResult.of(StoreWriteCounts.records(image, processes), true),
                _ -> false);
    }

    /// A no-op lets others measure their lag; alone there is nobody to measure it.
    private static ControllerTask<Boolean> noOp(ControllerParts p, OperationQueue queue) {
        long idleNanos = TimeUnit.MILLISECONDS.toNanos(p.settings().maxIdleIntervalMs());
        return new ControllerTask<>(
                "noOp",
                0,
                0,
                _ -> idleNanos > 0
                        && queue.isIdleFor(idleNanos)
                        && p.quorum().state().voters().size() > 1,
                _ -> ControllerResult.atomic(List.of(MetadataRecords.noOp()), true),
                _ -> false);
    }
}
