package io.moldau.ops.parity.clients;

import io.moldau.ops.parity.Cluster;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.ShareMemberDescription;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/// The operations of the list that Apache Kafka's admin client carries out. Leaders, coordinators and producer ids go
/// by chance, and are left out of the answers.
final class AdminOperations {

    private final Admin admin;
    private final Map<String, Operation> operations = new HashMap<>();

    private AdminOperations(Admin admin) {
        this.admin = admin;
    }

    static Map<String, Operation> of(Admin admin) {
        var all = new AdminOperations(admin);
        all.cluster();
        all.topics();
        all.configs();
        all.security();
        all.groups();
        all.shareGroups();
        all.transactions();
        return all.operations;
    }

    private void cluster() {
        operations.put(
                "cluster",
                _ -> admin.describeCluster().nodes().get().stream()
                        .map(node -> List.of(node.id(), node.hasRack(), node.isFenced())));
        operations.put(
                "finalizedFeatures",
                _ -> admin.describeFeatures().featureMetadata().get().finalizedFeatures().entrySet().stream());
        operations.put("validateFeature", it -> {
            var update = Map.of(
                    it.word(), new FeatureUpdate((short) it.count(), FeatureUpdate.UpgradeType.valueOf(it.word())));
            return admin.updateFeatures(update, new UpdateFeaturesOptions().validateOnly(true))
                    .all();
        });
    }

    private void topics() {
        operations.put("createTopic", it -> {
            var topic = new NewTopic(it.word(), it.count(), (short) it.count()).configs(Map.of(it.word(), it.word()));
            return admin.createTopics(List.of(topic)).numPartitions(topic.name());
        });
        operations.put(
                "listTopics",
                it -> mentioning(it.word(), admin.listTopics().listings().get()));
        operations.put(
                "describeTopic",
                it -> only(admin.describeTopics(List.of(it.word())).allTopicNames()).partitions().stream()
                        .map(part -> List.of(
                                part.partition(),
                                part.replicas().size(),
                                part.isr().size(),
                                part.elr())));
        operations.put(
                "addPartitions",
                it -> admin.createPartitions(Map.of(it.word(), NewPartitions.increaseTo(it.count())))
                        .all());
        operations.put(
                "deleteTopic", it -> admin.deleteTopics(List.of(it.word())).all());
        operations.put(
                "offset",
                it -> admin.listOffsets(Map.of(it.partition(), offsetSpec(it.count())))
                        .all());
        operations.put(
                "deleteRecords",
                it -> admin.deleteRecords(Map.of(it.partition(), RecordsToDelete.beforeOffset(it.number())))
                        .all());
    }

    private static OffsetSpec offsetSpec(int time) {
        return switch (time) {
            case -1 -> OffsetSpec.latest();
            case -2 -> OffsetSpec.earliest();
            case -3 -> OffsetSpec.maxTimestamp();
            default -> OffsetSpec.forTimestamp(time);
        };
    }

    private void configs() {
        operations.put("describeConfig", it -> describe(ConfigResource.Type.TOPIC, it));
        operations.put("setConfig", it -> set(ConfigResource.Type.TOPIC, it));
        operations.put("describeGroupConfig", it -> describe(ConfigResource.Type.GROUP, it));
        operations.put("setGroupConfig", it -> set(ConfigResource.Type.GROUP, it));
        operations.put(
                "listConfigResources",
                it -> mentioning(it.word(), admin.listConfigResources().all().get()));
    }

    private Object describe(ConfigResource.Type type, Arguments it) throws Exception {
        var options = new DescribeConfigsOptions().includeSynonyms(true);
        return only(admin.describeConfigs(List.of(new ConfigResource(type, it.word())), options)
                        .all())
                .get(it.word());
    }

    private Object set(ConfigResource.Type type, Arguments it) {
        var resource = new ConfigResource(type, it.word());
        var entry = new ConfigEntry(it.word(), it.optional());
        var how = entry.value() == null ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET;
        return admin.incrementalAlterConfigs(Map.of(resource, List.of(new AlterConfigOp(entry, how))))
                .all();
    }

    private void security() {
        operations.put("createAcl", it -> admin.createAcls(List.of(acl(it))).all());
        operations.put("listAcls", it -> admin.describeAcls(acl(it).toFilter()).values());
        operations.put(
                "deleteAcls",
                it -> admin.deleteAcls(List.of(acl(it).toFilter())).all());
        operations.put("setQuota", it -> {
            var entity = new ClientQuotaEntity(Map.of(it.word(), it.word()));
            String key = it.word();
            String value = it.optional();
            var change = new ClientQuotaAlteration.Op(key, value == null ? null : Double.valueOf(value));
            return admin.alterClientQuotas(List.of(new ClientQuotaAlteration(entity, List.of(change))))
                    .all();
        });
        operations.put("listQuotas", it -> {
            var entity = ClientQuotaFilterComponent.ofEntity(it.word(), it.word());
            return admin.describeClientQuotas(ClientQuotaFilter.contains(List.of(entity)))
                    .entities();
        });
        var scram = ScramMechanism.SCRAM_SHA_256;
        operations.put("setPassword", it -> {
            var password =
                    new UserScramCredentialUpsertion(it.word(), new ScramCredentialInfo(scram, it.count()), "secret");
            return admin.alterUserScramCredentials(List.of(password)).all();
        });
        operations.put(
                "deletePassword",
                it -> admin.alterUserScramCredentials(List.of(new UserScramCredentialDeletion(it.word(), scram)))
                        .all());
        operations.put("describeUser", it -> {
            String user = it.word();
            return admin.describeUserScramCredentials(List.of(user)).description(user);
        });
    }

    private static AclBinding acl(Arguments it) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, it.word(), PatternType.LITERAL),
                new AccessControlEntry("User:" + Cluster.USER, "*", AclOperation.READ, AclPermissionType.ALLOW));
    }

    private void groups() {
        operations.put("describeGroup", it -> {
            var group = only(admin.describeConsumerGroups(List.of(it.word())).all());
            return List.of(group.type(), group.groupState(), group.partitionAssignor(), group.members());
        });
        operations.put(
                "listGroups",
                it -> mentioning(it.word(), admin.listGroups().all().get()));
        operations.put(
                "committed", it -> admin.listConsumerGroupOffsets(it.word()).all());
        operations.put(
                "setOffset",
                it -> admin.alterConsumerGroupOffsets(it.word(), JavaDriver.offset(it))
                        .all());
        operations.put(
                "deleteOffsets",
                it -> admin.deleteConsumerGroupOffsets(it.word(), Set.of(it.partition()))
                        .all());
        operations.put(
                "deleteGroup",
                it -> admin.deleteConsumerGroups(List.of(it.word())).all());
    }

    private void shareGroups() {
        operations.put("describeShareGroup", it -> {
            var group = only(admin.describeShareGroups(List.of(it.word())).all());
            return List.of(
                    group.groupState(),
                    group.members().stream()
                            .map(ShareMemberDescription::assignment)
                            .toList());
        });
        operations.put(
                "shareOffsets",
                it -> admin.listShareGroupOffsets(Map.of(it.word(), new ListShareGroupOffsetsSpec()))
                        .all());
        operations.put(
                "setShareOffset",
                it -> admin.alterShareGroupOffsets(it.word(), Map.of(it.partition(), it.number()))
                        .all());
        operations.put(
                "deleteShareOffsets",
                it -> admin.deleteShareGroupOffsets(it.word(), Set.of(it.word()))
                        .all());
        operations.put(
                "deleteShareGroup",
                it -> admin.deleteShareGroups(List.of(it.word())).all());
    }

    private void transactions() {
        operations.put("describeTransaction", it -> {
            var found = only(admin.describeTransactions(List.of(it.word())).all());
            return List.of(found.state(), found.producerEpoch(), found.transactionTimeoutMs(), found.topicPartitions());
        });
        operations.put(
                "describeProducers",
                it -> only(admin.describeProducers(List.of(it.partition())).all()).activeProducers().stream()
                        .map(state -> List.of(
                                state.producerEpoch(), state.lastSequence(), state.currentTransactionStartOffset())));
    }

    private static <K, V> V only(KafkaFuture<Map<K, V>> answer) throws Exception {
        return answer.get().values().iterator().next();
    }

    private static Stream<String> mentioning(String prefix, Collection<?> listed) {
        return listed.stream().map(Object::toString).filter(text -> text.contains(prefix));
    }
}
