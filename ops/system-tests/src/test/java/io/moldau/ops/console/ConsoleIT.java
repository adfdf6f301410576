package io.moldau.ops.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.TopicPartition;
import io.moldau.metadata.image.ClusterImage;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.ops.cli.Tool;
import io.moldau.ops.clients.ClientScript;
import io.moldau.ops.clients.ClientTools;
import io.moldau.ops.json.Json;
import io.moldau.ops.metrics.Scrape;
import io.moldau.ops.node.ThreeNodes;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// What a person does in the console, done by a browser without a window: `clients/js/console_tasks.cjs` has the tasks.
/// The cluster has three nodes of which one is gone, so a partition is offline and others lack a replica; a group whose
/// only member hangs; a group of every other kind; and a producer at work. The long form leaves pictures in
/// `target/console-screenshots`.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@RunsIn({Part.CI, Part.OPERATIONS})
class ConsoleIT {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Path PICTURES = Path.of("target/console-screenshots").toAbsolutePath();

    /// Id, type, state, members and lag.
    private static final List<String> GROUPS = List.of(
            "billing classic Stable 1 158",
            "connect-a classic Stable 1 0",
            "flink classic Empty 0 0",
            "modern consumer Stable 1 1",
            "wordcount streams Stable 1 2",
            "workers share Stable 1 0");

    private static final int ORDERS = 200;
    private static final long FIRST_MS = 1_700_000_000_000L;

    private static final String JSON =
            "{\"id\":12345678901234567890,\"price\":1.10,\"note\":\"<b>a, {b}: \\\"c\\\"</b>\",\"tags\":[]}";

    private final AtomicBoolean over = new AtomicBoolean();

    private @Nullable ThreeNodes nodes;
    private @Nullable KafkaConsumer<byte[], byte[]> hanging;
    private @Nullable GroupsOfEveryKind groups;
    private @Nullable Thread load;

    @BeforeAll
    void aClusterInTrouble(@TempDir Path folder) throws Exception {
        // Before anything is started.
        ClientTools.chromium();
        ThreeNodes three = ThreeNodes.start(folder, GroupsOfEveryKind.NODE_SETTINGS);
        nodes = three;
        try (var admin = Admin.create(Map.of("bootstrap.servers", three.bootstrap()))) {
            admin.createTopics(List.of(
                            new NewTopic(
                                            "orders",
                                            Map.of(0, List.of(1, 2, 3), 1, List.of(2, 3, 1), 2, List.of(2, 1, 3)))
                                    .configs(Map.of("retention.ms", "-1", "min.insync.replicas", "2")),
                            new NewTopic("payments", Map.of(0, List.of(1), 1, List.of(2), 2, List.of(3))),
                            new NewTopic("load", Map.of(0, List.of(1, 2), 1, List.of(2, 1)))))
                    .all()
                    .get();
        }
        fill(three);
        hanging = hang(three);
        groups = new GroupsOfEveryKind(three);
        three.stop(3);
        Await.until(
                "the broker that left is missed",
                PATIENCE,
                () -> !cluster(three).isUnfenced(3)
                        && partition(three, "orders", 0).isr().size() == 2,
                () -> cluster(three).brokers() + "\n" + partition(three, "orders", 0));
        for (int node : List.of(1, 2)) {
            Await.until(
                    "node " + node + " describes every group",
                    PATIENCE,
                    () -> summaries(get(node, "groups").get("groups"), "groupId", "lagRecords")
                            .equals(GROUPS),
                    () -> get(node, "groups").toString());
        }
        load = Thread.ofPlatform().name("load").start(() -> produce(three));
    }

    private static MetadataImage image(ThreeNodes nodes) {
        return nodes.node(1).node().view().image().get();
    }

    private static ClusterImage cluster(ThreeNodes nodes) {
        return image(nodes).cluster();
    }

    private static PartitionRegistration partition(ThreeNodes nodes, String topic, int partition) {
        return Objects.requireNonNull(image(nodes).topics().partition(new TopicPartition(topic, partition)));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static KafkaProducer<byte[], byte[]> producer(ThreeNodes nodes) {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", nodes.bootstrap(), "linger.ms", "5"),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }

    /// Partition 0 of `orders` has a record for each second, three of them odd; partition 1 has many.
    private static void fill(ThreeNodes nodes) {
        try (var producer = producer(nodes)) {
            for (int i = 0; i < ORDERS; i++) {
                var record = new ProducerRecord<>(
                        "orders",
                        0,
                        FIRST_MS + i * 1_000L,
                        i == 43 ? new byte[] {0, (byte) 0xff, 0x10} : bytes(i == 42 ? "customer-42" : "order-" + i),
                        bytes(
                                i == 44
                                        ? "<img src=x onerror=\"document.title='broken in'\">"
                                        : "{\"order\": " + i + ", \"amount\": \"" + i + ".50 €\"}"));
                if (i == 42) {
                    record.headers().add("trace", bytes("4bf92f35")).add("binary", new byte[] {1, 2, (byte) 0xfe});
                }
                send(producer, record);
            }
            for (int i = 0; i < 3_000; i++) {
                send(
                        producer,
                        new ProducerRecord<>("orders", 1, FIRST_MS + i, bytes("many-" + i), bytes("x".repeat(50))));
            }
            send(producer, new ProducerRecord<>("orders", 2, FIRST_MS + 1_000_000, bytes("json"), bytes(JSON)));
            send(producer, new ProducerRecord<>("payments", 0, bytes("p"), bytes("paid")));
        }
    }

    private static void send(KafkaProducer<byte[], byte[]> producer, ProducerRecord<byte[], byte[]> record) {
        var _ = producer.send(record, (metadata, failure) -> {
            if (failure != null) {
                throw new IllegalStateException("a record was not taken", failure);
            }
        });
    }

    /// A member that has partitions, says that it lives, and reads no further.
    private static KafkaConsumer<byte[], byte[]> hang(ThreeNodes nodes) {
        var settings = new HashMap<String, Object>(
                Map.of("bootstrap.servers", nodes.bootstrap(), "group.id", "billing", "client.id", "billing-worker"));
        settings.put("enable.auto.commit", "false");
        settings.put("max.poll.interval.ms", "3600000");
        var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        consumer.subscribe(List.of("orders"));
        while (consumer.assignment().isEmpty()) {
            consumer.poll(Duration.ofMillis(100));
        }
        consumer.commitSync(Map.of(
                new org.apache.kafka.common.TopicPartition("orders", 0), new OffsetAndMetadata(42),
                new org.apache.kafka.common.TopicPartition("orders", 1), new OffsetAndMetadata(3_000),
                new org.apache.kafka.common.TopicPartition("orders", 2), new OffsetAndMetadata(1)));
        return consumer;
    }

    private void produce(ThreeNodes nodes) {
        try (var producer = producer(nodes)) {
            for (long i = 0; !over.get(); i++) {
                send(producer, new ProducerRecord<>("load", bytes("l" + i), bytes("y".repeat(200))));
                Await.pass(Duration.ofMillis(5));
            }
        }
    }

    @AfterAll
    void stop() throws InterruptedException {
        over.set(true);
        if (load != null) {
            load.join();
        }
        if (hanging != null) {
            hanging.close();
        }
        if (groups != null) {
            groups.close();
        }
        if (nodes != null) {
            nodes.close();
        }
    }

    /// The partition stays with its only replica, so the metadata alone do not say that nobody serves it.
    @Test
    void metricsCountThePartitionThatIsOffline() throws Exception {
        assertThat(Scrape.of(Objects.requireNonNull(nodes).adminUrl(1))
                        .sum("kafka_controller_kafkacontroller_offlinepartitionscount"))
                .isEqualTo(1);
    }

    @Test
    void everyNodeDescribesAGroupAlike() {
        for (String id : List.of("billing", "connect-a", "flink", "modern", "wordcount", "workers")) {
            JsonNode first = get(1, "groups/" + id);
            JsonNode second = get(2, "groups/" + id);
            for (String field : List.of("state", "kind", "coordinator", "assignor", "lagRecords", "members")) {
                assertThat(second.get(field)).as("%s of %s", field, id).isEqualTo(first.get(field));
            }
            for (String field : List.of("partition", "committedOffset", "endOffset", "lagRecords", "member")) {
                assertThat(second.get("partitions").findValues(field))
                        .as("%s of %s", field, id)
                        .isEqualTo(first.get("partitions").findValues(field));
            }
        }
        for (int node : List.of(1, 2)) {
            assertThat(get(node, "groups/flink").get("lagSeconds").asString()).isEqualTo("0");
            assertThat(get(node, "groups/wordcount").at("/members/0/partitions").asInt())
                    .isEqualTo(1);
        }
    }

    @Test
    void commandsDescribeTheGroupsAsTheNodesDo() throws Exception {
        JsonNode described = new ObjectMapper()
                .readTree(run(0, "groups describe billing connect-a flink modern wordcount workers --json"));
        assertThat(summaries(described.get("groups"), "group", "lag")).isEqualTo(GROUPS);
        assertThat(run(1, "groups describe nothing connect-a"))
                .contains("group connect-a, Kafka Connect, state Stable", "group nothing");
        assertThat(run(0, "explain group connect-a")).startsWith("ok: ");
        assertThat(run(1, "doctor --node " + Objects.requireNonNull(nodes).adminUrl(1)))
                .contains("payments-2 is offline")
                .doesNotContain("connect-a", "flink");
    }

    private String run(int status, String command) {
        var out = new StringWriter();
        var error = new StringWriter();
        String[] words = (command + " -b " + Objects.requireNonNull(nodes).bootstrap()).split(" ", -1);
        int ended = Tool.run(
                InputStream.nullInputStream(), new PrintWriter(out, true), new PrintWriter(error, true), words);
        assertThat(ended).as("%s%s", out, error).isEqualTo(status);
        return out.toString() + error;
    }

    private static List<String> summaries(JsonNode groups, String id, String lag) {
        return groups.valueStream()
                .map(group -> {
                    JsonNode members = group.get("members");
                    return String.join(
                            " ",
                            group.get(id).asString(),
                            group.get("type").asString(),
                            group.get("state").asString(),
                            members.isArray() ? Integer.toString(members.size()) : members.asString("null"),
                            group.get(lag).asString("null"));
                })
                .toList();
    }

    private JsonNode get(int node, String path) {
        URI uri = URI.create(Objects.requireNonNull(nodes).adminUrl(node) + "/api/v1/" + path);
        try (InputStream body = uri.toURL().openStream()) {
            return new ObjectMapper().readTree(body);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @TestFactory
    @Timeout(value = 11, unit = TimeUnit.MINUTES)
    List<DynamicTest> tasks() throws Exception {
        Files.createDirectories(PICTURES);
        var facts = Map.of(
                "orders",
                ORDERS,
                "firstMs",
                FIRST_MS,
                "stopped",
                3,
                "offline",
                "payments-2",
                "json",
                JSON,
                "longForm",
                Boolean.getBoolean("moldau.long"));
        List<String> lines = ClientScript.node("console_tasks.cjs")
                .run(Objects.requireNonNull(nodes).adminUrl(1), PICTURES.toString(), Json.line(facts));
        return lines.stream()
                .map(line -> DynamicTest.dynamicTest(
                        line.replaceFirst("^\\w+ ", "").replaceFirst("(: | \\().*", ""),
                        () -> assertThat(line).startsWith("ok ")))
                .toList();
    }
}
