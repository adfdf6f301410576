package io.moldau.metadata.controller.op;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.metadata.controller.ConfigValidator;
import io.moldau.metadata.image.AclsImage;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.message.SavedTopic;
import io.moldau.metadata.partition.EpochGenerations;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.partition.ReplicaPlacer;
import io.moldau.metadata.partition.StripedReplicaPlacer;
import io.moldau.metadata.record.AccessControlEntryRecord;
import io.moldau.metadata.record.ConfigRecord;
import io.moldau.metadata.record.FormerNameRecord;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionHistoryRecord;
import io.moldau.metadata.record.PartitionRecord;
import io.moldau.metadata.record.ProducerIdsRecord;
import io.moldau.metadata.record.RestoreRecord;
import io.moldau.metadata.record.TopicRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// Collects the records that bring a part of a backup's metadata into this cluster. Adding a thing twice is harmless.
final class RestoredMetadata {
    /// Clients ignore metadata with a lower leader epoch than they have seen, also after the cut. Up to as much again
    /// is
    /// added at random.
    private static final int LEADER_EPOCH_GAP = EpochGenerations.MIN_SKIP;

    private static final int MAX_SKIPPED_SETTINGS = 50;

    private final MetadataImage image;
    private final ConfigValidator validator;
    private final RandomGenerator random;
    private final RestoreRecord.Builder state;
    private final List<MetadataRecord> records = new ArrayList<>();

    /// @param state takes the settings that are left out
    RestoredMetadata(
            MetadataImage image, ConfigValidator validator, RandomGenerator random, RestoreRecord.Builder state) {
        this.image = image;
        this.validator = validator;
        this.random = random;
        this.state = state;
    }

    static List<ReplicaPlacer.UsableBroker> brokers(MetadataImage image) {
        return Placement.usableBrokers(image.cluster()).stream()
                .filter(broker -> !broker.fenced())
                .toList();
    }

    List<MetadataRecord> records() {
        return records;
    }

    void skipProducerIds(long next) {
        records.add(MetadataRecords.of(ProducerIdsRecord.newBuilder()
                .setBrokerId(-1)
                .setBrokerEpoch(-1)
                .setNextProducerId(next)
                .build()));
    }

    /// This cluster's own ACLs and passwords stay, since its nodes and its operator depend on them.
    void add(MetadataRecord record) {
        boolean wanted = switch (record.getRecordCase()) {
            case CONFIG ->
                isAccepted(record.getConfig(), image.configs().overrides(ConfigResource.of(record.getConfig())));
            case ACCESS_CONTROL_ENTRY -> !hasAcl(record.getAccessControlEntry());
            case USER_SCRAM_CREDENTIAL -> {
                var user = record.getUserScramCredential();
                yield image.security().scram().credential(user.getName(), user.getMechanism()) == null;
            }
            case CLIENT_QUOTA -> true;
            default ->
                throw new ApiException(
                        Errors.INVALID_REQUEST,
                        "A backup cannot hold a record of type " + record.getRecordCase() + ".");
        };
        if (wanted) {
            records.add(record);
        }
    }

    private boolean hasAcl(AccessControlEntryRecord acl) {
        Uuid id = MetadataRecords.uuid(acl.getId());
        return image.security().acls().of(acl.getPrincipal()).values().stream()
                .anyMatch(entry -> AclsImage.toRecord(id, entry).equals(acl));
    }

    void addTopic(SavedTopic topic) {
        if (image.topics().topic(topic.getName()) != null) {
            return;
        }
        records.add(MetadataRecords.of(TopicRecord.newBuilder()
                .setName(topic.getName())
                .setTopicId(topic.getId())
                .build()));
        addSettings(topic);
        for (FormerNameRecord name : topic.getFormerNamesList()) {
            records.add(MetadataRecord.newBuilder()
                    .setFormerName(name.toBuilder().setTopicId(topic.getId()))
                    .build());
        }
        List<ReplicaPlacer.UsableBroker> brokers = brokers(image);
        int wanted = state.getWanted().getReplicas();
        int replicas = wanted > 0 ? wanted : Math.clamp(brokers.size(), 1, topic.getReplicas());
        if (wanted == 0 && replicas < topic.getReplicas()) {
            state.setReducedTopics(state.getReducedTopics() + 1);
        }
        int leaderEpoch = Math.addExact(topic.getLeaderEpoch(), LEADER_EPOCH_GAP + random.nextInt(LEADER_EPOCH_GAP));
        List<List<Integer>> placed = new StripedReplicaPlacer().place(topic.getPartitions(), replicas, brokers, random);
        var histories = new HashMap<Integer, PartitionHistoryRecord>();
        topic.getHistoriesList().forEach(it -> histories.put(it.getPartition(), it.getHistory()));
        for (int partition = 0; partition < placed.size(); partition++) {
            var record = Placement.newPartition(image.cluster(), placed.get(partition), partition)
                    .toRecord(topic.getId(), partition)
                    .toBuilder()
                    .setLeader(PartitionRegistration.NO_LEADER)
                    .setLeaderEpoch(leaderEpoch);
            Optional.ofNullable(histories.get(partition)).ifPresent(record::setHistory);
            records.add(MetadataRecords.of(record.build()));
        }
    }

    /// If this cluster refuses them together, as it does tiering without a store, it gets those that it accepts.
    private void addSettings(SavedTopic topic) {
        Map<String, String> all = new TreeMap<>();
        topic.getConfigsList().forEach(config -> all.put(config.getName(), config.getValue()));
        boolean valid =
                validator.validate(ConfigResource.topic(topic.getName()), all).isEmpty();
        Map<String, String> accepted = new TreeMap<>();
        for (ConfigRecord config : topic.getConfigsList()) {
            if (valid || isAccepted(config, accepted)) {
                accepted.put(config.getName(), config.getValue());
                records.add(MetadataRecords.of(config));
            }
        }
    }

    private boolean isAccepted(ConfigRecord config, Map<String, String> others) {
        ConfigResource resource = ConfigResource.of(config);
        Map<String, String> together = new TreeMap<>(others);
        together.put(config.getName(), config.getValue());
        if (validator.validate(resource, together).isEmpty()) {
            return true;
        }
        String skipped = config.getName() + " of " + resource.type().name().toLowerCase(Locale.ROOT) + " "
                + (resource.name().isEmpty() ? "default" : BackupCalls.shortened(resource.name()));
        if (state.getSkippedSettingsCount() < MAX_SKIPPED_SETTINGS
                && !state.getSkippedSettingsList().contains(skipped)) {
            state.addSkippedSettings(skipped);
        }
        return false;
    }

    /// Every replica has the same records, so all whose directory is online are in sync.
    void electLeaders() {
        for (TopicImage topic : image.topics().topics()) {
            topic.partitions().forEach((index, partition) -> {
                if (!partition.hasLeader()) {
                    records.add(MetadataRecords.of(led(topic, index, partition)));
                }
            });
        }
    }

    private PartitionRecord led(TopicImage topic, int index, PartitionRegistration partition) {
        List<Integer> isr = partition.replicas().stream()
                .filter(id -> image.cluster().hasOnlineDirectory(id, partition.directory(id)))
                .toList();
        if (isr.isEmpty()) {
            throw new ApiException(
                    Errors.KAFKA_STORAGE_ERROR,
                    "All replicas of " + topic.name() + "-" + index
                            + " are in failed log directories. Repair one, and restart its broker.");
        }
        return partition.toRecord(MetadataRecords.id(topic.id()), index).toBuilder()
                .setLeader(isr.getFirst())
                .clearIsr()
                .addAllIsr(isr)
                .clearEligibleLeaderReplicas()
                .clearLastKnownElr()
                .setLeaderEpoch(partition.leaderEpoch() + 1)
                .setPartitionEpoch(partition.partitionEpoch() + 1)
                .build();
    }
}
