package io.moldau.ops.safety;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.moldau.ops.node.NodeProcess;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What is deleted stays deleted, and what is to be kept forever stays. The node has a cleaner that looks often.
@Timeout(300)
@RunsIn({Part.CI, Part.SAFETY})
class ErasureIT {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final List<String> NEVER = List.of(
            "offsets.retention.check.interval.ms",
            "log.retention.check.interval.ms",
            "log.segment.delete.delay.ms",
            "log.flush.interval.ms",
            "replica.high.watermark.checkpoint.interval.ms",
            "replica.lag.time.max.ms",
            "connections.max.idle.ms",
            "connections.max.reauth.ms",
            "delegation.token.expiry.check.interval.ms",
            "metadata.log.max.snapshot.interval.ms",
            "leader.imbalance.check.interval.seconds",
            "moldau.read.check.interval.ms",
            "moldau.scrub.interval.ms",
            "moldau.login.timeout.ms");

    @TempDir
    private static Path folder;

    private static NodeProcess node;
    private static Admin admin;

    @BeforeAll
    static void start() {
        node = NodeProcess.start(folder, "log.cleaner.backoff.ms=50", "admin.listener=" + freeAdminListener());
        admin = Admin.create(Map.of("bootstrap.servers", node.bootstrap()));
    }

    @AfterAll
    static void stop() {
        admin.close();
        node.close();
    }

    private static TopicPartition create(String topic, Map<String, String> settings) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(settings)))
                .all()
                .get();
        return new TopicPartition(topic, 0);
    }

    private static TopicPartition compacted(String topic) throws Exception {
        return create(
                topic,
                Map.of(
                        "cleanup.policy", "compact",
                        "segment.ms", "1",
                        "min.cleanable.dirty.ratio", "0",
                        "delete.retention.ms", Long.toString(Long.MAX_VALUE)));
    }

    /// Overwrites a key until a compaction has removed its first value, and so has passed all earlier records.
    private static void compact(KafkaProducer<String, String> producer, TopicPartition partition, String key)
            throws Exception {
        producer.send(new ProducerRecord<>(partition.topic(), key, "first")).get();
        Await.until(
                "a compaction",
                PATIENCE,
                () -> {
                    producer.send(new ProducerRecord<>(partition.topic(), key, "later"))
                            .get();
                    return !TextClients.read(node.bootstrap(), partition, 0).contains(key + "=first");
                },
                node::output);
    }

    /// On a node of its own, as an overflow can end the node and would fail the other tests too.
    @Test
    void aNodeWorksWithEveryLongDurationAtItsMaximum(@TempDir Path data) throws Exception {
        var options = Stream.concat(
                NEVER.stream().map(key -> key + "=" + Long.MAX_VALUE),
                Stream.of("admin.listener=" + freeAdminListener()));
        var partition = new TopicPartition("records", 0);
        try (var patient = NodeProcess.start(data, options.toArray(String[]::new));
                var consumer = TextClients.consumer(patient.bootstrap(), Map.of("group.id", "readers"))) {
            var producer = TextClients.producer(
                    patient.bootstrap(), Map.of("transactional.id", "writer", "max.block.ms", 30_000));
            try {
                assertThatCode(() -> {
                            producer.initTransactions();
                            producer.beginTransaction();
                            producer.send(new ProducerRecord<>(partition.topic(), "k", "v"))
                                    .get();
                            producer.sendOffsetsToTransaction(
                                    Map.of(partition, new OffsetAndMetadata(1)), consumer.groupMetadata());
                            producer.commitTransaction();
                        })
                        .as(patient::output)
                        .doesNotThrowAnyException();
            } finally {
                // An orderly close would wait for a node that has ended.
                producer.close(Duration.ZERO);
            }
            assertThat(TextClients.read(patient.bootstrap(), partition, 0)).containsExactly("k=v");
            patient.stop();
            assertThat(patient.output()).doesNotContain(" ERROR ");
        }
    }

    private static String freeAdminListener() {
        return "http://127.0.0.1:" + NodeProcess.freePort();
    }

    @Test
    void theLongestDeleteRetentionKeepsATombstone() throws Exception {
        var partition = compacted("tombstones");
        try (var producer = TextClients.producer(node.bootstrap(), Map.of())) {
            producer.send(new ProducerRecord<>(partition.topic(), "gone", "value"))
                    .get();
            producer.send(new ProducerRecord<>(partition.topic(), "gone", null)).get();
            for (int i = 0; i < 3; i++) {
                compact(producer, partition, "other-" + i);
            }
        }
        assertThat(TextClients.read(node.bootstrap(), partition, 0))
                .contains("gone=null")
                .doesNotContain("gone=value");
    }

    @Test
    void aValueThatCompactionErasedIsNotServedFromTheCache() throws Exception {
        var partition = compacted("erased");
        long offset;
        try (var producer = TextClients.producer(node.bootstrap(), Map.of())) {
            producer.send(new ProducerRecord<>(partition.topic(), "other", "value"))
                    .get();
            // A read at the end makes the node cache what is appended next.
            TextClients.read(node.bootstrap(), partition, 0);
            offset = producer.send(new ProducerRecord<>(partition.topic(), "person", "address"))
                    .get()
                    .offset();
            producer.send(new ProducerRecord<>(partition.topic(), "person", null))
                    .get();
            compact(producer, partition, "new");
        }
        assertThat(TextClients.read(node.bootstrap(), partition, offset))
                .doesNotContain("person=address")
                .contains("person=null");
    }

    @Test
    void anOffsetPendingInATransactionIsDeletedWithItsTopic() throws Exception {
        var partition = create("input", Map.of());
        try (var producer = TextClients.producer(node.bootstrap(), Map.of("transactional.id", "copier"));
                var consumer = TextClients.consumer(node.bootstrap(), Map.of("group.id", "readers"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(Map.of(partition, new OffsetAndMetadata(40)), consumer.groupMetadata());
            admin.deleteTopics(List.of("input")).all().get();
            create("input", Map.of());
            producer.commitTransaction();
        }
        var stable = new ListConsumerGroupOffsetsOptions().requireStable(true);
        Await.until(
                "the end of the transaction",
                PATIENCE,
                () -> admin.describeTransactions(List.of("copier"))
                                .description("copier")
                                .get()
                                .state()
                        == TransactionState.COMPLETE_COMMIT,
                node::output);
        assertThat(admin.listConsumerGroupOffsets("readers", stable)
                        .partitionsToOffsetAndMetadata()
                        .get())
                .isEmpty();
    }
}
