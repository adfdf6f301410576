package io.moldau.broker.component.backup;

import io.moldau.broker.backup.BackupStore;
import io.moldau.broker.component.Component;
import io.moldau.broker.component.MetricValues;
import io.moldau.broker.component.NodeContext;
import io.moldau.broker.component.Publishers;
import io.moldau.broker.config.BackupKeys;
import io.moldau.broker.coordinator.log.HeldCoordinatorLog;
import io.moldau.broker.peer.BrokerLinks;
import io.moldau.broker.replica.PartitionRegistry;
import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.log.dir.LogCleaner;
import io.moldau.log.store.ObjectStore;
import io.moldau.metadata.controller.op.RestoreCalls;
import io.moldau.metadata.image.BackupState;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import io.moldau.metadata.record.BackupRecord;
import io.moldau.metadata.record.RestoreRecord;
import io.moldau.metadata.record.RestoreRecord.Phase;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts this broker's part of a backup or a restore when the metadata or the schedule calls for it, one at a time.
/// Thread-safe.
public final class BackupComponent implements Component, MetadataPublisher {
    private static final Logger LOG = LoggerFactory.getLogger(BackupComponent.class);

    /// Between two jobs, so that the image shows the outcome of the first, and a failing one does not spin.
    private static final long PAUSE_MS = 500;

    private final NodeContext node;
    private final PartitionRegistry partitions;
    private final BackupContext context;
    private final CutService cuts;
    private final BackupWatch watch;
    private final AtomicBoolean busy = new AtomicBoolean();
    private final AtomicBoolean spaceChecked = new AtomicBoolean();
    private volatile long endedMs;

    /// The phase in the last image that the partitions have applied. The node's image is visible earlier.
    private volatile Phase appliedPhase = Phase.NONE;

    public BackupComponent(
            NodeContext node,
            Optional<ObjectStore> store,
            PartitionRegistry partitions,
            LogCleaner cleaner,
            HeldCoordinatorLog transactions,
            LongSupplier brokerEpoch) {
        this.node = node;
        this.partitions = partitions;
        String listener = node.interBrokerListener();
        var links = node.closings()
                .opened(
                        "connections for backups",
                        new BrokerLinks(
                                broker -> broker.listener(listener),
                                "backup",
                                node.platform().brokers(),
                                node::image));
        Executor threads = store.isPresent() ? node.tasks().pool("backup", ReplicaLoader.LANES + 1) : node.background();
        var steps = node.closings().opened("backups", new Steps(threads, node.time(), node.timer()));
        this.context = new BackupContext(node, store.map(BackupStore::new), steps, links, brokerEpoch);
        this.watch = new BackupWatch(store.isPresent());
        this.cuts = new CutService(node, partitions, cleaner, transactions, steps);
    }

    public CutService cuts() {
        return cuts;
    }

    @Override
    public void addPublishers(Publishers publishers) {
        publishers.add(Publishers.Phase.COORDINATORS, this);
    }

    @Override
    public void start() {
        if (context.configuredStore().isPresent()) {
            node.tasks().every(1_000, "schedule of backups", () -> {
                updateHazard();
                look();
            });
        }
    }

    @Override
    public String name() {
        return "backups";
    }

    @Override
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
        appliedPhase = newImage.backups().restore().getPhase();
        updateHazard();
        if (!newImage.backups().equals(BackupState.NONE)) {
            look();
        }
    }

    /// On every broker, because the one in charge may be the one that lacks the settings.
    private synchronized void updateHazard() {
        MetadataImage image = node.image();
        boolean hasData = !image.topics().topics().isEmpty() && !image.backups().isRestoring();
        BackupWatch.restoreHazard(image.backups(), RestoreCalls.absentBrokers(image))
                .or(() -> watch.hazard(image.backups().backup(), hasData, intervalMs(image), context.nowMs()))
                .ifPresentOrElse(
                        text -> node.hazards().raise(Hazard.BACKUP_STALLED, "", text),
                        () -> node.hazards().clear(Hazard.BACKUP_STALLED, ""));
        if (!context.isInCharge()) {
            node.hazards().clear(Hazard.BACKUP_STALLED, BackupRun.SHARED_SOURCE);
        }
    }

    private void look() {
        if (!busy.compareAndSet(false, true)) {
            return;
        }
        CompletableFuture<?> job = nextJob(node.image());
        if (job == null) {
            busy.set(false);
            return;
        }
        var _ = job.whenComplete((_, failure) -> {
            if (failure != null) {
                LOG.warn(
                        "The controller did not take a report of a backup or restore reason=\"{}\"",
                        failure.toString());
            }
            endedMs = node.time().milliseconds();
            var _ = context.steps().pause(PAUSE_MS).thenRun(() -> {
                busy.set(false);
                look();
            });
        });
    }

    private @Nullable CompletableFuture<?> nextJob(MetadataImage image) {
        BrokerRegistration self = image.cluster().broker(node.nodeId());
        if (self == null
                || !self.isActive()
                || self.epoch() != context.brokerEpoch().getAsLong()) {
            return null;
        }
        RestoreRecord restore = image.backups().restore();
        if (restore.getPhase() == Phase.LOADING) {
            Set<Integer> awaited = RestoreCalls.awaitedBrokers(image);
            if (!awaited.isEmpty()) {
                return awaited.contains(node.nodeId()) && appliedPhase == Phase.LOADING
                        ? new ReplicaLoader(context, partitions, restore, spaceChecked).run()
                        : null;
            }
        }
        if (!context.isInCharge()) {
            return null;
        }
        if (image.backups().isRestoring()) {
            return new RestoreRun(context, restore).run();
        }
        BackupRecord backup = image.backups().backup();
        return backup.getRequested() > backup.getFinished() || backup.hasRun() || isDue(image)
                ? new BackupRun(context).run()
                : null;
    }

    /// A cluster without topics writes nothing: it may be waiting for a restore from the same store.
    private boolean isDue(MetadataImage image) {
        long intervalMs = intervalMs(image);
        long nowMs = node.time().milliseconds();
        long cutMs = image.backups().backup().getLast().getCutMs();
        // Both distances are absolute, or a clock that was once ahead would stop the schedule until that time.
        return intervalMs > 0
                && Math.min(Math.abs(nowMs - endedMs), Math.abs(nowMs - cutMs)) >= intervalMs
                && image.features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_3)
                && !image.topics().topics().isEmpty();
    }

    private long intervalMs(MetadataImage image) {
        return node.resolver().ofBroker(BackupKeys.INTERVAL_MS, image.configs());
    }

    @Override
    public void report(MetricValues metrics) {
        if (context.configuredStore().isEmpty()) {
            return;
        }
        MetadataImage image = node.image();
        BackupRecord backup = image.backups().backup();
        if (backup.hasLast()) {
            metrics.add(
                    "moldau_backup_last_cut_age_seconds",
                    (node.time().milliseconds() - backup.getLast().getCutMs()) / 1e3);
            metrics.add(
                    "moldau_backup_missed_offsets", (double) backup.getLast().getMissedOffsets());
            metrics.add("moldau_backup_stale_partitions", backup.getLast().getStalePartitions());
        }
        if (!image.cluster().incarnation().equals(Uuid.ZERO)) {
            metrics.add("moldau_backup_source", 1, context.source());
        }
        metrics.add(
                "moldau_backup_excluded_topics",
                CutTopics.of(image, node.resolver()).excluded().size());
        metrics.add("moldau_backup_interval_seconds", intervalMs(image) / 1e3);
        metrics.add("moldau_backup_failing", backup.getProblem().isEmpty() ? 0 : 1);
        metrics.add("moldau_backup_restore_unfinished", image.backups().isRestoreUnfinished() ? 1 : 0);
    }
}
