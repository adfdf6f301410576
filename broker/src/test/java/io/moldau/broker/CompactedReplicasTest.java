package io.moldau.broker;

import static io.moldau.broker.Polling.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.TopicPartition;
import io.moldau.log.PartitionLog;
import io.moldau.log.clean.CleanerConfig;
import io.moldau.log.clean.CleaningPace;
import io.moldau.log.scrub.LogScrub;
import io.moldau.log.segment.SegmentFiles;
import io.moldau.metadata.partition.PartitionRegistration;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Corrupt records in two replicas of which only one has compacted a key and its tombstone away.
class CompactedReplicasTest {

    private static final TopicPartition PARTITION = new TopicPartition("t", 0);
    private static final int LEADER = 1;
    private static final int FOLLOWER = 2;

    @TempDir
    private Path data;

    private TestCluster cluster;
    private KafkaProducer<String, String> producer;

    @BeforeEach
    void write() throws Exception {
        cluster = TestCluster.combined(data, 3);
        for (int id : List.of(LEADER, FOLLOWER)) {
            cluster.set(id, "log.cleaner.threads", "0").set(id, "moldau.scrub.max.bytes.per.second", "0");
        }
        cluster.start();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
            var topic = new NewTopic("t", Map.of(0, List.of(LEADER, FOLLOWER)))
                    .configs(Map.of(
                            "cleanup.policy", "compact", "delete.retention.ms", "0", "min.cleanable.dirty.ratio", "0"));
            admin.createTopics(List.of(topic)).all().get();
        }
        producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.bootstrapServers()),
                new StringSerializer(),
                new StringSerializer());
        produce("first", "first-value");
        produce("deleted-key", "deleted-value");
        produce("kept", "kept-value");
        produce("deleted-key", null);
        produce("last", "last-value");
    }

    @AfterEach
    void close() {
        producer.close();
        cluster.close();
    }

    @Test
    void aReplicaThatLosesATombstoneDoesNotKeepTheValue() throws Exception {
        compact(LEADER);

        corruptLast(FOLLOWER, "deleted-key");

        awaitRepair(FOLLOWER);
        assertThat(records(FOLLOWER)).contains("kept-value").doesNotContain("deleted-value");
    }

    @Test
    void aRepairDoesNotRestoreAValueWithoutItsTombstone() throws Exception {
        compact(LEADER);

        corruptLast(LEADER, "first-value");

        awaitRepair(LEADER);
        // The key is in the value's record and in the tombstone.
        assertThat(records(LEADER)).containsSubsequence("first-value", "deleted-key", "kept-value", "deleted-key");
    }

    @Test
    void aConsumerQuotaOnlyDelaysTheRepair() throws Exception {
        for (int i = 0; i < 8; i++) {
            produce("large-" + i, "x".repeat(400_000));
        }
        compact(LEADER);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
            var everyClient = new ClientQuotaEntity(Collections.singletonMap(ClientQuotaEntity.CLIENT_ID, null));
            var rate = new ClientQuotaAlteration.Op("consumer_byte_rate", 250_000.0);
            admin.alterClientQuotas(List.of(new ClientQuotaAlteration(everyClient, List.of(rate))))
                    .all()
                    .get();
        }

        corruptLast(FOLLOWER, "deleted-key");

        awaitRepair(FOLLOWER);
        assertThat(records(FOLLOWER)).contains("large-7").doesNotContain("deleted-value");
    }

    @Test
    void twoCorruptReplicasAreNotMixedAndTakeTurnsToLead() throws Exception {
        compact(LEADER);
        int epoch = registration().leaderEpoch();

        corruptLast(FOLLOWER, "deleted-key");
        corruptLast(LEADER, "first-value");
        scrub(FOLLOWER);
        scrub(LEADER);

        await(() -> registration().leaderEpoch() >= epoch + 2
                && registration().isr().size() == 2);
        assertThat(records(LEADER)).contains("kept-value").doesNotContain("deleted-value");
        assertThat(List.of(LEADER, FOLLOWER))
                .allSatisfy(broker ->
                        assertThat(log(broker).damages()).singleElement().matches(it -> !it.hopeless()));
    }

    private void produce(String key, @Nullable String value) throws Exception {
        producer.send(new ProducerRecord<>("t", key, value)).get();
    }

    /// The first compaction sets the tombstone's horizon, and the second drops it.
    private void compact(int broker) throws Exception {
        for (int round = 0; round < 2; round++) {
            await(() -> log(broker).highWatermark() == log(LEADER).logEndOffset());
            log(LEADER).roll();
            log(FOLLOWER).roll();
            var cleaner = cluster.node(broker).logDirs().cleaner();
            assertThat(cleaner.cleanNext(new CleanerConfig(1 << 16, 0.9, 1 << 15), CleaningPace.UNBOUNDED))
                    .isTrue();
            produce("round-" + round, "filler");
        }
        assertThat(records(broker)).doesNotContain("deleted-key");
    }

    private void corruptLast(int broker, String text) throws IOException {
        Path segment = SegmentFiles.path(log(broker).directory(), 0, SegmentFiles.LOG);
        try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(Files.readString(segment, ISO_8859_1).lastIndexOf(text));
            file.write('X');
        }
    }

    private void scrub(int broker) throws IOException {
        assertThat(new LogScrub(CleaningPace.UNBOUNDED).scrub(log(broker))).isPositive();
    }

    private void awaitRepair(int broker) throws Exception {
        scrub(broker);
        await(() -> log(broker).damages().isEmpty());
        assertThat(registration().isr()).hasSize(2);
    }

    private String records(int broker) throws IOException {
        var all = new StringBuilder();
        try (Stream<Path> files = Files.list(log(broker).directory())) {
            for (Path file :
                    files.filter(it -> it.toString().endsWith(".log")).sorted().toList()) {
                all.append(Files.readString(file, ISO_8859_1));
            }
        }
        return all.toString();
    }

    private PartitionLog log(int broker) {
        return Objects.requireNonNull(cluster.node(broker).logDirs().get(PARTITION));
    }

    private PartitionRegistration registration() {
        return Objects.requireNonNull(
                cluster.node(LEADER).metadata().image().topics().partition(PARTITION));
    }
}
