package io.moldau.broker.audit;

import io.moldau.common.Uuid;
import io.moldau.common.acl.AclEntry;
import io.moldau.common.acl.AclPermission;
import io.moldau.common.acl.PatternType;
import io.moldau.metadata.controller.MetadataChange;
import io.moldau.metadata.image.ClientQuotasImage;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.image.TrashedTopic;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.ClientQuotaRecord;
import io.moldau.metadata.record.ConfigRecord;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Says in words what a change of the metadata changed: each thing as it was before and after. Passwords, keys and
/// what else is a secret are never among them. Pure.
final class ChangeDescriber {

    private static final String HIDDEN = "[hidden]";

    private final BiPredicate<ConfigResource.Type, String> isSecret;

    /// Null stands for something that is not there.
    record Described(
            String of, @Nullable String before, @Nullable String after) {}

    /// @param isSecret whether the values of a setting must not be told
    ChangeDescriber(BiPredicate<ConfigResource.Type, String> isSecret) {
        this.isSecret = isSecret;
    }

    List<Described> describe(MetadataChange change) {
        Map<String, Described> described = new LinkedHashMap<>();
        for (MetadataRecord record : change.records()) {
            Described one = describe(record, change.before(), change.after());
            if (one != null) {
                described.putIfAbsent(one.of(), one);
            }
        }
        return new ArrayList<>(described.values());
    }

    private @Nullable Described describe(MetadataRecord record, MetadataImage before, MetadataImage after) {
        return switch (record.getRecordCase()) {
            case TOPIC -> topic(MetadataRecords.uuid(record.getTopic().getTopicId()), before, after);
            case PARTITION -> topic(MetadataRecords.uuid(record.getPartition().getTopicId()), before, after);
            case REMOVE_TOPIC ->
                topic(MetadataRecords.uuid(record.getRemoveTopic().getTopicId()), before, after);
            case TRASH_TOPIC ->
                topic(MetadataRecords.uuid(record.getTrashTopic().getTopicId()), before, after);
            case UNDELETE_TOPIC ->
                topic(MetadataRecords.uuid(record.getUndeleteTopic().getTopicId()), before, after);
            case PARTITION_CHANGE ->
                partition(
                        MetadataRecords.uuid(record.getPartitionChange().getTopicId()),
                        record.getPartitionChange().getPartitionId(),
                        before,
                        after);
            case CONFIG -> config(record.getConfig(), before);
            case FEATURE_LEVEL -> {
                String name = record.getFeatureLevel().getName();
                yield new Described(
                        "feature " + name,
                        String.valueOf(before.features().level(name)),
                        String.valueOf(after.features().level(name)));
            }
            case ACCESS_CONTROL_ENTRY ->
                acl(MetadataRecords.uuid(record.getAccessControlEntry().getId()), before, after);
            case REMOVE_ACCESS_CONTROL_ENTRY ->
                acl(MetadataRecords.uuid(record.getRemoveAccessControlEntry().getId()), before, after);
            case USER_SCRAM_CREDENTIAL ->
                new Described("password of " + record.getUserScramCredential().getName(), null, HIDDEN);
            case REMOVE_USER_SCRAM_CREDENTIAL ->
                new Described(
                        "password of " + record.getRemoveUserScramCredential().getName(), HIDDEN, null);
            case CLIENT_QUOTA -> quota(record.getClientQuota(), before);
            case DELEGATION_TOKEN ->
                new Described(
                        "delegation token " + record.getDelegationToken().getTokenId(),
                        null,
                        "of " + record.getDelegationToken().getOwner());
            case REMOVE_DELEGATION_TOKEN ->
                new Described(
                        "delegation token " + record.getRemoveDelegationToken().getTokenId(), "valid", null);
            case BROKER_MODE -> {
                int id = record.getBrokerMode().getBrokerId();
                yield new Described(
                        "mode of node " + id,
                        before.cluster().mode(id).describe(),
                        after.cluster().mode(id).describe());
            }
            case BACKUP ->
                new Described(
                        "backup",
                        null,
                        record.getBackup().getFull() > before.backups().backup().getFull()
                                ? "requested in full"
                                : "requested");
            case RESTORE ->
                new Described(
                        "restore",
                        before.backups().restore().getPhase().name(),
                        (record.getRestore().getPhase() + " "
                                        + record.getRestore().getCut())
                                .strip());
            case RECOVERY -> new Described("recovery of the quorum", recovery(before), recovery(after));
            case UNREGISTER_BROKER ->
                new Described("broker " + record.getUnregisterBroker().getBrokerId(), "registered", null);
            case UNREGISTER_CONTROLLER ->
                new Described("controller " + record.getUnregisterController().getControllerId(), "registered", null);
            default -> null;
        };
    }

    private static @Nullable Described topic(Uuid id, MetadataImage before, MetadataImage after) {
        TopicImage old = before.topics().topic(id);
        TopicImage now = after.topics().topic(id);
        TopicImage any = now == null ? old : now;
        TrashedTopic left = before.trash().topic(id);
        if (left != null) {
            String of = now == null ? "topic " + left.name() + " (" + id + ")" : "topic " + now.name();
            String next = after.trash().contains(id) ? "in the trash, with its time restarted" : partitions(now);
            return new Described(of, "in the trash as " + left.name(), next);
        }
        String next = after.trash().contains(id) ? "in the trash" : partitions(now);
        return any == null ? null : new Described("topic " + any.name(), partitions(old), next);
    }

    private static @Nullable String partitions(@Nullable TopicImage topic) {
        return topic == null ? null : topic.partitions().size() + " partitions";
    }

    private static @Nullable Described partition(Uuid topicId, int number, MetadataImage before, MetadataImage after) {
        TopicImage topic = before.topics().topic(topicId);
        return topic == null
                ? null
                : new Described(
                        "partition " + topic.name() + "-" + number,
                        replicas(before.topics().partition(topicId, number)),
                        replicas(after.topics().partition(topicId, number)));
    }

    private static @Nullable String replicas(@Nullable PartitionRegistration partition) {
        return partition == null
                ? null
                : "leader " + partition.leader() + ", replicas " + partition.replicas() + ", in sync "
                        + partition.isr();
    }

    private Described config(ConfigRecord record, MetadataImage before) {
        ConfigResource.Type type = ConfigResource.Type.forCode(record.getResourceType());
        String old = before.configs()
                .overrides(new ConfigResource(type, record.getResourceName()))
                .get(record.getName());
        boolean secret = isSecret.test(type, record.getName());
        String whose = record.getResourceName().isEmpty() ? "all" : record.getResourceName();
        return new Described(
                "setting " + record.getName() + " of " + type.name().toLowerCase(Locale.ROOT) + " " + whose,
                old != null && secret ? HIDDEN : old,
                !record.hasValue() ? null : secret ? HIDDEN : record.getValue());
    }

    private static Described acl(Uuid id, MetadataImage before, MetadataImage after) {
        return new Described(
                "ACL " + id,
                words(before.security().acls().entries().get(id)),
                words(after.security().acls().entries().get(id)));
    }

    private static @Nullable String words(@Nullable AclEntry acl) {
        return acl == null
                ? null
                : acl.principal() + (acl.permission() == AclPermission.ALLOW ? " may " : " must not ") + acl.operation()
                        + " " + acl.resourceType() + " " + acl.resourceName()
                        + (acl.patternType() == PatternType.PREFIXED ? "..." : "") + " from " + acl.host();
    }

    private static Described quota(ClientQuotaRecord record, MetadataImage before) {
        String entity = record.getEntityList().stream()
                .map(part -> part.getType() + " " + (part.hasName() ? part.getName() : "(default)"))
                .collect(Collectors.joining(", "));
        Map<String, Optional<String>> names = new HashMap<>();
        record.getEntityList()
                .forEach(part ->
                        names.put(part.getType(), part.hasName() ? Optional.of(part.getName()) : Optional.empty()));
        Double old = before.quotas().of(new ClientQuotasImage.Entity(names)).get(record.getKey());
        return new Described(
                "quota " + record.getKey() + " of " + entity,
                old == null ? null : old.toString(),
                record.hasValue() ? String.valueOf(record.getValue()) : null);
    }

    private static String recovery(MetadataImage image) {
        return image.isRecoveryUnfinished()
                ? "unfinished, without brokers " + image.history().recovery().withoutBrokers()
                : "finished";
    }
}
