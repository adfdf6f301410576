package io.moldau.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.TopicPartition;
import io.moldau.metadata.balance.BalanceSettings;
import io.moldau.metadata.controller.OperatorCalls;
import io.moldau.metadata.controller.op.ChangeBroker;
import io.moldau.metadata.message.ChangeBrokerRequest;
import io.moldau.metadata.message.OperateRequest;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.testing.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DrainMovesTest {

    private static final TopicPartition PARTITION = new TopicPartition("t", 0);
    private static final int RECORD_BYTES = 500_000;

    @TempDir
    private Path data;

    @Test
    void aSingleReplicaTakesWritesWhileItIsCopiedUnderTheThrottle() throws Exception {
        String address = "127.0.0.1:" + TestCluster.freePorts(1).getFirst();
        try (var cluster = new TestCluster(data)) {
            cluster.add(
                    1,
                    "process.roles",
                    "broker,controller",
                    "listeners",
                    "PLAINTEXT://127.0.0.1:0,CONTROLLER://" + address);
            configure(cluster, 1, address).start();
            Map<String, Object> client = Map.of("bootstrap.servers", cluster.bootstrapServers());
            try (var admin = Admin.create(client);
                    var producer = new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer())) {
                admin.createTopics(List.of(new NewTopic("t", Map.of(0, List.of(1)))))
                        .all()
                        .get();
                for (int i = 0; i < 20; i++) {
                    producer.send(new ProducerRecord<>("t", new byte[RECORD_BYTES]))
                            .get();
                }
                // The only broker measures no write rate, which would raise the throttle.
                cluster.add(2, "process.roles", "broker", "listeners", "PLAINTEXT://127.0.0.1:0");
                configure(cluster, 2, address).start();
                drain(cluster.node(1));
                Await.until("the move", () -> registration(cluster).isBalancing());

                producer.send(new ProducerRecord<>("t", new byte[1])).get();

                assertThat(registration(cluster).isr()).containsExactly(1);
                var faster = new AlterConfigOp(
                        new ConfigEntry(BalanceSettings.MAX_BYTES_PER_SECOND, "1000000000"), AlterConfigOp.OpType.SET);
                admin.incrementalAlterConfigs(Map.of(
                                new org.apache.kafka.common.config.ConfigResource(
                                        org.apache.kafka.common.config.ConfigResource.Type.BROKER, ""),
                                List.of(faster)))
                        .all()
                        .get();
                Await.until("its end", () -> registration(cluster).replicas().equals(List.of(2)));
                assertThat(producer.send(new ProducerRecord<>("t", new byte[1]))
                                .get()
                                .offset())
                        .isEqualTo(21);
            }
        }
    }

    private static TestCluster configure(TestCluster cluster, int id, String controller) {
        return cluster.set(id, "controller.quorum.voters", "1@" + controller)
                .set(id, "min.insync.replicas", "2")
                .set(id, BalanceSettings.INTERVAL_MS, "1000")
                .set(id, BalanceSettings.MAX_BYTES_PER_SECOND, "1024");
    }

    private static PartitionRegistration registration(TestCluster cluster) {
        return Objects.requireNonNull(
                cluster.node(2).metadata().image().topics().partition(PARTITION));
    }

    private static void drain(Node node) throws Exception {
        var drain = ChangeBrokerRequest.newBuilder()
                .setBrokerId(node.config().nodeId())
                .setAction(ChangeBrokerRequest.Action.DRAIN);
        var request = OperateRequest.newBuilder()
                .setCall(ChangeBroker.CALL.key())
                .setBody(drain.build().toByteString())
                .setPrincipal("User:test");
        node.view().controller().call(OperatorCalls.OPERATE, request.build()).get();
    }
}
