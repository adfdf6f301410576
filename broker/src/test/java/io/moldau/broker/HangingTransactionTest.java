package io.moldau.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.data.RawClient;
import io.moldau.common.hazard.Hazard;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import io.moldau.wire.message.ProduceRequestData;
import io.moldau.wire.message.ProduceRequestData.PartitionProduceData;
import io.moldau.wire.message.ProduceRequestData.TopicProduceData;
import io.moldau.wire.message.ProduceResponseData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.HeapRecords;
import io.moldau.wire.record.BatchBuilder;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@RunsIn(Part.CI)
class HangingTransactionTest {

    private static final long PRODUCER_ID = 4711;

    @TempDir
    private Path data;

    @Test
    void aTransactionThatNoCoordinatorKnowsRaisesAHazardUntilItIsAborted() throws Exception {
        try (var node = TestNode.start(
                        data, "transaction.max.timeout.ms", "1", "transaction.partition.verification.enable", "false");
                var admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()))) {
            admin.createTopics(List.of(new NewTopic("orders", 2, (short) 1)))
                    .all()
                    .get();
            openTransaction(node);

            Await.until(
                    "the hazard", Duration.ofMinutes(3), () -> node.hazards().count(Hazard.HANGING_TRANSACTION) == 1);
            assertThat(node.hazards().all().getFirst().text()).contains("wait at it: orders-1 offset 0.");

            admin.abortTransaction(new AbortTransactionSpec(new TopicPartition("orders", 1), PRODUCER_ID, (short) 0, 0))
                    .all()
                    .get();
            Await.until("the hazard's end", () -> node.hazards().all().isEmpty());
        }
    }

    private static void openTransaction(TestNode node) throws Exception {
        var batch = new BatchBuilder().producer(PRODUCER_ID, (short) 0, 0).transactional(true);
        batch.append(System.currentTimeMillis(), null, new byte[1]);
        var topic = new TopicProduceData().setName("orders");
        topic.partitionData().add(new PartitionProduceData().setIndex(1).setRecords(HeapRecords.of(batch.build())));
        var request = new ProduceRequestData()
                .setTransactionalId("forgotten")
                .setAcks((short) -1)
                .setTimeoutMs(30_000);
        request.topicData().add(topic);
        String[] address = node.bootstrapServers().split(":", 2);
        try (var client = new RawClient(new InetSocketAddress(address[0], Integer.parseInt(address[1])))) {
            ProduceResponseData response = client.call(ApiKey.PRODUCE, 9, request, ProduceResponseData.class);
            assertThat(response.responses()
                            .getFirst()
                            .partitionResponses()
                            .getFirst()
                            .errorCode())
                    .isZero();
        }
    }
}
