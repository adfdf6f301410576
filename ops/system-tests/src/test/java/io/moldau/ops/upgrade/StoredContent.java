package io.moldau.ops.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.safety.TextClients;
import io.moldau.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/// What a [StoredNode] holds: how one release writes it, and how another checks it.
final class StoredContent {

    private static final TopicPartition PLAIN = new TopicPartition("plain", 0);
    private static final TopicPartition COMPRESSED = new TopicPartition("plain", 1);
    private static final TopicPartition COMPACTED = new TopicPartition("compacted", 0);
    private static final TopicPartition TRANSACTIONS = new TopicPartition("transactions", 0);
    private static final Map<String, Object> TRANSACTIONAL = Map.of("transactional.id", "writer");
    private static final Map<String, Object> COMMITTED = Map.of("isolation.level", "read_committed");
    private static final Map<String, String> KEPT = Map.of("retention.ms", "-1", "max.message.bytes", "123456");
    private static final Map<TopicPartition, OffsetAndMetadata> OFFSETS =
            Map.of(PLAIN, new OffsetAndMetadata(7, "note"), COMPRESSED, new OffsetAndMetadata(11));
    private static final String CENTURY_MS =
            Long.toString(Duration.ofDays(36_500).toMillis());
    private static final int RECORDS = 20;

    private StoredContent() {}

    /// Leaves a transaction open.
    static void write(ClusterProcesses cluster) throws Exception {
        var view = cluster.view();
        view.createTopic(PLAIN.topic(), 2, KEPT);
        view.createTopic(TRANSACTIONS.topic(), 1, KEPT);
        view.createTopic("deleted", 1, Map.of());
        view.admin().deleteTopics(List.of("deleted")).all().get();
        for (var codec : Map.of(PLAIN, "none", COMPRESSED, "zstd").entrySet()) {
            try (var producer =
                    TextClients.producer(cluster.bootstrap(), Map.of("compression.type", codec.getValue()))) {
                for (int i = 0; i < RECORDS; i++) {
                    send(producer, codec.getKey(), "k" + i, "v" + i);
                }
            }
        }
        writeCompacted(cluster);
        view.admin().alterConsumerGroupOffsets("readers", OFFSETS).all().get();
        writeTransactions(cluster.bootstrap());
    }

    private static void writeCompacted(ClusterProcesses cluster) throws Exception {
        cluster.view()
                .createTopic(
                        COMPACTED.topic(),
                        1,
                        Map.of(
                                "cleanup.policy", "compact",
                                "segment.ms", "100",
                                "min.cleanable.dirty.ratio", "0",
                                "delete.retention.ms", CENTURY_MS));
        try (var producer = TextClients.producer(cluster.bootstrap(), Map.of())) {
            send(producer, COMPACTED, "changed", "old");
            send(producer, COMPACTED, "removed", "old");
            send(producer, COMPACTED, "changed", "new");
            send(producer, COMPACTED, "removed", null);
            Await.pass(Duration.ofMillis(300));
            send(producer, COMPACTED, "last", "active");
        }
        cluster.await(
                "a compaction",
                Duration.ofMinutes(1),
                () -> TextClients.read(cluster.bootstrap(), COMPACTED, 0).size() == 3);
    }

    private static void writeTransactions(String bootstrap) throws Exception {
        var producer = TextClients.producer(bootstrap, TRANSACTIONAL);
        try {
            producer.initTransactions();
            producer.beginTransaction();
            send(producer, TRANSACTIONS, "t", "aborted");
            producer.abortTransaction();
            producer.beginTransaction();
            send(producer, TRANSACTIONS, "t", "committed");
            producer.commitTransaction();
            producer.beginTransaction();
            send(producer, TRANSACTIONS, "t", "open");
        } finally {
            // An orderly close would abort the open transaction.
            producer.close(Duration.ZERO);
        }
    }

    /// Also ends the open transaction and commits another.
    static void verify(ClusterProcesses cluster) throws Exception {
        var admin = cluster.view().admin();
        String bootstrap = cluster.bootstrap();
        assertThat(admin.listTopics().names().get())
                .containsExactlyInAnyOrder(PLAIN.topic(), COMPACTED.topic(), TRANSACTIONS.topic());
        var records =
                IntStream.range(0, RECORDS).mapToObj(i -> "k" + i + "=v" + i).toList();
        assertThat(TextClients.read(bootstrap, PLAIN, 0)).isEqualTo(records);
        assertThat(TextClients.read(bootstrap, COMPRESSED, 0)).isEqualTo(records);
        assertThat(TextClients.read(bootstrap, COMPACTED, 0))
                .containsExactly("changed=new", "removed=null", "last=active");
        assertThat(admin.listConsumerGroupOffsets("readers")
                        .partitionsToOffsetAndMetadata()
                        .get())
                .isEqualTo(OFFSETS);
        var topic = new ConfigResource(ConfigResource.Type.TOPIC, PLAIN.topic());
        assertThat(admin.describeConfigs(List.of(topic)).all().get().get(topic))
                .isNotNull()
                .satisfies(config -> KEPT.forEach(
                        (key, value) -> assertThat(config.get(key).value()).isEqualTo(value)));

        try (var producer = TextClients.producer(bootstrap, TRANSACTIONAL)) {
            producer.initTransactions();
            producer.beginTransaction();
            send(producer, TRANSACTIONS, "t", "later");
            producer.commitTransaction();
        }
        assertThat(TextClients.read(bootstrap, TRANSACTIONS, 0))
                .containsExactly("t=aborted", "t=committed", "t=open", "t=later");
        cluster.await(
                "the last commit marker",
                Duration.ofSeconds(30),
                () -> TextClients.read(bootstrap, TRANSACTIONS, 0, COMMITTED).contains("t=later"));
        assertThat(TextClients.read(bootstrap, TRANSACTIONS, 0, COMMITTED)).containsExactly("t=committed", "t=later");
    }

    private static void send(
            KafkaProducer<String, String> producer, TopicPartition to, String key, @Nullable String value)
            throws Exception {
        producer.send(new ProducerRecord<>(to.topic(), to.partition(), key, value))
                .get();
    }
}
