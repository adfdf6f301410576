package io.moldau.broker.component.coordinators;

import io.moldau.broker.coordinator.group.OffsetsTopic;
import io.moldau.broker.coordinator.runtime.CoordinatorMemory;
import io.moldau.broker.coordinator.share.ShareStateTopic;
import io.moldau.broker.coordinator.transaction.TransactionsTopic;
import io.moldau.common.memory.MemoryBudget;
import io.moldau.common.memory.MemoryUse;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;

/// The coordinators' parts of the memory budget, kept informed of how many shards this broker could have to take over.
final class CoordinatorMemories implements MetadataPublisher {
    final CoordinatorMemory groups;
    final CoordinatorMemory offsets;
    final CoordinatorMemory transactions;
    final CoordinatorMemory shareStates;
    private final int nodeId;

    CoordinatorMemories(int nodeId, MemoryBudget budget) {
        this.nodeId = nodeId;
        this.groups = new CoordinatorMemory(budget, MemoryUse.GROUPS);
        this.offsets = new CoordinatorMemory(budget, MemoryUse.OFFSETS);
        this.transactions = new CoordinatorMemory(budget, MemoryUse.TRANSACTIONS);
        this.shareStates = new CoordinatorMemory(budget, MemoryUse.GROUPS);
    }

    @Override
    public String name() {
        return "coordinators' memory";
    }

    @Override
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
        place(image, OffsetsTopic.NAME, groups, offsets);
        place(image, TransactionsTopic.NAME, transactions);
        place(image, ShareStateTopic.NAME, shareStates);
    }

    private void place(MetadataImage image, String name, CoordinatorMemory... memories) {
        TopicImage topic = image.topics().topic(name);
        if (topic == null) {
            return;
        }
        int hosted = 0;
        int led = 0;
        int replicationFactor = 1;
        for (var partition : topic.partitions().values()) {
            hosted += partition.replicas().contains(nodeId) ? 1 : 0;
            led += partition.leader() == nodeId ? 1 : 0;
            replicationFactor = Math.max(replicationFactor, partition.replicas().size());
        }
        for (CoordinatorMemory memory : memories) {
            memory.placed(hosted, led, replicationFactor);
        }
    }
}
