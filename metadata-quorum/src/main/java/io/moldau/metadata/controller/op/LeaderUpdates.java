package io.moldau.metadata.controller.op;

import io.moldau.common.Uuid;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.controller.ReplicaReports;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.image.TrashedTopic;
import io.moldau.metadata.message.ReplicaPosition;
import io.moldau.metadata.partition.LeaderElector;
import io.moldau.metadata.partition.PartitionChange;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.partition.PartitionRules;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;

/// What has to change in partitions when a broker comes or goes.
///
/// Each looks at all partitions of the cluster, which at 100,000 of them takes a few milliseconds; see the README.
final class LeaderUpdates {

    private LeaderUpdates() {}

    /// The broker was fenced or unregistered. It leaves every ISR, except as its last member where there are no
    /// eligible leaders; what it led gets another leader, or none.
    static List<MetadataRecord> brokerLeft(MetadataImage image, int brokerId, ControllerSettings settings) {
        return brokersLeft(image, Set.of(brokerId), settings);
    }

    /// Brokers that leave an ISR in one change all have its committed records, so all can become eligible leaders.
    static List<MetadataRecord> brokersLeft(MetadataImage image, Set<Integer> brokers, ControllerSettings settings) {
        return brokersLeft(image, brokers, settings, SoleReplica.LOSES_LEADERSHIP);
    }

    /// The broker leaves in order. As [#brokerLeft], but partitions of which it has the only replica stay with it.
    static List<MetadataRecord> brokerLeftInOrder(MetadataImage image, int brokerId, ControllerSettings settings) {
        return brokersLeft(image, Set.of(brokerId), settings, SoleReplica.KEEPS_LEADERSHIP);
    }

    private enum SoleReplica {
        LOSES_LEADERSHIP,
        /// Nobody else can ever lead. Saves two changes of every such partition each time a broker restarts.
        KEEPS_LEADERSHIP
    }

    private static List<MetadataRecord> brokersLeft(
            MetadataImage image, Set<Integer> brokers, ControllerSettings settings, SoleReplica sole) {
        IntPredicate active = activeBut(image, brokers);
        var rules = new TopicRules(image, settings);
        var records = new ArrayList<MetadataRecord>();
        for (TopicImage topic : image.topics().topics()) {
            PartitionRules topicRules = rules.of(topic.name());
            topic.partitions().forEach((id, partition) -> {
                boolean concerned =
                        brokers.contains(partition.leader()) || !Collections.disjoint(brokers, partition.isr());
                if (concerned
                        && !(sole == SoleReplica.KEEPS_LEADERSHIP
                                && partition.replicas().size() == 1)) {
                    var change = new PartitionChange(partition, topic.id(), id, active, topicRules);
                    brokers.forEach(change::withoutInIsr);
                    change.mode(topicRules.mode()).build().ifPresent(records::add);
                }
            });
        }
        return records;
    }

    /// Another process takes the broker's place, and leaves every ISR. Where it may lack records that the previous one
    /// acknowledged it is no eligible leader either (KIP-966). Partitions of which it has the only replica stay
    /// with it, because what it has is all there is; in a new leader epoch unless everything was closed cleanly.
    static List<MetadataRecord> brokerRestarted(
            MetadataImage image, int brokerId, PreviousRun ofBroker, ControllerSettings settings) {
        IntPredicate active = activeBut(image, brokerId);
        var rules = new TopicRules(image, settings);
        var records = new ArrayList<MetadataRecord>();
        for (TopicImage topic : image.topics().topics()) {
            PartitionRules topicRules = rules.of(topic.name());
            boolean flushed = rules.isFlushed(topic.name()) && !ofBroker.skippedFsyncs(topic.id());
            topic.partitions().forEach((id, partition) -> {
                if (!partition.replicas().contains(brokerId)) {
                    return;
                }
                PreviousRun previous = ofBroker.forReplica(brokerId, topic.id(), id, partition);
                // Without eligible leaders, a broker that cannot report its logs would never be elected again.
                boolean kept = previous.keptRecords(flushed)
                        || (previous.end() == PreviousRun.End.UNKNOWN && !topicRules.eligibleLeaders());
                boolean emptied = previous.lacksFiles(brokerId, topic.id(), id, partition);
                if (isSole(partition, brokerId)) {
                    var sole =
                            new PartitionChange(partition, topic.id(), id, leaderOf(partition), topicRules).newEpoch();
                    if (emptied) {
                        sole.soleReplicaEmptied().build().ifPresent(records::add);
                    } else if (partition.leader() == brokerId && previous.end() != PreviousRun.End.CLEAN) {
                        sole.build().ifPresent(records::add);
                    }
                    return;
                }
                var change = new PartitionChange(partition, topic.id(), id, active, topicRules);
                if (emptied) {
                    change.emptied(brokerId);
                } else if (!kept) {
                    change.lost(brokerId);
                } else {
                    change.withoutInIsr(brokerId);
                }
                if (isCountedOn(partition, brokerId)) {
                    change.mode(topicRules.mode()).build().ifPresent(records::add);
                }
            });
        }
        // A replica in the trash misses nothing while its broker is away, so it stays in sync unless it lost records.
        for (TrashedTopic trashed : image.trash().oldestFirst()) {
            PartitionRules topicRules = rules.of(trashed.settings());
            boolean flushed = rules.isFlushed(trashed.settings()) && !ofBroker.skippedFsyncs(trashed.id());
            trashed.topic().partitions().forEach((id, partition) -> {
                if (!isSole(partition, brokerId) && !isCountedOn(partition, brokerId)) {
                    return;
                }
                PreviousRun previous = ofBroker.forReplica(brokerId, trashed.id(), id, partition);
                if (isSole(partition, brokerId)) {
                    if (previous.lacksFiles(brokerId, trashed.id(), id, partition)) {
                        new PartitionChange(partition, trashed.id(), id, leaderOf(partition), topicRules)
                                .soleReplicaEmptied()
                                .build()
                                .ifPresent(records::add);
                    }
                    return;
                }
                var change = new PartitionChange(partition, trashed.id(), id, active, topicRules);
                if (previous.lacksFiles(brokerId, trashed.id(), id, partition)) {
                    change.emptied(brokerId).build().ifPresent(records::add);
                } else if (!previous.keptRecords(flushed)) {
                    change.lost(brokerId).build().ifPresent(records::add);
                }
            });
        }
        return records;
    }

    /// For a change that elects no other leader.
    private static IntPredicate leaderOf(PartitionRegistration partition) {
        return id -> id == partition.leader();
    }

    private static boolean isCountedOn(PartitionRegistration partition, int brokerId) {
        return partition.isr().contains(brokerId)
                || partition.elr().contains(brokerId)
                || partition.lastKnownElr().contains(brokerId);
    }

    /// A broker has reported logs of partitions without a leader, which may get one now.
    static List<MetadataRecord> logsReported(
            MetadataImage image, List<ReplicaPosition> positions, ControllerSettings settings, ReplicaReports reports) {
        if (positions.isEmpty()) {
            return List.of();
        }
        var rules = new TopicRules(image, settings, reports);
        var seen = new HashSet<PreviousRun.Replica>();
        var records = new ArrayList<MetadataRecord>();
        for (ReplicaPosition position : positions) {
            TopicImage topic = image.topics().topic(MetadataRecords.uuid(position.getTopicId()));
            int id = position.getPartitionId();
            PartitionRegistration partition = topic == null ? null : topic.partition(id);
            if (topic != null
                    && partition != null
                    && !partition.hasLeader()
                    && seen.add(new PreviousRun.Replica(topic.id(), id))) {
                PartitionRules topicRules = rules.of(topic.name());
                new PartitionChange(partition, topic.id(), id, image.cluster()::isActive, topicRules)
                        .mode(awaitsAllReports(image, topic, partition) ? LeaderElector.Mode.ONLINE : topicRules.mode())
                        .build()
                        .ifPresent(records::add);
            }
        }
        return records;
    }

    /// A topic that was in the trash during a quorum recovery comes back without an ISR. If all its replicas run, they
    /// are about to report, and an unclean election would lose records for nothing.
    private static boolean awaitsAllReports(MetadataImage image, TopicImage topic, PartitionRegistration partition) {
        return !image.history().recovery().isNone()
                && image.trash().formerNames().byId().containsKey(topic.id())
                && partition.replicas().stream().allMatch(image.cluster()::isActive);
    }

    /// Log directories of a broker failed: what it had there is lost.
    static List<MetadataRecord> directoriesFailed(
            MetadataImage image, int brokerId, Collection<Uuid> directories, ControllerSettings settings) {
        IntPredicate active = activeBut(image, brokerId);
        var rules = new TopicRules(image, settings);
        var records = new ArrayList<MetadataRecord>();
        for (TopicImage topic : image.topics().topics()) {
            PartitionRules topicRules = rules.of(topic.name());
            topic.partitions().forEach((id, partition) -> {
                if (partition.replicas().contains(brokerId) && directories.contains(partition.directory(brokerId))) {
                    new PartitionChange(partition, topic.id(), id, active, topicRules)
                            .lost(brokerId)
                            .mode(topicRules.mode())
                            .build()
                            .ifPresent(records::add);
                }
            });
        }
        for (TrashedTopic trashed : image.trash().oldestFirst()) {
            PartitionRules topicRules = rules.of(trashed.settings());
            trashed.topic().partitions().forEach((id, partition) -> {
                if (partition.replicas().contains(brokerId) && directories.contains(partition.directory(brokerId))) {
                    new PartitionChange(partition, trashed.id(), id, active, topicRules)
                            .lost(brokerId)
                            .build()
                            .ifPresent(records::add);
                }
            });
        }
        return records;
    }

    /// Who may lead, but for one. Asked for every partition of the cluster, so it is put together once.
    private static IntPredicate activeBut(MetadataImage image, int brokerId) {
        return activeBut(image, Set.of(brokerId));
    }

    private static IntPredicate activeBut(MetadataImage image, Set<Integer> brokers) {
        var active = new HashSet<Integer>();
        for (BrokerRegistration broker : image.cluster().brokers()) {
            if (broker.isActive() && !brokers.contains(broker.id())) {
                active.add(broker.id());
            }
        }
        return active::contains;
    }

    private static boolean isSole(PartitionRegistration partition, int brokerId) {
        return partition.replicas().size() == 1 && partition.replicas().getFirst() == brokerId;
    }

    /// The broker can lead again: partitions without a leader, or with one that is away, that have a replica there
    /// may get one.
    static List<MetadataRecord> brokerCame(
            MetadataImage image, int brokerId, ControllerSettings settings, ReplicaReports reports) {
        IntPredicate others = activeBut(image, brokerId);
        IntPredicate active = id -> id == brokerId || others.test(id);
        var rules = new TopicRules(image, settings, reports);
        var records = new ArrayList<MetadataRecord>();
        for (TopicImage topic : image.topics().topics()) {
            PartitionRules topicRules = rules.of(topic.name());
            topic.partitions().forEach((id, partition) -> {
                if (!active.test(partition.leader()) && partition.replicas().contains(brokerId)) {
                    new PartitionChange(partition, topic.id(), id, active, topicRules)
                            .mode(topicRules.mode())
                            .build()
                            .ifPresent(records::add);
                }
            });
        }
        return records;
    }

    /// Whether the broker leads any partition that others could lead.
    static boolean leadsForOthers(MetadataImage image, int brokerId) {
        for (TopicImage topic : image.topics().topics()) {
            for (PartitionRegistration partition : topic.partitions().values()) {
                if (partition.leader() == brokerId && !isSole(partition, brokerId)) {
                    return true;
                }
            }
        }
        return false;
    }
}
