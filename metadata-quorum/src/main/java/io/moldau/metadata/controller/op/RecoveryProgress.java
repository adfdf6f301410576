package io.moldau.metadata.controller.op;

import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataRecovery;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.List;
import java.util.TreeSet;

/// What an unfinished recovery waits for.
///
/// @param waitingPartitions those that get a leader once more replicas have reported their logs
/// @param absentBrokers the brokers of those partitions that are neither running nor skipped, ascending
record RecoveryProgress(int waitingPartitions, List<Integer> absentBrokers) {

    /// Looks at every partition.
    static RecoveryProgress of(MetadataImage image) {
        MetadataRecovery recovery = image.history().recovery();
        int waiting = 0;
        var absent = new TreeSet<Integer>();
        for (TopicImage topic : image.topics().topics()) {
            for (PartitionRegistration partition : topic.partitions().values()) {
                if (recovery.unfinished()
                        && !partition.hasLeader()
                        && partition.isr().isEmpty()
                        && partition.elr().isEmpty()
                        && !partition.replicas().stream().allMatch(recovery::skips)) {
                    waiting++;
                    absent.addAll(partition.replicas());
                }
            }
        }
        absent.removeIf(id -> recovery.skips(id) || image.cluster().isUnfenced(id));
        return new RecoveryProgress(waiting, List.copyOf(absent));
    }
}
