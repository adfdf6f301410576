package io.moldau.ops.adopt;

import com.google.protobuf.ByteString;
import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.Id;
import io.moldau.metadata.record.LeaderRecoveryState;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.ops.adopt.kraft.AccessControlEntryRecord;
import io.moldau.ops.adopt.kraft.BrokerRegistrationChangeRecord;
import io.moldau.ops.adopt.kraft.ClearElrRecord;
import io.moldau.ops.adopt.kraft.ClientQuotaRecord;
import io.moldau.ops.adopt.kraft.ConfigRecord;
import io.moldau.ops.adopt.kraft.DelegationTokenRecord;
import io.moldau.ops.adopt.kraft.FeatureLevelRecord;
import io.moldau.ops.adopt.kraft.FenceBrokerRecord;
import io.moldau.ops.adopt.kraft.PartitionChangeRecord;
import io.moldau.ops.adopt.kraft.PartitionRecord;
import io.moldau.ops.adopt.kraft.ProducerIdsRecord;
import io.moldau.ops.adopt.kraft.RegisterBrokerRecord;
import io.moldau.ops.adopt.kraft.RegisterControllerRecord;
import io.moldau.ops.adopt.kraft.RemoveAccessControlEntryRecord;
import io.moldau.ops.adopt.kraft.RemoveDelegationTokenRecord;
import io.moldau.ops.adopt.kraft.RemoveTopicRecord;
import io.moldau.ops.adopt.kraft.RemoveUserScramCredentialRecord;
import io.moldau.ops.adopt.kraft.TopicRecord;
import io.moldau.ops.adopt.kraft.UnfenceBrokerRecord;
import io.moldau.ops.adopt.kraft.UnregisterBrokerRecord;
import io.moldau.ops.adopt.kraft.UnregisterControllerRecord;
import io.moldau.ops.adopt.kraft.UserScramCredentialRecord;
import io.moldau.wire.protocol.Message;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Turns a record of Kafka's metadata log into Moldau's records of the same meaning. Pure.
final class KraftTranslation {

    private static final int LEADER_UNCHANGED = -2;
    private static final int RECOVERY_UNCHANGED = -1;
    private static final List<String> SECURITY_PROTOCOLS = List.of("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL");

    /// Directory ids below this are reserved (KIP-858).
    private static final int RESERVED_DIRECTORIES = 100;
    private static final Uuid LOST_DIRECTORY = new Uuid(0, 2);

    private KraftTranslation() {}

    /// @param before the metadata that the record applies to
    /// @throws IllegalArgumentException if the record has no translation
    static List<MetadataRecord> of(Message record, Supplier<MetadataImage> before) {
        var out = MetadataRecord.newBuilder();
        switch (record) {
            case FeatureLevelRecord it ->
                out.getFeatureLevelBuilder().setName(it.name()).setLevel(it.featureLevel());
            case RegisterBrokerRecord it -> registration(it, out);
            case BrokerRegistrationChangeRecord it -> registrationChange(it, out);
            case UnregisterBrokerRecord it ->
                out.getUnregisterBrokerBuilder().setBrokerId(it.brokerId()).setBrokerEpoch(it.brokerEpoch());
            case TopicRecord it -> out.getTopicBuilder().setName(it.name()).setTopicId(id(it.topicId()));
            case RemoveTopicRecord it -> out.getRemoveTopicBuilder().setTopicId(id(it.topicId()));
            case PartitionRecord it -> partition(it, out);
            case PartitionChangeRecord it -> partitionChange(it, out);
            case ClearElrRecord it -> {
                return clearedEligibleLeaders(it.topicName(), before.get());
            }
            case ConfigRecord it ->
                ifPresent(
                        it.value(),
                        out.getConfigBuilder()
                                .setResourceType(it.resourceType())
                                .setResourceName(it.resourceName())
                                .setName(it.name())::setValue);
            case ProducerIdsRecord it -> out.getProducerIdsBuilder().setNextProducerId(it.nextProducerId());
            case AccessControlEntryRecord it ->
                out.getAccessControlEntryBuilder()
                        .setId(id(it.id()))
                        .setResourceType(it.resourceType())
                        .setResourceName(it.resourceName())
                        .setPatternType(it.patternType())
                        .setPrincipal(it.principal())
                        .setHost(it.host())
                        .setOperation(it.operation())
                        .setPermissionType(it.permissionType());
            case RemoveAccessControlEntryRecord it ->
                out.getRemoveAccessControlEntryBuilder().setId(id(it.id()));
            case UserScramCredentialRecord it ->
                out.getUserScramCredentialBuilder()
                        .setName(it.name())
                        .setMechanism(it.mechanism())
                        .setSalt(ByteString.copyFrom(it.salt()))
                        .setStoredKey(ByteString.copyFrom(it.storedKey()))
                        .setServerKey(ByteString.copyFrom(it.serverKey()))
                        .setIterations(it.iterations());
            case RemoveUserScramCredentialRecord it ->
                out.getRemoveUserScramCredentialBuilder().setName(it.name()).setMechanism(it.mechanism());
            case ClientQuotaRecord it -> quota(it, out);
            case DelegationTokenRecord it ->
                out.getDelegationTokenBuilder()
                        .setTokenId(it.tokenId())
                        .setOwner(it.owner())
                        .setRequester(it.requester())
                        .addAllRenewers(it.renewers())
                        .setIssueTimestampMs(it.issueTimestamp())
                        .setMaxTimestampMs(it.maxTimestamp())
                        .setExpirationTimestampMs(it.expirationTimestamp());
            case RemoveDelegationTokenRecord it ->
                out.getRemoveDelegationTokenBuilder().setTokenId(it.tokenId());
            // No process of Kafka runs any more, and Moldau's controllers register themselves.
            case FenceBrokerRecord _,
                    UnfenceBrokerRecord _,
                    RegisterControllerRecord _,
                    UnregisterControllerRecord _ -> {
                return List.of();
            }
            default -> throw new IllegalArgumentException(record.getClass().getSimpleName() + " is out of place");
        }
        return List.of(out.build());
    }

    /// The epoch stays, because Kafka's clean shutdown markers name it. The process is known to have ended, so its
    /// successor need not wait for a session to expire.
    private static void registration(RegisterBrokerRecord record, MetadataRecord.Builder out) {
        var broker = out.getRegisterBrokerBuilder()
                .setBrokerId(record.brokerId())
                .setIncarnationId(id(record.incarnationId()))
                .setBrokerEpoch(record.brokerEpoch())
                .setFenced(true)
                .setInControlledShutdown(true)
                .addAllLogDirs(MetadataRecords.ids(record.logDirs()));
        ifPresent(record.rack(), broker::setRack);
        ifPresent(record.cordonedLogDirs(), dirs -> broker.addAllCordonedLogDirs(MetadataRecords.ids(dirs)));
        for (var endpoint : record.endPoints()) {
            broker.addEndpointsBuilder()
                    .setListener(endpoint.name())
                    .setHost(endpoint.host())
                    .setPort(endpoint.port())
                    .setSecurityProtocol(SECURITY_PROTOCOLS.get(endpoint.securityProtocol()));
        }
    }

    private static void registrationChange(BrokerRegistrationChangeRecord record, MetadataRecord.Builder out) {
        var change = out.getBrokerRegistrationChangeBuilder()
                .setBrokerId(record.brokerId())
                .setBrokerEpoch(record.brokerEpoch())
                .setReplaceLogDirs(!record.logDirs().isEmpty())
                .addAllLogDirs(MetadataRecords.ids(record.logDirs()));
        ifPresent(
                record.cordonedLogDirs(),
                dirs -> change.setReplaceCordonedLogDirs(true).addAllCordonedLogDirs(MetadataRecords.ids(dirs)));
    }

    private static void partition(PartitionRecord record, MetadataRecord.Builder out) {
        var partition = out.getPartitionBuilder()
                .setTopicId(id(record.topicId()))
                .setPartitionId(record.partitionId())
                .addAllReplicas(record.replicas())
                .addAllIsr(record.isr())
                .addAllRemovingReplicas(record.removingReplicas())
                .addAllAddingReplicas(record.addingReplicas())
                .setLeader(record.leader())
                .setLeaderRecoveryState(recovery(record.leaderRecoveryState()))
                .setLeaderEpoch(record.leaderEpoch())
                .setPartitionEpoch(record.partitionEpoch())
                .addAllDirectories(directories(record.directories(), record.replicas()));
        ifPresent(record.eligibleLeaderReplicas(), partition::addAllEligibleLeaderReplicas);
        ifPresent(record.lastKnownElr(), partition::addAllLastKnownElr);
    }

    private static void partitionChange(PartitionChangeRecord record, MetadataRecord.Builder out) {
        var change =
                out.getPartitionChangeBuilder().setTopicId(id(record.topicId())).setPartitionId(record.partitionId());
        if (record.leader() != LEADER_UNCHANGED) {
            change.setLeader(record.leader());
        }
        if (record.leaderRecoveryState() != RECOVERY_UNCHANGED) {
            change.setLeaderRecoveryState(recovery(record.leaderRecoveryState()));
        }
        ifPresent(record.isr(), ids -> change.getIsrBuilder().addAllIds(ids));
        ifPresent(record.replicas(), ids -> change.getReplicasBuilder().addAllIds(ids));
        ifPresent(
                record.removingReplicas(),
                ids -> change.getRemovingReplicasBuilder().addAllIds(ids));
        ifPresent(
                record.addingReplicas(),
                ids -> change.getAddingReplicasBuilder().addAllIds(ids));
        ifPresent(
                record.eligibleLeaderReplicas(),
                ids -> change.getEligibleLeaderReplicasBuilder().addAllIds(ids));
        ifPresent(record.lastKnownElr(), ids -> change.getLastKnownElrBuilder().addAllIds(ids));
        List<Uuid> directories = record.directories();
        List<Integer> replicas = record.replicas();
        if (directories != null || replicas != null) {
            change.getDirectoriesBuilder()
                    .addAllIds(directories(
                            directories == null ? List.of() : directories, replicas == null ? List.of() : replicas));
        }
    }

    /// @param topicName empty for all topics
    private static List<MetadataRecord> clearedEligibleLeaders(String topicName, MetadataImage image) {
        var records = new ArrayList<MetadataRecord>();
        for (TopicImage topic : image.topics().topics()) {
            if (topicName.isEmpty() || topicName.equals(topic.name())) {
                topic.partitions().forEach((number, partition) -> {
                    if (!partition.elr().isEmpty() || !partition.lastKnownElr().isEmpty()) {
                        var out = MetadataRecord.newBuilder();
                        partitionChange(
                                new PartitionChangeRecord()
                                        .setTopicId(topic.id())
                                        .setPartitionId(number)
                                        .setEligibleLeaderReplicas(List.of())
                                        .setLastKnownElr(List.of()),
                                out);
                        records.add(out.build());
                    }
                });
            }
        }
        return records;
    }

    private static void quota(ClientQuotaRecord record, MetadataRecord.Builder out) {
        var quota = out.getClientQuotaBuilder().setKey(record.key());
        if (!record.remove()) {
            quota.setValue(record.value());
        }
        for (var entity : record.entity()) {
            ifPresent(entity.entityName(), quota.addEntityBuilder().setType(entity.entityType())::setName);
        }
    }

    /// Records from before KIP-858 name no directories.
    private static List<Id> directories(List<Uuid> directories, List<Integer> replicas) {
        if (directories.isEmpty()) {
            return Collections.nCopies(replicas.size(), id(Uuid.ZERO));
        }
        return directories.stream().map(directory -> id(directory(directory))).toList();
    }

    private static Uuid directory(Uuid id) {
        if (id.equals(LOST_DIRECTORY)) {
            return PartitionRegistration.LOST;
        }
        boolean reserved = id.mostSignificantBits() == 0
                && Long.compareUnsigned(id.leastSignificantBits(), RESERVED_DIRECTORIES) < 0;
        return reserved ? Uuid.ZERO : id;
    }

    private static LeaderRecoveryState recovery(byte state) {
        return state == 0 ? LeaderRecoveryState.RECOVERED : LeaderRecoveryState.RECOVERING;
    }

    private static Id id(Uuid id) {
        return MetadataRecords.id(id);
    }

    private static <T> void ifPresent(@Nullable T value, Consumer<T> use) {
        if (value != null) {
            use.accept(value);
        }
    }
}
