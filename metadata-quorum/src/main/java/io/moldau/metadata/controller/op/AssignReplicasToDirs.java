package io.moldau.metadata.controller.op;

import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.controller.ReplicaReports;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.image.TrashedTopic;
import io.moldau.metadata.partition.LeaderElector;
import io.moldau.metadata.partition.PartitionChange;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.partition.PartitionRules;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.wire.message.AssignReplicasToDirsRequestData;
import io.moldau.wire.message.AssignReplicasToDirsResponseData;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A broker tells in which of its log directories it has put replicas (KIP-858). A replica in a
/// directory that failed meanwhile is lost: it leaves the ISR, and somebody else leads.
public final class AssignReplicasToDirs {

    private final ControllerSettings settings;
    private final ReplicaReports reports;

    public AssignReplicasToDirs(ControllerSettings settings) {
        this(settings, new ReplicaReports());
    }

    public AssignReplicasToDirs(ControllerSettings settings, ReplicaReports reports) {
        this.settings = settings;
        this.reports = reports;
    }

    public ControllerResult<AssignReplicasToDirsResponseData> plan(
            MetadataImage image, AssignReplicasToDirsRequestData request) {
        BrokerRegistration broker = BrokerEpochs.check(image, request.brokerId(), request.brokerEpoch());
        var response = new AssignReplicasToDirsResponseData();
        var rules = new TopicRules(image, settings, reports);
        var records = new ArrayList<MetadataRecord>();
        for (var directory : request.directories()) {
            var topics = new ArrayList<AssignReplicasToDirsResponseData.TopicData>();
            for (var topic : directory.topics()) {
                @Nullable TopicImage existing = image.topics().topic(topic.topicId());
                var partitions = new ArrayList<AssignReplicasToDirsResponseData.PartitionData>();
                for (var partition : topic.partitions()) {
                    Errors error = existing == null
                            ? assignInTrash(
                                    image, broker, topic.topicId(), partition.partitionIndex(), directory.id(), records)
                            : assign(
                                    image,
                                    broker,
                                    existing,
                                    partition.partitionIndex(),
                                    directory.id(),
                                    rules.of(existing.name()),
                                    records);
                    partitions.add(new AssignReplicasToDirsResponseData.PartitionData()
                            .setPartitionIndex(partition.partitionIndex())
                            .setErrorCode(error.code()));
                }
                topics.add(new AssignReplicasToDirsResponseData.TopicData()
                        .setTopicId(topic.topicId())
                        .setPartitions(partitions));
            }
            response.directories()
                    .add(new AssignReplicasToDirsResponseData.DirectoryData()
                            .setId(directory.id())
                            .setTopics(topics));
        }
        return ControllerResult.of(records, response);
    }

    private static Errors assign(
            MetadataImage image,
            BrokerRegistration broker,
            TopicImage topic,
            int partitionId,
            Uuid directory,
            PartitionRules rules,
            List<MetadataRecord> records) {
        @Nullable PartitionRegistration partition = topic.partition(partitionId);
        if (partition == null) {
            return Errors.UNKNOWN_TOPIC_OR_PARTITION;
        }
        if (!partition.replicas().contains(broker.id())) {
            return Errors.NOT_LEADER_OR_FOLLOWER;
        }
        if (directory.equals(PartitionRegistration.LOST) && !mayBeReplaced(broker.id(), partition, image, rules)) {
            // Whatever is left of it, nobody else has all records.
            return Errors.NOT_ENOUGH_REPLICAS;
        }
        var change = new PartitionChange(partition, topic.id(), partitionId, image.cluster()::isActive, rules)
                .directory(broker.id(), directory);
        if (!image.cluster().hasOnlineDirectory(broker.id(), directory)) {
            change.lost(broker.id()).mode(rules.mode());
        }
        change.build().ifPresent(records::add);
        return Errors.NONE;
    }

    /// A deletion can cancel a move whose target was already assigned. Elections are left to the undelete.
    private Errors assignInTrash(
            MetadataImage image,
            BrokerRegistration broker,
            Uuid topicId,
            int partitionId,
            Uuid directory,
            List<MetadataRecord> records) {
        TrashedTopic trashed = image.trash().topic(topicId);
        PartitionRegistration partition = image.trash().partition(topicId, partitionId);
        if (trashed == null
                || partition == null
                || !partition.replicas().contains(broker.id())
                || directory.equals(PartitionRegistration.LOST)) {
            return Errors.UNKNOWN_TOPIC_ID;
        }
        PartitionRules rules = new TopicRules(image, settings).of(trashed.settings());
        var change = new PartitionChange(partition, topicId, partitionId, id -> id == partition.leader(), rules)
                .directory(broker.id(), directory);
        if (!image.cluster().hasOnlineDirectory(broker.id(), directory)) {
            change.lost(broker.id());
        }
        change.build().ifPresent(records::add);
        return Errors.NONE;
    }

    /// Another replica is complete, or all others can report their logs. One of those is elected only if it has
    /// the records that this replica reports. An unclean election waits for that report only if the partition
    /// remembers its last leader, which it does with eligible leaders.
    private static boolean mayBeReplaced(
            int brokerId, PartitionRegistration partition, MetadataImage image, PartitionRules rules) {
        List<Integer> others =
                partition.replicas().stream().filter(id -> id != brokerId).toList();
        Predicate<Integer> mayLead =
                id -> image.cluster().isActive(id) && rules.directories().isOnline(id, partition.directory(id));
        // A replica that is being copied again reports too, but one in a failed directory never does.
        Predicate<Integer> willReport = mayLead.or(
                id -> image.cluster().isActive(id) && partition.directory(id).equals(PartitionRegistration.LOST));
        return others.stream().anyMatch(partition.isr()::contains)
                || others.stream().filter(partition.elr()::contains).anyMatch(mayLead)
                || ((rules.mode() != LeaderElector.Mode.UNCLEAN || rules.eligibleLeaders())
                        && others.stream().anyMatch(willReport)
                        && others.stream()
                                .allMatch(willReport.or(image.history().recovery()::skips)));
    }
}
