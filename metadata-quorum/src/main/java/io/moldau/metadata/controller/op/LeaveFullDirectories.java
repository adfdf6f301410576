package io.moldau.metadata.controller.op;

import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.LeaderElector;
import io.moldau.metadata.partition.PartitionChange;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.partition.PartitionRules;
import io.moldau.metadata.record.MetadataRecord;
import java.util.ArrayList;
import java.util.Map;
import java.util.TreeMap;

/// Moves leaderships away from log directories whose disk is full, to in-sync replicas that have room: such a leader
/// refuses the records of clients. Where none of them has room, nothing moves.
///
/// The preferred replica gets its leadership back by [BalanceLeaders], when it has room again.
public final class LeaveFullDirectories {

    private final ControllerSettings settings;

    public LeaveFullDirectories(ControllerSettings settings) {
        this.settings = settings;
    }

    /// What was moved.
    ///
    /// @param from how many leaderships each broker gave away
    public record Moved(Map<Integer, Integer> from) {}

    /// Whether there is anything to look for.
    public static boolean isNeeded(MetadataImage image) {
        return image.cluster().brokers().stream()
                .anyMatch(broker -> !broker.fullLogDirs().isEmpty());
    }

    /// Moves some; what is left is for the next time.
    public ControllerResult<Moved> plan(MetadataImage image) {
        var from = new TreeMap<Integer, Integer>();
        var records = new ArrayList<MetadataRecord>();
        var rules = new TopicRules(image, settings);
        for (TopicImage topic : image.topics().topics()) {
            PartitionRules topicRules = rules.of(topic.name());
            for (Map.Entry<Integer, PartitionRegistration> entry :
                    topic.partitions().entrySet()) {
                PartitionRegistration partition = entry.getValue();
                if (!isLedWithoutRoom(image, partition) || partition.isr().size() < 2) {
                    continue;
                }
                if (records.size() == BalanceLeaders.MAX_ELECTIONS) {
                    return ControllerResult.of(records, new Moved(from));
                }
                new PartitionChange(partition, topic.id(), entry.getKey(), image.cluster()::isActive, topicRules)
                        .mode(LeaderElector.Mode.ROOM)
                        .build()
                        .filter(record -> record.getPartitionChange().hasLeader())
                        .ifPresent(record -> {
                            records.add(record);
                            from.merge(partition.leader(), 1, Integer::sum);
                        });
            }
        }
        return ControllerResult.of(records, new Moved(from));
    }

    private static boolean isLedWithoutRoom(MetadataImage image, PartitionRegistration partition) {
        BrokerRegistration leader = image.cluster().broker(partition.leader());
        return leader != null && !leader.hasRoom(partition.directory(leader.id()));
    }
}
