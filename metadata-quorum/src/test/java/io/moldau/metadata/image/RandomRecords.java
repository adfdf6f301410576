package io.moldau.metadata.image;

import com.google.protobuf.ByteString;
import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.common.acl.AclEntry;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.AclPermission;
import io.moldau.common.acl.PatternType;
import io.moldau.common.acl.ResourceType;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.partition.AbsentReplica;
import io.moldau.metadata.partition.DeletedPrefix;
import io.moldau.metadata.partition.LeaderRecoveryState;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.partition.Placed;
import io.moldau.metadata.record.BackupRecord;
import io.moldau.metadata.record.BrokerRegistrationChangeRecord;
import io.moldau.metadata.record.ConfigRecord;
import io.moldau.metadata.record.FeatureLevelRecord;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionChangeRecord;
import io.moldau.metadata.record.PlacedRecord;
import io.moldau.metadata.record.ProducerIdsRecord;
import io.moldau.metadata.record.RemoveAccessControlEntryRecord;
import io.moldau.metadata.record.RemoveDelegationTokenRecord;
import io.moldau.metadata.record.RemoveTopicRecord;
import io.moldau.metadata.record.RemoveUserScramCredentialRecord;
import io.moldau.metadata.record.ReplicaList;
import io.moldau.metadata.record.RestoreRecord;
import io.moldau.metadata.record.TopicRecord;
import io.moldau.metadata.record.UndeleteTopicRecord;
import io.moldau.metadata.record.UnregisterBrokerRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// Records that fit the image they are drawn for.
public final class RandomRecords {

    private static final int BROKERS = 5;

    private final RandomGenerator random;

    public RandomRecords(RandomGenerator random) {
        this.random = random;
    }

    /// One to three records.
    public List<MetadataRecord> next(MetadataImage image) {
        List<TopicImage> topics = new ArrayList<>(image.topics().topics());
        List<BrokerRegistration> brokers = new ArrayList<>(image.cluster().brokers());
        boolean level3 = image.features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_3);
        return switch (random.nextInt(20)) {
            case 18 -> level3 ? List.of(backup()) : List.of();
            case 0, 1 -> newTopic(image);
            case 17 -> topics.isEmpty() || !level3 ? List.of() : List.of(tier(pick(topics)));
            case 2 -> topics.isEmpty() ? List.of() : delete(image, pick(topics));
            case 3, 4, 5, 6 -> topics.isEmpty() ? List.of() : changePartition(pick(topics));
            case 7 -> List.of(config());
            case 19 ->
                topics.isEmpty() || !image.features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_12)
                        ? List.of()
                        : List.of(pick(topics).formerQueueRecord(), absence(pick(topics)));
            case 8 ->
                List.of(MetadataRecords.of(TestImages.broker(random.nextInt(BROKERS), random.nextBoolean())
                        .toRecord()));
            case 9 -> brokers.isEmpty() ? List.of() : List.of(changeBroker(pick(brokers)));
            case 10 ->
                List.of(MetadataRecords.of(ProducerIdsRecord.newBuilder()
                        .setNextProducerId(image.producerIds().nextProducerId() + 1000)
                        .build()));
            case 11 -> List.of(acl(image));
            case 12 -> List.of(credential(image));
            case 13 -> List.of(quota());
            case 14 -> List.of(token(image));
            case 15 -> List.of(mode(image));
            default ->
                List.of(MetadataRecords.of(FeatureLevelRecord.newBuilder()
                        .setName("feature-" + random.nextInt(3))
                        .setLevel(random.nextInt(3))
                        .build()));
        };
    }

    private MetadataRecord absence(TopicImage topic) {
        List<AbsentReplica> absent = someBrokers().stream()
                .skip(1)
                .map(id -> new AbsentReplica(id, random.nextInt(9), random.nextInt(-1, 9), random.nextInt(99)))
                .toList();
        return MetadataRecords.of(PartitionChangeRecord.newBuilder()
                .setTopicId(MetadataRecords.id(topic.id()))
                .setAbsent(AbsentReplica.toRecords(absent))
                .setDeleted(new DeletedPrefix(absent.size(), absent.size(), absent.size()).toRecord())
                .build());
    }

    private MetadataRecord backup() {
        return random.nextBoolean()
                ? BackupState.recordOf(BackupRecord.newBuilder()
                        .setRequested(random.nextInt(3))
                        .setFull(random.nextInt(2))
                        .build())
                : BackupState.recordOf(RestoreRecord.newBuilder()
                        .setPhaseValue(random.nextInt(RestoreRecord.Phase.FINISHED_VALUE + 1))
                        .setAttempt(random.nextInt(2))
                        .build());
    }

    private MetadataRecord tier(TopicImage topic) {
        var pointer = new TierPointer(random.nextInt(9), 0, random.nextInt(99), 1, 7, "manifest");
        return MetadataRecord.newBuilder()
                .setPartitionTier(pointer.toRecord(topic.id(), 0))
                .build();
    }

    private MetadataRecord acl(MetadataImage image) {
        List<Uuid> ids = new ArrayList<>(image.security().acls().entries().keySet());
        if (!ids.isEmpty() && random.nextInt(3) == 0) {
            return MetadataRecords.of(RemoveAccessControlEntryRecord.newBuilder()
                    .setId(MetadataRecords.id(pick(ids)))
                    .build());
        }
        return MetadataRecords.of(AclsImage.toRecord(
                Uuid.random(random),
                new AclEntry(
                        pick(List.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.CLUSTER)),
                        "name-" + random.nextInt(5),
                        random.nextBoolean() ? PatternType.LITERAL : PatternType.PREFIXED,
                        "User:" + random.nextInt(5),
                        AclEntry.WILDCARD,
                        pick(List.of(AclOperation.values())),
                        random.nextBoolean() ? AclPermission.ALLOW : AclPermission.DENY)));
    }

    private MetadataRecord credential(MetadataImage image) {
        List<ScramImage.Key> keys =
                new ArrayList<>(image.security().scram().credentials().keySet());
        if (!keys.isEmpty() && random.nextInt(3) == 0) {
            ScramImage.Key key = pick(keys);
            return MetadataRecords.of(RemoveUserScramCredentialRecord.newBuilder()
                    .setName(key.user())
                    .setMechanism(key.mechanism())
                    .build());
        }
        return MetadataRecords.of(ScramImage.toRecord(
                new ScramImage.Key("user-" + random.nextInt(5), 1 + random.nextInt(2)),
                new ScramImage.Credential(bytes(), bytes(), bytes(), 4096 + random.nextInt(100))));
    }

    private ByteString bytes() {
        byte[] bytes = new byte[8];
        random.nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }

    private MetadataRecord quota() {
        var entity = new ClientQuotasImage.Entity(
                Map.of("user", random.nextBoolean() ? Optional.empty() : Optional.of("user-" + random.nextInt(3))));
        return MetadataRecords.of(ClientQuotasImage.toRecord(
                entity, "key-" + random.nextInt(3), random.nextInt(3) == 0 ? null : random.nextDouble()));
    }

    private MetadataRecord token(MetadataImage image) {
        List<String> ids =
                new ArrayList<>(image.security().delegationTokens().tokens().keySet());
        if (!ids.isEmpty() && random.nextInt(3) == 0) {
            return MetadataRecords.of(RemoveDelegationTokenRecord.newBuilder()
                    .setTokenId(pick(ids))
                    .build());
        }
        return MetadataRecords.of(new DelegationTokensImage.Token(
                        "token-" + random.nextInt(8), "User:a", "User:b", List.of("User:c"), 1, 2, random.nextInt(100))
                .toRecord());
    }

    private <T> T pick(List<T> list) {
        return list.get(random.nextInt(list.size()));
    }

    private List<Integer> someBrokers() {
        var ids = new ArrayList<Integer>();
        for (int id = 0; id < BROKERS; id++) {
            ids.add(id);
        }
        Collections.shuffle(ids, java.util.Random.from(random));
        return List.copyOf(ids.subList(0, 1 + random.nextInt(3)));
    }

    private List<MetadataRecord> newTopic(MetadataImage image) {
        String name = "topic-" + random.nextInt(12);
        if (image.topics().topic(name) != null) {
            return List.of();
        }
        var records = new ArrayList<MetadataRecord>();
        Uuid id = Uuid.random(random);
        records.add(MetadataRecords.of(TopicRecord.newBuilder()
                .setName(name)
                .setTopicId(MetadataRecords.id(id))
                .build()));
        for (int partition = random.nextInt(4); partition >= 0; partition--) {
            List<Integer> replicas = someBrokers();
            records.add(MetadataRecords.of(new PartitionRegistration(
                            replicas,
                            replicas.stream()
                                    .map(broker -> new Uuid(60, broker))
                                    .toList(),
                            replicas,
                            List.of(),
                            List.of(),
                            List.of(),
                            List.of(),
                            replicas.getFirst(),
                            LeaderRecoveryState.RECOVERED,
                            0,
                            0,
                            image.features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_2)
                                    ? new Placed(PlacedRecord.Cause.MANUAL, partition)
                                    : Placed.AT_CREATION)
                    .toRecord(MetadataRecords.id(id), partition)));
        }
        return records;
    }

    private List<MetadataRecord> delete(MetadataImage image, TopicImage topic) {
        if (!image.features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_3) || random.nextInt(6) == 0) {
            return List.of(remove(topic));
        }
        if (image.trash().isEmpty() || random.nextBoolean()) {
            return List.of(TrashedTopic.record(topic.id(), random.nextInt(1000)));
        }
        TopicImage trashed = pick(image.trash().oldestFirst()).topic();
        String name = random.nextBoolean() ? trashed.name() : "topic-" + random.nextInt(12);
        if (image.topics().topic(name) != null) {
            return random.nextBoolean() ? changePartition(trashed) : List.of(remove(trashed));
        }
        return List.of(MetadataRecord.newBuilder()
                .setUndeleteTopic(UndeleteTopicRecord.newBuilder()
                        .setTopicId(MetadataRecords.id(trashed.id()))
                        .setName(name)
                        .setRenamed(!name.equals(trashed.name())))
                .build());
    }

    private static MetadataRecord remove(TopicImage topic) {
        return MetadataRecords.of(RemoveTopicRecord.newBuilder()
                .setTopicId(MetadataRecords.id(topic.id()))
                .build());
    }

    private List<MetadataRecord> changePartition(TopicImage topic) {
        int partition = random.nextInt(topic.partitions().size());
        var change = PartitionChangeRecord.newBuilder()
                .setTopicId(MetadataRecords.id(topic.id()))
                .setPartitionId(partition);
        if (random.nextBoolean()) {
            change.setLeader(random.nextInt(-1, BROKERS));
        }
        if (random.nextBoolean()) {
            change.setIsr(ReplicaList.newBuilder().addAllIds(someBrokers()));
        }
        if (random.nextInt(3) == 0) {
            change.setReplicas(ReplicaList.newBuilder().addAllIds(someBrokers()));
        }
        return List.of(MetadataRecords.of(change.build()));
    }

    private MetadataRecord config() {
        var record = ConfigRecord.newBuilder()
                .setResourceType(
                        random.nextBoolean() ? ConfigResource.Type.TOPIC.code() : ConfigResource.Type.BROKER.code())
                .setResourceName(random.nextBoolean() ? "topic-" + random.nextInt(12) : "")
                .setName("key-" + random.nextInt(4));
        if (random.nextInt(3) > 0) {
            record.setValue("value-" + random.nextInt(100));
        }
        return MetadataRecords.of(record.build());
    }

    private MetadataRecord changeBroker(BrokerRegistration broker) {
        if (random.nextInt(4) == 0) {
            return MetadataRecords.of(UnregisterBrokerRecord.newBuilder()
                    .setBrokerId(broker.id())
                    .setBrokerEpoch(broker.epoch())
                    .build());
        }
        return MetadataRecords.of(BrokerRegistrationChangeRecord.newBuilder()
                .setBrokerId(broker.id())
                .setBrokerEpoch(broker.epoch())
                .setFenced(random.nextBoolean())
                .build());
    }

    private MetadataRecord mode(MetadataImage image) {
        if (!image.features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_2)) {
            return MetadataRecords.of(FeatureLevelRecord.newBuilder()
                    .setName(MoldauVersion.FEATURE)
                    .setLevel(MoldauVersion.LATEST.level())
                    .build());
        }
        if (random.nextInt(4) == 0) {
            return new MetadataRecovery(
                            List.of(Uuid.random(random)),
                            1,
                            2,
                            3,
                            List.of(),
                            List.of(random.nextInt(BROKERS)),
                            random.nextBoolean())
                    .toRecord();
        }
        if (!image.features().balancesByDefault()) {
            return MetadataRecords.balanceDefault();
        }
        BrokerMode mode = switch (random.nextInt(4)) {
            case 0 -> BrokerMode.DEFAULT;
            case 1 -> BrokerMode.removed(List.of(Uuid.random(random)));
            case 2 -> BrokerMode.DEFAULT.withMaintenance(1 + random.nextInt(100), Uuid.random(random));
            default -> BrokerMode.DEFAULT.withState(BrokerMode.State.DRAINING).withSlow(random.nextBoolean());
        };
        return mode.toRecord(random.nextInt(BROKERS));
    }
}
