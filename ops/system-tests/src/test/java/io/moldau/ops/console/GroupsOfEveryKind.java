package io.moldau.ops.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.NodeView;
import io.moldau.ops.client.RawClient;
import io.moldau.ops.node.ThreeNodes;
import io.moldau.testing.Await;
import io.moldau.wire.message.JoinGroupRequestData;
import io.moldau.wire.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import io.moldau.wire.message.JoinGroupResponseData;
import io.moldau.wire.message.StreamsGroupHeartbeatRequestData;
import io.moldau.wire.message.StreamsGroupHeartbeatRequestData.Subtopology;
import io.moldau.wire.message.StreamsGroupHeartbeatRequestData.Topology;
import io.moldau.wire.message.StreamsGroupHeartbeatResponseData;
import io.moldau.wire.message.SyncGroupRequestData;
import io.moldau.wire.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import io.moldau.wire.message.SyncGroupResponseData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.Message;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// A group of each kind on the topic `ledger`, whose members stay for as long as a test may take.
///
/// The topic has a committed record at 0 and at 2, an aborted one at 4, and a marker after each.
final class GroupsOfEveryKind implements AutoCloseable {

    private static final int LONG_MS = 1_800_000;

    static final Map<String, String> NODE_SETTINGS = Map.of(
            "group.initial.rebalance.delay.ms", "0",
            "group.streams.initial.rebalance.delay.ms", "0",
            "offsets.topic.num.partitions", "3",
            "transaction.state.log.num.partitions", "1",
            "share.coordinator.state.topic.num.partitions", "1",
            "group.streams.session.timeout.ms", Integer.toString(LONG_MS),
            "group.streams.max.session.timeout.ms", Integer.toString(LONG_MS));

    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final TopicPartition LEDGER = new TopicPartition("ledger", 0);

    private final ThreeNodes nodes;
    private final KafkaConsumer<String, String> modern;
    private final KafkaShareConsumer<String, String> worker;

    GroupsOfEveryKind(ThreeNodes nodes) throws Exception {
        this.nodes = nodes;
        try (var admin = Admin.create(settings(Map.of()))) {
            // Node 1 has no replica, so that it has to ask the leader.
            admin.createTopics(List.of(new NewTopic("ledger", Map.of(0, List.of(2)))))
                    .all()
                    .get();
            writeTransactions();
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.GROUP, "workers"),
                            List.of(new AlterConfigOp(
                                    new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            for (var group : Map.of("flink", 3L, "modern", 1L, "wordcount", 0L).entrySet()) {
                admin.alterConsumerGroupOffsets(group.getKey(), Map.of(LEDGER, new OffsetAndMetadata(group.getValue())))
                        .all()
                        .get();
            }
        }
        modern = new KafkaConsumer<>(
                settings(Map.of("group.id", "modern", "group.protocol", "consumer", "enable.auto.commit", "false")),
                new StringDeserializer(),
                new StringDeserializer());
        worker = new KafkaShareConsumer<>(
                settings(Map.of("group.id", "workers")), new StringDeserializer(), new StringDeserializer());
        modern.subscribe(List.of("ledger"));
        worker.subscribe(List.of("ledger"));
        joinAsConnectWorker();
        joinAsStreamsApplication();
        var received = new AtomicInteger();
        Await.until(
                "the share consumer has read all",
                PATIENCE,
                () -> received.addAndGet(worker.poll(POLL).count()) >= 3);
        assertThat(worker.commitSync().values()).allMatch(Optional::isEmpty);
        Await.until(
                "the consumer has its partition",
                PATIENCE,
                () -> !modern.poll(POLL).isEmpty());
    }

    private Map<String, Object> settings(Map<String, String> more) {
        var settings = new HashMap<String, Object>(more);
        settings.put("bootstrap.servers", nodes.bootstrap());
        settings.put("max.poll.interval.ms", LONG_MS);
        return settings;
    }

    private void writeTransactions() throws Exception {
        try (var producer = new KafkaProducer<>(
                settings(Map.of("transactional.id", "ledger")), new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            for (String value : List.of("first", "second", "aborted")) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("ledger", value)).get();
                if (value.equals("aborted")) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
        }
    }

    private RawClient coordinatorOf(String group) throws IOException {
        NodeView view = nodes.node(1).node().view();
        int partition = Objects.requireNonNull(view.broker()).groups().partitionFor(group);
        int leader = Objects.requireNonNull(view.image()
                        .get()
                        .topics()
                        .partition(new io.moldau.common.TopicPartition("__consumer_offsets", partition)))
                .leader();
        return new RawClient(nodes.node(leader).node().listeners().stream()
                .filter(listener -> listener.listenerName().equals("PLAINTEXT"))
                .findFirst()
                .orElseThrow()
                .port());
    }

    private void joinAsConnectWorker() throws IOException {
        var join = new JoinGroupRequestData()
                .setGroupId("connect-a")
                .setProtocolType("connect")
                .setSessionTimeoutMs(LONG_MS)
                .setRebalanceTimeoutMs(LONG_MS)
                .setProtocols(List.of(new JoinGroupRequestProtocol().setName("sessioned")));
        try (var client = coordinatorOf("connect-a")) {
            List<JoinGroupResponseData> responses = new ArrayList<>();
            Await.until("the worker has joined", PATIENCE, () -> {
                responses.add(call(client, ApiKey.JOIN_GROUP, 3, join, JoinGroupResponseData.class));
                return responses.getLast().errorCode() == 0;
            });
            var sync = new SyncGroupRequestData()
                    .setGroupId("connect-a")
                    .setMemberId(responses.getLast().memberId())
                    .setGenerationId(responses.getLast().generationId())
                    .setAssignments(List.of(new SyncGroupRequestAssignment()
                            .setMemberId(responses.getLast().memberId())
                            .setAssignment(new byte[] {0, 2, 0, 0, 0, 9, 1})));
            assertThat(call(client, ApiKey.SYNC_GROUP, 2, sync, SyncGroupResponseData.class)
                            .errorCode())
                    .isZero();
        }
    }

    private void joinAsStreamsApplication() throws IOException {
        var heartbeat = new StreamsGroupHeartbeatRequestData()
                .setGroupId("wordcount")
                .setMemberId("wordcount-1")
                .setProcessId("process-1")
                .setRebalanceTimeoutMs(LONG_MS)
                .setActiveTasks(List.of())
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of())
                .setTopology(new Topology()
                        .setSubtopologies(
                                List.of(new Subtopology().setSubtopologyId("0").setSourceTopics(List.of("ledger")))));
        try (var client = coordinatorOf("wordcount")) {
            Await.until("the application has its task", PATIENCE, () -> {
                var response = call(
                        client, ApiKey.STREAMS_GROUP_HEARTBEAT, 0, heartbeat, StreamsGroupHeartbeatResponseData.class);
                assertThat(response.errorCode()).as(response.errorMessage()).isZero();
                heartbeat.setMemberEpoch(response.memberEpoch()).setTopology(null);
                return response.activeTasks() != null && !response.activeTasks().isEmpty();
            });
        }
    }

    private static <R extends Message> R call(
            RawClient client, ApiKey api, int version, Message request, Class<R> type) {
        try {
            return client.call(api, (short) version, request, type);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        modern.close();
        worker.close();
    }
}
