package io.moldau.broker.component.tier;

import io.moldau.broker.component.Component;
import io.moldau.broker.component.MetricValues;
import io.moldau.broker.component.NodeContext;
import io.moldau.broker.component.Publishers;
import io.moldau.broker.config.TieredStorageKeys;
import io.moldau.broker.replica.PartitionRegistry;
import io.moldau.broker.task.Worker;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.memory.MemoryUse;
import io.moldau.log.RemovalGate;
import io.moldau.log.store.ObjectStore;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataPosition;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Tiered storage on a broker. Without a store it does nothing, and tiered topics keep all their segments here.
public final class TierComponent implements Component {
    private final NodeContext node;
    private final @Nullable TierTask task;
    private volatile @Nullable Worker worker;

    public TierComponent(
            NodeContext node,
            Optional<ObjectStore> store,
            PartitionRegistry partitions,
            RemovalGate gate,
            LongSupplier brokerEpoch,
            Supplier<MetadataPosition> seen) {
        this.node = node;
        if (store.isEmpty() || !node.config().get(TieredStorageKeys.SYSTEM_ENABLE)) {
            this.task = null;
            return;
        }
        var tiers = new TierStore(node, store.get(), brokerEpoch);
        partitions.readTierFrom(new TierReader(
                tiers,
                node.platform().memory().share(MemoryUse.TIER_CACHE),
                node.platform().buffers(),
                node.tasks().pool("tier-read", node.config().get(TieredStorageKeys.READER_THREADS)),
                node.time()));
        var ownership = new TierOwnership(store.get(), node::image, seen, node.hazards(), node.time());
        this.task = new TierTask(node, tiers, ownership, partitions, gate);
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
                Worker running = worker;
                if (task == null && !image.tiers().topics().isEmpty()) {
                    node.hazards()
                            .raise(
                                    Hazard.TIER_STORE_UNUSABLE,
                                    "",
                                    "Topics use tiered storage, and this broker cannot read it. Set remote.log.storage.system.enable=true and moldau.store.url as on the other brokers.");
                } else if (task == null) {
                    node.hazards().clear(Hazard.TIER_STORE_UNUSABLE, "");
                } else if (running != null && (!delta.topicsDelta().isEmpty() || delta.tiersChanged())) {
                    running.wake();
                }
            }
        });
    }

    @Override
    public void start() {
        if (task != null) {
            worker = node.closings().opened("tiered storage", node.tasks().start("tier", "tiered storage", task));
        }
    }

    @Override
    public void report(MetricValues metrics) {
        if (task != null) {
            task.report(metrics);
        }
    }
}
