package io.moldau.ops.trash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.ops.node.Ran;
import io.moldau.ops.node.ThreeNodes;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicDeletionDisabledException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes, Kafka's clients and the commands.
@RunsIn({Part.VERIFY, Part.BACKUP})
class UndeleteIT {
    @TempDir
    private static Path folder;

    private static ThreeNodes cluster;
    private static Admin admin;

    @BeforeAll
    static void start() throws Exception {
        cluster = ThreeNodes.start(
                folder,
                Map.of(
                        "offsets.topic.num.partitions", "1",
                        "transaction.state.log.num.partitions", "1",
                        "share.coordinator.state.topic.num.partitions", "1",
                        "auto.create.topics.enable", "false"));
        admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()));
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    @Test
    void theFirstOfTwoTopicsOfOneNameComesBackWithTheSameFiles() throws Exception {
        Uuid first = create("orders", Map.of("retention.ms", "123456789"));
        write("orders", "a", "b", "c");
        commit("readers", "orders", 2);
        admin.alterShareGroupOffsets("workers", Map.of(partition("orders"), 1L))
                .all()
                .get();
        List<Object> files = segments("orders-0");
        assertThat(files).hasSize(3);

        // It misses both deletions and the undelete.
        cluster.stop(3);
        delete("orders");
        assertThat(offsets("readers")).isEmpty();
        Uuid second = create("orders", Map.of(), 2);
        assertThat(offsets("readers")).isEmpty();
        assertThat(setting("orders", "retention.ms")).isNotEqualTo("123456789");
        write("orders", "new");
        assertThat(read("orders", 1)).containsExactly("new");
        commit("readers", "orders", 1);
        assertThat(topics("undelete", first.toString()).toString()).contains("--as");
        delete("orders");
        assertThat(topics("undelete", "orders").toString()).contains("2 topics in the trash");

        assertThat(topics("undelete", first.toString(), "--as", "old")
                        .succeeded()
                        .toString())
                .contains("Restart clients");
        topics("undelete", second.toString()).succeeded();
        cluster.startAgain(3);

        awaitInSync("old", 3);
        assertThat(read("old", 3)).containsExactly("a", "b", "c");
        assertThat(read("orders", 1)).containsExactly("new");
        assertThat(segments("old-0")).containsExactlyInAnyOrderElementsOf(files);
        assertThat(setting("old", "retention.ms")).isEqualTo("123456789");
        assertThat(admin.describeTopics(List.of("old")).allTopicNames().get().values())
                .singleElement()
                .satisfies(topic -> assertThat(topic.topicId()).isEqualTo(first));
        assertThat(offsets("readers")).isEqualTo(Map.of("old-0", 2L, "orders-0", 1L));
        Await.until(
                "the share group's start offset",
                () -> admin
                        .listShareGroupOffsets(Map.of("workers", new ListShareGroupOffsetsSpec()))
                        .partitionsToOffsetInfo("workers")
                        .get()
                        .entrySet()
                        .stream()
                        .anyMatch(it -> it.getKey().equals(partition("old"))
                                && it.getValue().startOffset() == 1));
    }

    @Test
    void transactionsThatEndMeanwhileEndInTheTopicToo() throws Exception {
        create("held", Map.of());
        create("other", Map.of());
        try (var committing = producer(Map.of("transactional.id", "committing"));
                var aborting = producer(Map.of("transactional.id", "aborting"))) {
            for (var producer : List.of(aborting, committing)) {
                producer.initTransactions();
                producer.beginTransaction();
                String value = producer == aborting ? "aborted" : "committed";
                producer.send(new ProducerRecord<>("held", value)).get();
                producer.send(new ProducerRecord<>("other", value)).get();
            }
            commit("copiers", "held", 0);
            committing.sendOffsetsToTransaction(Map.of(partition("held"), new OffsetAndMetadata(7)), group("copiers"));
            delete("held");
            aborting.abortTransaction();
            committing.commitTransaction();
            aborting.beginTransaction();
            aborting.send(new ProducerRecord<>("other", "goes on")).get();
            aborting.commitTransaction();
            assertThat(read("other", 2)).containsExactly("committed", "goes on");
            assertThat(offsets("copiers")).isEmpty();

            topics("undelete", "held").succeeded();
            awaitInSync("held", 3);
            aborting.beginTransaction();
            aborting.send(new ProducerRecord<>("held", "after")).get();
            aborting.commitTransaction();
        }
        assertThat(read("held", 2)).containsExactly("committed", "after");
        assertThat(offsets("copiers")).isEqualTo(Map.of("held-0", 7L));
        // Kafka's client fails this call on a connection to a node that another test has restarted.
        try (var fresh = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            assertThat(fresh.listTransactions().all().get()).hasSize(2);
        }
    }

    @Test
    void aProtectedTopicStaysAndAPurgedOneIsGoneForGood() throws Exception {
        Uuid id = create("guarded", Map.of("moldau.delete.protection", "true"));
        write("guarded", "a");
        assertThatThrownBy(() -> delete("guarded")).hasCauseInstanceOf(TopicDeletionDisabledException.class);
        set(new ConfigResource(ConfigResource.Type.TOPIC, "guarded"), "moldau.delete.protection", "false");
        delete("guarded");
        Await.until(
                "the logs in the trash", () -> segments("trash~" + id + "-0").size() == 3);
        assertThat(topics("trash").succeeded()).contains("guarded", id.toString());

        assertThat(topics("purge", "guarded").succeeded()).contains("Purged: guarded.");
        Await.until("no logs in the trash", () -> segments("trash~" + id + "-0").isEmpty());
        assertThat(topics("undelete", "guarded").toString()).contains("No topic 'guarded' is in the trash");
    }

    @Test
    void aShorterTimeAppliesToWhatIsInTheTrash() throws Exception {
        var defaults = new ConfigResource(ConfigResource.Type.BROKER, "");
        Uuid id = create("brief", Map.of());
        write("brief", "a");
        delete("brief");
        Await.until(
                "the logs in the trash", () -> segments("trash~" + id + "-0").size() == 3);
        set(defaults, "moldau.topic.trash.ms", "1");
        try {
            Await.until("the purge", () -> segments("trash~" + id + "-0").isEmpty());
        } finally {
            set(defaults, "moldau.topic.trash.ms", "3600000");
        }
    }

    @SuppressWarnings("removal") // the group has no members
    private static ConsumerGroupMetadata group(String id) {
        return new ConsumerGroupMetadata(id);
    }

    private static TopicPartition partition(String topic) {
        return new TopicPartition(topic, 0);
    }

    private static Ran topics(String... words) throws Exception {
        var command = new ArrayList<>(List.of("topics"));
        command.addAll(List.of(words));
        command.addAll(List.of("-b", cluster.bootstrap()));
        return Ran.command(command.toArray(String[]::new));
    }

    private static Uuid create(String topic, Map<String, String> settings) throws Exception {
        return create(topic, settings, 3);
    }

    private static Uuid create(String topic, Map<String, String> settings, int replicas) throws Exception {
        Uuid id = admin.createTopics(List.of(new NewTopic(topic, 1, (short) replicas).configs(settings)))
                .topicId(topic)
                .get();
        awaitInSync(topic, replicas);
        return id;
    }

    private static void delete(String topic) throws Exception {
        admin.deleteTopics(List.of(topic)).all().get();
        Await.until(
                "the deletion on all nodes",
                () -> cluster.ids().stream()
                        .allMatch(id -> cluster.node(id)
                                        .node()
                                        .view()
                                        .image()
                                        .get()
                                        .topics()
                                        .topic(topic)
                                == null));
    }

    private static void awaitInSync(String topic, int replicas) {
        Await.until(
                replicas + " replicas of " + topic + " in sync",
                () -> cluster.ids().stream()
                        .map(id -> cluster.node(id)
                                .node()
                                .view()
                                .image()
                                .get()
                                .topics()
                                .topic(topic))
                        .allMatch(it -> it != null
                                && it.partitions().values().stream()
                                        .allMatch(partition -> partition.isr().size() == replicas)));
    }

    private static void set(ConfigResource resource, String key, String value) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
    }

    private static String setting(String topic, String key) throws Exception {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return Objects.requireNonNull(
                        admin.describeConfigs(List.of(resource)).all().get().get(resource))
                .get(key)
                .value();
    }

    private static void commit(String group, String topic, long offset) throws Exception {
        admin.alterConsumerGroupOffsets(group, Map.of(partition(topic), new OffsetAndMetadata(offset)))
                .all()
                .get();
    }

    private static Map<String, Long> offsets(String group) throws Exception {
        var offsets = new HashMap<String, Long>();
        admin.listConsumerGroupOffsets(group, new ListConsumerGroupOffsetsOptions())
                .partitionsToOffsetAndMetadata()
                .get()
                .forEach((partition, offset) -> offsets.put(partition.toString(), offset.offset()));
        return offsets;
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> settings) {
        var all = new HashMap<>(settings);
        all.put("bootstrap.servers", cluster.bootstrap());
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    private static void write(String topic, String... values) throws Exception {
        try (var producer = producer(Map.of())) {
            for (String value : values) {
                producer.send(new ProducerRecord<>(topic, value)).get();
            }
        }
    }

    private static List<String> read(String topic, int count) {
        try (var consumer = new KafkaConsumer<>(
                Map.<String, Object>of(
                        "bootstrap.servers",
                        cluster.bootstrap(),
                        "isolation.level",
                        "read_committed",
                        "auto.offset.reset",
                        "earliest",
                        "fetch.max.wait.ms",
                        20),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(List.of(partition(topic)));
            List<String> values = new ArrayList<>();
            Await.until(count + " records of " + topic, () -> {
                consumer.poll(Duration.ofMillis(20)).forEach(record -> values.add(record.value()));
                return values.size() >= count;
            });
            return values;
        }
    }

    /// The identities of the first segment files in folders of this name: a copy would have another.
    private static List<Object> segments(String name) throws IOException {
        List<Object> keys = new ArrayList<>();
        try (Stream<Path> paths = Files.walk(folder)) {
            for (Path file : paths.filter(it -> it.endsWith(Path.of(name, "00000000000000000000.log")))
                    .toList()) {
                keys.add(Files.readAttributes(file, BasicFileAttributes.class).fileKey());
            }
        } catch (UncheckedIOException | NoSuchFileException renamedMeanwhile) {
            return segments(name);
        }
        return keys;
    }
}
