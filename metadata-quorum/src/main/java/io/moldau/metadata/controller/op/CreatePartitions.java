package io.moldau.metadata.controller.op;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.MoldauVersion;
import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.image.TrashedTopic;
import io.moldau.metadata.partition.EpochGenerations;
import io.moldau.metadata.partition.PartitionHistory;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.partition.PartitionRules;
import io.moldau.metadata.partition.ReplicaPlacer;
import io.moldau.metadata.quota.MutationQuota;
import io.moldau.metadata.record.Id;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.wire.message.CreatePartitionsRequestData;
import io.moldau.wire.message.CreatePartitionsRequestData.CreatePartitionsAssignment;
import io.moldau.wire.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import io.moldau.wire.message.CreatePartitionsResponseData;
import io.moldau.wire.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Adds partitions to topics; each succeeds or fails by itself.
public final class CreatePartitions {

    /// From this version on clients are refused what is over their quota (KIP-599).
    public static final int STRICT_QUOTA_VERSION = 3;

    private static final List<String> OFFSET_TOPICS = List.of("__consumer_offsets", "__share_group_state");

    private final ControllerSettings settings;
    private final ReplicaPlacer placer;
    private final RandomGenerator random;

    public CreatePartitions(ReplicaPlacer placer, RandomGenerator random) {
        this(ControllerSettings.DEFAULTS, placer, random);
    }

    public CreatePartitions(ControllerSettings settings, ReplicaPlacer placer, RandomGenerator random) {
        this.settings = settings;
        this.placer = placer;
        this.random = random;
    }

    public ControllerResult<CreatePartitionsResponseData> plan(
            MetadataImage image, CreatePartitionsRequestData request) {
        return plan(image, request, MutationQuota.UNLIMITED, 0);
    }

    public ControllerResult<CreatePartitionsResponseData> plan(
            MetadataImage image, CreatePartitionsRequestData request, MutationQuota quota, long nowMs) {
        Set<String> duplicates = Duplicates.of(request.topics(), CreatePartitionsTopic::name);
        // All topics count: `metadata accept` skips only the epochs of the brokers that had the lost metadata.
        var topics = Stream.concat(
                image.topics().topics().stream(),
                image.trash().topics().stream().map(TrashedTopic::topic));
        var history = PartitionHistory.addedAt(firstLeaderEpoch(topics), nowMs);
        var answered = new HashSet<String>();
        var results = new ArrayList<CreatePartitionsTopicResult>();
        var records = new ArrayList<MetadataRecord>();
        for (CreatePartitionsTopic topic : request.topics()) {
            var result = new CreatePartitionsTopicResult().setName(topic.name()).setErrorMessage(null);
            if (duplicates.contains(topic.name())) {
                if (answered.add(topic.name())) {
                    results.add(result.setErrorCode(Errors.INVALID_REQUEST.code())
                            .setErrorMessage("The request names this topic twice. Name it once."));
                }
                continue;
            }
            try {
                var own = new ArrayList<MetadataRecord>();
                create(image, topic, own, quota, history);
                if (records.size() + own.size() > CreateTopics.MAX_PARTITIONS) {
                    throw new ApiException(
                            Errors.POLICY_VIOLATION,
                            "One request creates at most " + CreateTopics.MAX_PARTITIONS + " partitions. Split it.");
                }
                records.addAll(own);
            } catch (ApiException e) {
                result.setErrorCode(e.error().code()).setErrorMessage(e.getMessage());
            }
            results.add(result);
        }
        var response = new CreatePartitionsResponseData().setResults(results).setThrottleTimeMs(quota.throttleMs());
        return request.validateOnly() ? ControllerResult.answer(response) : ControllerResult.atomic(records, response);
    }

    private void create(
            MetadataImage image,
            CreatePartitionsTopic request,
            List<MetadataRecord> records,
            MutationQuota quota,
            PartitionHistory history) {
        @Nullable TopicImage topic = image.topics().topic(request.name());
        if (topic == null) {
            throw new ApiException(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
        int existing = topic.partitions().size();
        int added = request.count() - existing;
        if (added == 0) {
            throw new ApiException(
                    Errors.INVALID_PARTITIONS,
                    "The partition count of '" + topic.name() + "' is " + existing + " already. Give the new total.");
        }
        if (added < 0) {
            throw new ApiException(
                    Errors.INVALID_PARTITIONS,
                    "Topic '" + topic.name() + "' cannot shrink from " + existing + " to " + request.count()
                            + " partitions. Give a larger total.");
        }
        if (TrashPolicy.isInternal(topic.name())) {
            throw new ApiException(
                    Errors.POLICY_VIOLATION,
                    "Keep the partition count of '" + topic.name() + "': it determines where each group or transaction"
                            + " is stored, so most of them would lose their state. To spread the load, reassign the"
                            + " partitions.");
        }
        boolean storesHistory = image.features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_14);
        int leaderEpoch = storesHistory ? history.firstEpoch() : firstLeaderEpoch(Stream.of(topic));
        for (String offsets : OFFSET_TOPICS) {
            if (!storesHistory
                    && (leaderEpoch > 0 || image.isRecoveryUnfinished())
                    && mayKeepOffsetsOfLostPartitions(image, offsets)) {
                throw new ApiException(
                        Errors.COORDINATOR_NOT_AVAILABLE,
                        "After a recovery or restore of the metadata, partitions can be added once all partitions of "
                                + offsets
                                + " accept writes. Until then, consumers could skip records because of the offsets of a"
                                + " lost partition. Start the brokers that are down.");
            }
        }
        if (added > CreateTopics.MAX_PARTITIONS) {
            throw new ApiException(
                    Errors.POLICY_VIOLATION,
                    "One request creates at most " + CreateTopics.MAX_PARTITIONS + " partitions. Split it.");
        }
        @Nullable PartitionRegistration first = topic.partition(0);
        int replicationFactor = first == null ? 1 : first.targetReplicas().size();
        List<List<Integer>> placements = placements(image, request.assignments(), added, replicationFactor);
        quota.take(added);
        Id id = MetadataRecords.id(topic.id());
        for (int i = 0; i < added; i++) {
            int partition = existing + i;
            var record =
                    Placement.newPartition(image.cluster(), placements.get(i), partition)
                            .toRecord(id, partition)
                            .toBuilder()
                            .setLeaderEpoch(leaderEpoch);
            if (storesHistory && leaderEpoch > 0) {
                record.setHistory(history.toRecord());
            }
            records.add(MetadataRecords.of(record.build()));
        }
    }

    /// If older metadata was brought back, the partition may have existed before. Its old logs, and what clients
    /// remember of it, must then be of earlier epochs, so it starts where these topics' partitions are.
    private static int firstLeaderEpoch(Stream<TopicImage> topics) {
        int highest = topics.flatMap(it -> it.partitions().values().stream())
                .mapToInt(PartitionRegistration::leaderEpoch)
                .max()
                .orElse(0);
        return highest < EpochGenerations.MIN_SKIP ? 0 : highest;
    }

    /// A coordinator deletes the offsets of partitions that did not exist at its election as soon as it can write.
    private boolean mayKeepOffsetsOfLostPartitions(MetadataImage image, String name) {
        if (!(image.topics().topic(name) instanceof TopicImage offsets)) {
            return false;
        }
        PartitionRules rules = new TopicRules(image, settings).of(name);
        return offsets.partitions().values().stream()
                .anyMatch(it -> !it.hasLeader()
                        || it.isr().size()
                                < rules.minIsr(it.placed().countedReplicas(it.replicas(), it.addingReplicas())));
    }

    private List<List<Integer>> placements(
            MetadataImage image,
            @Nullable List<CreatePartitionsAssignment> assignments,
            int added,
            int replicationFactor) {
        if (assignments == null) {
            return placer.place(added, replicationFactor, Placement.usableBrokers(image.cluster()), random);
        }
        if (assignments.size() != added) {
            throw new ApiException(
                    Errors.INVALID_REPLICA_ASSIGNMENT,
                    "Give one list of replicas for each new partition: " + added + ", not " + assignments.size() + ".");
        }
        var placements = new ArrayList<List<Integer>>();
        for (CreatePartitionsAssignment assignment : assignments) {
            Placement.checkManual(image.cluster(), assignment.brokerIds(), replicationFactor);
            placements.add(assignment.brokerIds());
        }
        return placements;
    }
}
