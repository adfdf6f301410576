package io.moldau.ops.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Errors;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.ops.client.RawClient;
import io.moldau.testing.Await;
import io.moldau.wire.message.FindCoordinatorRequestData;
import io.moldau.wire.message.FindCoordinatorResponseData;
import io.moldau.wire.message.InitProducerIdRequestData;
import io.moldau.wire.message.InitProducerIdResponseData;
import io.moldau.wire.message.ListGroupsRequestData;
import io.moldau.wire.message.ListGroupsResponseData;
import io.moldau.wire.message.OffsetCommitRequestData;
import io.moldau.wire.message.OffsetCommitResponseData;
import io.moldau.wire.protocol.ApiKey;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// A client that does nothing unusual, with a topic that the fuzzer never names.
final class QuietClient {

    private static final String NAME = "quiet";
    private static final Duration PATIENCE = Duration.ofSeconds(45);
    private static final short OFFSETS_VERSION = 7;

    private final FuzzedNode node;
    private long produced;

    QuietClient(FuzzedNode node) throws IOException {
        this.node = node;
        try (var client = FuzzedNode.connect(node.ports().plain())) {
            var keepsRecords = Map.of("retention.ms", "-1", "retention.bytes", "-1", "cleanup.policy", "delete");
            assertThat(Calls.create(client, Map.of(NAME, keepsRecords))).containsExactly(NAME);
        }
    }

    /// Settings may refuse clients, as they should. An administrator takes them back first, at the controller's
    /// listener, which limits on connections do not reach.
    void check() throws Exception {
        int controller = node.ports().controller();
        await(
                "resetting all brokers",
                controller,
                client -> Calls.replace(client, ConfigResource.brokerDefault(), Map.of("min.insync.replicas", "1")));
        await(
                "resetting the broker",
                controller,
                client -> Calls.replace(client, ConfigResource.broker(FuzzedNode.ID), Map.of()));
        for (String topic : RequestFuzzer.INTERNAL_TOPICS) {
            await("resetting " + topic, controller, client -> {
                Errors error = Calls.replace(
                        client,
                        ConfigResource.topic(topic),
                        topic.contains("share") ? Map.of("retention.ms", "-1") : Map.of("cleanup.policy", "compact"));
                return error == Errors.UNKNOWN_TOPIC_OR_PARTITION ? Errors.NONE : error;
            });
        }
        int broker = node.ports().plain();
        await("producing", broker, client -> Calls.produce(client, List.of(NAME)));
        produced++;
        await("fetching", broker, this::fetch);
        await("committing an offset", broker, this::commit);
        await("starting a transactional producer", broker, QuietClient::initTransactions);
        await(
                "listing groups",
                broker,
                client -> Errors.forCode(
                        client.call(ApiKey.LIST_GROUPS, new ListGroupsRequestData(), ListGroupsResponseData.class)
                                .errorCode()));
        try (var metrics = URI.create(
                        "http://" + FuzzedNode.HOST + ":" + node.ports().admin() + "/metrics")
                .toURL()
                .openStream()) {
            assertThat(new String(metrics.readAllBytes(), StandardCharsets.UTF_8))
                    .contains("moldau_")
                    .doesNotContainPattern("unreadable_setting\"} [1-9]");
        }
        node.check();
    }

    private Errors fetch(RawClient client) throws IOException {
        var partition = Calls.fetch(client, List.of(NAME));
        if (partition.errorCode() == 0) {
            assertThat(partition.highWatermark()).isGreaterThanOrEqualTo(produced);
            assertThat(Objects.requireNonNull(partition.records()).sizeInBytes())
                    .isPositive();
        }
        return Errors.forCode(partition.errorCode());
    }

    private Errors commit(RawClient client) throws IOException {
        findCoordinator(client, 0);
        var request = new OffsetCommitRequestData()
                .setGroupId(NAME)
                .setTopics(List.of(new OffsetCommitRequestData.OffsetCommitRequestTopic()
                        .setName(NAME)
                        .setPartitions(List.of(new OffsetCommitRequestData.OffsetCommitRequestPartition()
                                .setCommittedOffset(produced)))));
        return Errors.forCode(
                client.call(ApiKey.OFFSET_COMMIT, OFFSETS_VERSION, request, OffsetCommitResponseData.class)
                        .topics()
                        .getFirst()
                        .partitions()
                        .getFirst()
                        .errorCode());
    }

    private static Errors initTransactions(RawClient client) throws IOException {
        findCoordinator(client, 1);
        var request = new InitProducerIdRequestData().setTransactionalId(NAME).setTransactionTimeoutMs(10_000);
        return Errors.forCode(client.call(ApiKey.INIT_PRODUCER_ID, (short) 4, request, InitProducerIdResponseData.class)
                .errorCode());
    }

    /// Creates the coordinator's topic if there is none.
    private static void findCoordinator(RawClient client, int type) throws IOException {
        client.call(
                ApiKey.FIND_COORDINATOR,
                (short) 3,
                new FindCoordinatorRequestData().setKey(NAME).setKeyType((byte) type),
                FindCoordinatorResponseData.class);
    }

    private interface Step {
        Errors run(RawClient client) throws IOException;
    }

    private void await(String what, int port, Step step) throws InterruptedException {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            Object outcome;
            try (var client = FuzzedNode.connect(port)) {
                outcome = step.run(client);
            } catch (IOException e) {
                outcome = e;
            }
            node.check();
            if (outcome.equals(Errors.NONE)) {
                return;
            }
            if (System.nanoTime() - end > 0) {
                throw new AssertionError("The quiet client failed at " + what + ": " + outcome);
            }
            Await.pass(Duration.ofMillis(50));
        }
    }
}
