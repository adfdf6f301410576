package io.moldau.metadata.controller.op;

import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.image.ClusterImage;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.LeaderElector;
import io.moldau.metadata.partition.PartitionChange;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.MetadataRecord;
import java.util.ArrayList;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;

/// Moves leadership away from brokers that are draining, slow, unreachable or about to stop, where another
/// in-sync replica can take it.
///
/// @param mayTakeOver whether that replica may lead in place of an unreachable leader
public record VacateBrokers(ControllerSettings settings, BiPredicate<PartitionRegistration, Integer> mayTakeOver) {

    public static boolean isNeeded(MetadataImage image) {
        ClusterImage cluster = image.cluster();
        return cluster.modeMap().entrySet().stream()
                .anyMatch(mode -> !mode.getValue().shouldLead() && cluster.isActive(mode.getKey()));
    }

    /// The response is the number of leaders moved.
    public ControllerResult<Integer> plan(MetadataImage image) {
        var records = new ArrayList<MetadataRecord>();
        var rules = new TopicRules(image, settings);
        ClusterImage cluster = image.cluster();
        for (TopicImage topic : image.topics().topics()) {
            for (Map.Entry<Integer, PartitionRegistration> entry :
                    topic.partitions().entrySet()) {
                PartitionRegistration partition = entry.getValue();
                if (partition.isr().size() < 2
                        || cluster.mode(partition.leader()).shouldLead()) {
                    continue;
                }
                if (records.size() == BalanceLeaders.MAX_ELECTIONS) {
                    return ControllerResult.of(records, records.size());
                }
                boolean unreachable = cluster.mode(partition.leader()).unreachable();
                IntPredicate mayLead = id -> cluster.isActive(id)
                        && (!unreachable || id == partition.leader() || mayTakeOver.test(partition, id));
                new PartitionChange(partition, topic.id(), entry.getKey(), mayLead, rules.of(topic.name()))
                        .mode(LeaderElector.Mode.ROOM)
                        .build()
                        .filter(record -> record.getPartitionChange().hasLeader())
                        .ifPresent(records::add);
            }
        }
        return ControllerResult.of(records, records.size());
    }
}
