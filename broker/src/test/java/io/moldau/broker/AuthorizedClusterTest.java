package io.moldau.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.testing.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nodes that check access everywhere: what they ask of each other goes by their own right, what clients ask by theirs,
/// whichever node they ask. Two with one controller; with `-Dmoldau.long=true` three that elect one.
class AuthorizedClusterTest {

    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required ";

    @TempDir
    private Path data;

    private static Map<String, Object> client(String address, String user) {
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                address,
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                PLAIN + "username=\"" + user + "\" password=\"of " + user + "\";"));
    }

    private static AclBinding alice(ResourceType type, String name, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:alice", "127.0.0.0/8", operation, AclPermissionType.ALLOW));
    }

    @Test
    void nodesWorkTogetherAndClientsDoWhatTheyMay() throws Exception {
        boolean elects = Boolean.getBoolean("moldau.long");
        int size = elects ? 3 : 2;
        List<Integer> ports = TestCluster.freePorts(6);
        List<String> voters = new ArrayList<>();
        for (int id = 1; id <= (elects ? 3 : 1); id++) {
            voters.add(id + "@127.0.0.1:" + ports.get(id - 1));
        }
        try (TestCluster cluster = new TestCluster(data)) {
            for (int id = 1; id <= size; id++) {
                boolean controls = elects || id == 1;
                cluster.add(
                        id,
                        "process.roles",
                        controls ? "broker,controller" : "broker",
                        "controller.quorum.voters",
                        String.join(",", voters),
                        "listeners",
                        "BROKER://127.0.0.1:" + ports.get(id + 2)
                                + (controls ? ",CONTROLLER://127.0.0.1:" + ports.get(id - 1) : ""),
                        "listener.security.protocol.map",
                        "BROKER:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
                        "inter.broker.listener.name",
                        "BROKER",
                        "sasl.enabled.mechanisms",
                        "PLAIN",
                        "sasl.mechanism.inter.broker.protocol",
                        "PLAIN",
                        "sasl.mechanism.controller.protocol",
                        "PLAIN",
                        "listener.name.broker.plain.sasl.jaas.config",
                        PLAIN + "username=\"node\" password=\"of node\" user_node=\"of node\" user_alice=\"of alice\";",
                        "listener.name.controller.plain.sasl.jaas.config",
                        PLAIN + "username=\"node\" password=\"of node\" user_node=\"of node\" user_alice=\"of alice\";",
                        "authorizer.class.name",
                        "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "super.users",
                        "User:node",
                        "transaction.state.log.num.partitions",
                        "1");
            }
            cluster.start();
            String address = cluster.address(1, "BROKER");
            Map<String, Object> producing = client(address, "alice");
            producing.put("acks", "all");
            producing.put("transactional.id", "alice-1");
            try (Admin admin = Admin.create(client(address, "node"));
                    var producer = new KafkaProducer<>(producing, new StringSerializer(), new StringSerializer())) {
                Await.whileTrue(() -> admin.describeCluster().nodes().get().size() < size);
                admin.createTopics(Set.of(
                                new NewTopic("t", 3, (short) size).configs(Map.of("min.insync.replicas", "" + size))))
                        .all()
                        .get();
                admin.createAcls(List.of(
                                alice(ResourceType.TRANSACTIONAL_ID, "alice-1", AclOperation.WRITE),
                                alice(ResourceType.TOPIC, "t", AclOperation.DESCRIBE)))
                        .all()
                        .get();
                Await.until("all brokers have the ACLs", () -> allHaveAcls(cluster, 2));
                producer.initTransactions();
                producer.beginTransaction();
                assertThatThrownBy(() -> producer.send(new ProducerRecord<>("t", 0, "k", "v"))
                                .get())
                        .hasCauseInstanceOf(TopicAuthorizationException.class);
                producer.abortTransaction();
                admin.createAcls(List.of(alice(ResourceType.TOPIC, "t", AclOperation.WRITE)))
                        .all()
                        .get();
                Await.until("all brokers have the ACLs", () -> allHaveAcls(cluster, 3));
                producer.beginTransaction();
                for (int partition = 0; partition < 3; partition++) {
                    producer.send(new ProducerRecord<>("t", partition, "k", "v"))
                            .get();
                }
                producer.commitTransaction();
            }
            try (Admin alice = Admin.create(client(address, "alice"))) {
                assertThat(alice.listTopics().names().get()).containsExactly("t");
                assertThatThrownBy(() ->
                                alice.describeMetadataQuorum().quorumInfo().get())
                        .isInstanceOf(ExecutionException.class)
                        .hasCauseInstanceOf(ClusterAuthorizationException.class);
            }
            Map<String, Object> atControllers = client(address, "alice");
            atControllers.remove("bootstrap.servers");
            atControllers.put("bootstrap.controllers", cluster.address(1, "CONTROLLER"));
            try (Admin alice = Admin.create(atControllers)) {
                assertThatThrownBy(() ->
                                alice.describeMetadataQuorum().quorumInfo().get())
                        .hasCauseInstanceOf(ClusterAuthorizationException.class);
            }
        }
    }

    /// CreateAcls waits only for the broker that it was sent to.
    private static boolean allHaveAcls(TestCluster cluster, int count) {
        return cluster.nodes().stream()
                .allMatch(node ->
                        node.metadata().image().security().acls().entries().size() == count);
    }
}
