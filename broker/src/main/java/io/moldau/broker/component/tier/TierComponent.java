package io.moldau.broker.component.tier;

import io.moldau.broker.component.Component;
import io.moldau.broker.component.MetricValues;
import io.moldau.broker.component.NodeContext;
import io.moldau.broker.component.Publishers;
import io.moldau.broker.config.TieredStorageKeys;
import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.PartitionRegistry;
import io.moldau.broker.task.Worker;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.memory.MemoryUse;
import io.moldau.log.RemovalGate;
import io.moldau.log.dir.LogDirState;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.store.ObjectStore;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataPosition;
import io.moldau.metadata.image.TierPointer;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Tiered storage on a broker. Without a store it does nothing, and tiered topics keep all their segments here.
public final class TierComponent implements Component {
    private final NodeContext node;
    private final List<Path> directories;
    private final TierTask.@Nullable Shared shared;
    private final Map<Path, Worker> workers = new ConcurrentSkipListMap<>();
    private volatile @Nullable Worker lostTiers;

    public TierComponent(
            NodeContext node,
            Optional<ObjectStore> store,
            LogDirs logs,
            PartitionRegistry partitions,
            RemovalGate gate,
            LongSupplier brokerEpoch,
            Supplier<MetadataPosition> seen) {
        this.node = node;
        this.directories = logs.directories().stream().map(LogDirState::path).toList();
        if (store.isEmpty() || !node.config().get(TieredStorageKeys.SYSTEM_ENABLE)) {
            this.shared = null;
            return;
        }
        var tiers = new TierStore(node, store.get(), brokerEpoch);
        partitions.readTierFrom(new TierReader(
                tiers,
                node.platform().memory().share(MemoryUse.TIER_CACHE),
                node.platform().buffers(),
                node.tasks().pool("tier-read", node.config().get(TieredStorageKeys.READER_THREADS)),
                node.time()));
        var delay = new RestartDelay(node.config().get(TieredStorageKeys.RESTART_DELAY_MS), node.time());
        Predicate<MetadataImage> isOfThisRun =
                image -> image.cluster().broker(node.nodeId()) instanceof BrokerRegistration own
                        && own.epoch() == brokerEpoch.getAsLong();
        var ownership =
                new TierOwnership(store.get(), node::image, seen, isOfThisRun, delay, node.hazards(), node.time());
        this.shared = new TierTask.Shared(
                tiers,
                ownership,
                new StoreUpkeep(node, tiers, ownership),
                new TierLeaders(node.hazards()),
                new UploadQuota(),
                new DirectoryTurns(logs::stalled, this::wake),
                partitions,
                gate);
    }

    @Override
    public void addPublishers(Publishers publishers) {
        publishers.add(Publishers.Phase.COORDINATORS, new MetadataPublisher() {
            @Override
            public String name() {
                return "tiered storage";
            }

            @Override
            public void onMetadataUpdate(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
                if (shared == null && !image.tiers().topics().isEmpty()) {
                    node.hazards()
                            .raise(
                                    Hazard.TIER_STORE_UNUSABLE,
                                    "",
                                    "Topics use tiered storage, and this broker cannot read it. Set remote.log.storage.system.enable=true and moldau.store.url as on the other brokers.");
                } else if (shared == null) {
                    node.hazards().clear(Hazard.TIER_STORE_UNUSABLE, "");
                } else if (!delta.topicsDelta().isEmpty() || delta.tiersChanged()) {
                    workers.values().forEach(Worker::wake);
                    if (lostTiers instanceof Worker worker) {
                        worker.wake();
                    }
                }
            }
        });
    }

    @Override
    public void start() {
        if (shared == null) {
            return;
        }
        for (Path directory : directories) {
            String name = workers.isEmpty() ? "tier" : "tier-" + workers.size();
            Worker worker = node.tasks().start(name, "tiered storage", new TierTask(node, shared, directory));
            workers.put(directory, node.closings().opened("tiered storage", worker));
        }
        var task = new LostTierTask(node, shared.tiers(), shared.partitions());
        lostTiers = node.closings().opened("tiered storage", node.tasks().start("lost-tiers", "tiered storage", task));
    }

    private void wake(Path directory) {
        if (workers.get(directory) instanceof Worker worker) {
            worker.wake();
        }
    }

    @Override
    public void report(MetricValues metrics) {
        if (shared == null) {
            return;
        }
        TierStore tiers = shared.tiers();
        long bytes = 0;
        long lag = 0;
        for (Partition partition : shared.partitions().onlinePartitions()) {
            if (partition.settings().tier().enabled() && partition.isLeader()) {
                TierPointer tier = partition.tier().pointer();
                bytes += tier.bytes();
                if (partition.settings().tier().copying()) {
                    lag += Math.max(
                            0,
                            partition.log().view().activeSegmentBaseOffset()
                                    - Math.max(tier.endOffset(), partition.logStartOffset()));
                }
            }
        }
        metrics.add("moldau_tier_bytes", (double) bytes);
        metrics.add("moldau_tier_upload_lag_records", (double) lag);
        metrics.add(
                "moldau_tier_restart_delay_seconds", shared.ownership().delay().remainingNanos() / 1e9);
        metrics.add("moldau_tier_uploaded_bytes_total", tiers.uploadedBytes.doubleValue());
        metrics.add("moldau_tier_downloaded_bytes_total", tiers.downloadedBytes.doubleValue());
        metrics.add("moldau_tier_task_errors_total", tiers.taskErrors.doubleValue());
        metrics.add("moldau_tier_read_errors_total", tiers.readErrors.doubleValue());
    }
}
