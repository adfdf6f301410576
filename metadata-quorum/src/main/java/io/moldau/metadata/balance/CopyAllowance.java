package io.moldau.metadata.balance;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.LoadReportRequest;
import io.moldau.metadata.message.TopicLoad;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.MetadataRecords;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// One broker's part in the running moves.
///
/// @param moving whether it is the source or the target of one
/// @param bytesPerSecond how fast it may copy
public record CopyAllowance(boolean moving, long bytesPerSecond) {

    /// A leader's rate is shared among the brokers that copy from it. What is written to the moving partitions
    /// comes on top, with a margin, so that every copy catches up.
    ///
    /// @param rate the [CopyRate]
    public static CopyAllowance of(
            int brokerId,
            Set<PartitionKey> running,
            MetadataImage image,
            Map<Integer, LoadReportRequest> reports,
            long rate) {
        var targetsByLeader = new HashMap<Integer, Set<Integer>>();
        var ownByLeader = new HashMap<Integer, Set<PartitionKey>>();
        for (PartitionKey key : running) {
            PartitionRegistration partition = key.in(image);
            if (partition != null) {
                targetsByLeader
                        .computeIfAbsent(partition.leader(), _ -> new HashSet<>())
                        .addAll(partition.addingReplicas());
                if (partition.addingReplicas().contains(brokerId)) {
                    ownByLeader
                            .computeIfAbsent(partition.leader(), _ -> new HashSet<>())
                            .add(key);
                }
            }
        }
        double share = ownByLeader.isEmpty() ? 1 : 0;
        long inflow = 0;
        for (Map.Entry<Integer, Set<PartitionKey>> own : ownByLeader.entrySet()) {
            share += 1.0
                    / targetsByLeader
                            .getOrDefault(own.getKey(), Set.of(brokerId))
                            .size();
            inflow +=
                    inflow(reports.getOrDefault(own.getKey(), LoadReportRequest.getDefaultInstance()), own.getValue());
        }
        return new CopyAllowance(!ownByLeader.isEmpty() || targetsByLeader.containsKey(brokerId), Math.max(1, (long)
                (rate * Math.min(1, share) + 1.5 * inflow)));
    }

    private static long inflow(LoadReportRequest leader, Set<PartitionKey> partitions) {
        long inflow = 0;
        for (TopicLoad topic : leader.getTopicsList()) {
            Uuid id = MetadataRecords.uuid(topic.getTopicId());
            for (int i = 0; i < topic.getPartitionsCount(); i++) {
                long rate = topic.getBytesPerSecond(i);
                inflow += rate > 0 && partitions.contains(new PartitionKey(id, topic.getPartitions(i))) ? rate : 0;
            }
        }
        return inflow;
    }
}
