package io.moldau.broker.coordinator.log;

import io.moldau.broker.coordinator.group.EndOffsets;
import io.moldau.broker.peer.PartitionClient;
import io.moldau.broker.replica.PartitionRegistry;
import io.moldau.common.ApiException;
import io.moldau.common.TopicPartition;
import io.moldau.metadata.image.MetadataImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Asks the leaders of partitions for their high watermarks: each broker once, by ListOffsets, and itself without.
/// Thread-safe.
public final class LeaderEndOffsets implements EndOffsets {

    private final int localId;
    private final PartitionRegistry partitions;
    private final PartitionClient client;
    private final Supplier<MetadataImage> image;

    public LeaderEndOffsets(
            int localId, PartitionRegistry partitions, PartitionClient client, Supplier<MetadataImage> image) {
        this.localId = localId;
        this.partitions = partitions;
        this.client = client;
        this.image = image;
    }

    @Override
    public void ask(Collection<TopicPartition> asked, Consumer<Map<TopicPartition, End>> reply) {
        var known = new HashMap<TopicPartition, End>();
        var elsewhere = new ArrayList<TopicPartition>();
        for (var name : asked) {
            var partition = image.get().topics().partition(name);
            if (partition != null && partition.leader() == localId) {
                known.put(name, here(name));
            } else {
                elsewhere.add(name);
            }
        }
        var _ = client.listOffsets(elsewhere, PartitionClient.LATEST).thenAccept(listed -> {
            listed.forEach((name, end) -> known.put(name, new End(end.error(), end.offset())));
            reply.accept(known);
        });
    }

    private End here(TopicPartition name) {
        try {
            var partition = partitions.online(name);
            var refused = partition.checkLeader(partition.leaderEpoch());
            return new End(refused, partition.highWatermark());
        } catch (ApiException unavailable) {
            return new End(unavailable.error(), 0);
        }
    }
}
