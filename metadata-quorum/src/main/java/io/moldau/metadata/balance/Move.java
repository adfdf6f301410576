package io.moldau.metadata.balance;

import io.moldau.metadata.record.PlacedRecord.Cause;
import java.util.List;

/// A planned change of one partition's replicas, or only of their order.
///
/// @param partitionBytes the size of one replica
/// @param reason for people
public record Move(
        PartitionKey key,
        String topic,
        List<Integer> from,
        List<Integer> to,
        long partitionBytes,
        Cause cause,
        String reason) {

    public List<Integer> added() {
        return to.stream().filter(id -> !from.contains(id)).toList();
    }

    public boolean copies() {
        return !from.containsAll(to);
    }

    /// What has to be copied.
    public long bytes() {
        return partitionBytes * added().size();
    }

    public String name() {
        return topic + "-" + key.partition();
    }
}
