package io.moldau.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.metadata.image.TopicImage;
import io.moldau.testing.Await;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A topic is undeleted under another name.
class RenamedTopicTest {

    @ParameterizedTest
    @CsvSource({
        // With the same timestamps, nothing in the batches shows that they are new.
        "CreateTime, LEVEL_14, 1",
        "CreateTime, LEVEL_13, 3",
        "LogAppendTime, LEVEL_13, 3"
    })
    void newRecordsOfAProducerThatKeptRunningAreNoDuplicates(
            String timestampType, MoldauVersion level, long timestamp, @TempDir Path data) throws Exception {
        try (var cluster = TestCluster.combined(data, 1).start();
                var admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
                var producer = producer(cluster, Map.of("metadata.max.age.ms", 100))) {
            if (level != MoldauVersion.LATEST) {
                cluster.lowerLevel(level);
            }
            var topic = new NewTopic("old", 1, (short) 1).configs(Map.of("message.timestamp.type", timestampType));
            admin.createTopics(List.of(topic)).all().get();
            producer.send(record("old", 1)).get();
            producer.send(record("old", 2)).get();
            Uuid topicId = Objects.requireNonNull(
                            cluster.node(1).metadata().image().topics().topic("old"))
                    .id();
            admin.deleteTopics(List.of("old")).all().get();
            Await.until(
                    "the client creates the topic again",
                    () -> cluster.node(1).metadata().image().topics().topic("old") instanceof TopicImage it
                            && !it.id().equals(topicId));
            cluster.undelete(topicId, "new");
            Await.until(
                    "the new name",
                    () -> cluster.node(1).metadata().image().topics().topic("new") != null);

            assertThat(producer.send(record("new", timestamp)).get().offset()).isEqualTo(2);
            assertThat(producer.send(record("new", timestamp + 1)).get().offset())
                    .isEqualTo(3);
        }
    }

    @ParameterizedTest(name = "the old name is in use again: {0}")
    @ValueSource(booleans = {false, true})
    void aProducerThatHasMissedTheDeletionCanUseTheNewName(boolean reused, @TempDir Path data) throws Exception {
        try (var cluster = TestCluster.combined(data, 1).start();
                var admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
                var producer = producer(cluster, Map.of())) {
            producer.send(record("old", 1)).get();
            Uuid topicId = Objects.requireNonNull(
                            cluster.node(1).metadata().image().topics().topic("old"))
                    .id();
            admin.deleteTopics(List.of("old")).all().get();
            if (reused) {
                admin.createTopics(List.of(new NewTopic("old", 1, (short) 1)))
                        .all()
                        .get();
            }
            cluster.undelete(topicId, "new");
            Await.until(
                    "the new name",
                    () -> cluster.node(1).metadata().image().topics().topic("new") != null);

            // Not the first producer: it requests the old name itself once that is unknown, which creates the topic.
            try (var other = producer(cluster, Map.of())) {
                assertThat(other.partitionsFor("new")).hasSize(1);
            }
            assertThat(admin.listTopics().names().get().contains("old")).isEqualTo(reused);

            assertThat(producer.partitionsFor("new")).hasSize(1);

            var latest = Map.of(new TopicPartition("new", 0), OffsetSpec.latest());
            assertThat(admin.listOffsets(latest).all().get()).hasSize(1);
            assertThat(producer.send(record("new", 1)).get().offset()).isEqualTo(1);
        }
    }

    /// The Java producer recovers from a gap in its sequences with a new epoch. librdkafka fails for good.
    @Test
    void aProducerKeepsItsEpochIfItWroteToAnotherTopicOfTheNameMeanwhile(@TempDir Path data) throws Exception {
        try (var cluster = TestCluster.combined(data, 1)
                        .set(1, "auto.create.topics.enable", "false")
                        .start();
                var admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
                var producer = producer(cluster, Map.of())) {
            var topic = List.of(new NewTopic("t", 1, (short) 1));
            admin.createTopics(topic).all().get();
            producer.send(record("t", 1)).get();
            Uuid topicId = Objects.requireNonNull(
                            cluster.node(1).metadata().image().topics().topic("t"))
                    .id();
            admin.deleteTopics(List.of("t")).all().get();
            admin.createTopics(topic).all().get();
            assertThat(producer.send(record("t", 2)).get().offset()).isZero();
            admin.deleteTopics(List.of("t")).all().get();
            cluster.undelete(topicId, "t");
            Await.until(
                    "the undelete",
                    () -> cluster.node(1).metadata().image().topics().topic(topicId) != null);

            assertThat(producer.send(record("t", 3)).get().offset()).isEqualTo(1);
            var partition = new TopicPartition("t", 0);
            assertThat(admin.describeProducers(List.of(partition))
                            .partitionResult(partition)
                            .get()
                            .activeProducers())
                    .extracting(ProducerState::producerEpoch)
                    .containsExactly(0);
        }
    }

    @Test
    void recordsForTheOldNameDoNotReachTheRenamedTopic(@TempDir Path data) throws Exception {
        try (var cluster = TestCluster.combined(data, 1).start();
                var admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
                var producer = producer(cluster, Map.of())) {
            producer.send(record("old", 1)).get();
            Uuid topicId = Objects.requireNonNull(
                            cluster.node(1).metadata().image().topics().topic("old"))
                    .id();
            admin.deleteTopics(List.of("old")).all().get();
            admin.createTopics(List.of(new NewTopic("old", 1, (short) 1))).all().get();
            cluster.undelete(topicId, "new");
            Await.until(
                    "the new name",
                    () -> cluster.node(1).metadata().image().topics().topic("new") != null);

            assertThat(producer.send(record("old", 1)).get().offset())
                    .as("in the recreated topic")
                    .isZero();
            assertThat(producer.send(record("new", 1)).get().offset()).isEqualTo(1);
        }
    }

    @Test
    void aProducerWithoutIdempotenceRepeatsNoRecordOfAnotherTopic(@TempDir Path data) throws Exception {
        try (var cluster = TestCluster.combined(data, 1).start();
                var admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
                var producer = producer(cluster, Map.of("acks", "1", "linger.ms", 60_000))) {
            admin.createTopics(List.of(new NewTopic("old", 1, (short) 1))).all().get();
            var _ = producer.send(record("other", 1));
            producer.flush();
            Uuid topicId = Objects.requireNonNull(
                            cluster.node(1).metadata().image().topics().topic("old"))
                    .id();
            admin.deleteTopics(List.of("old")).all().get();
            cluster.undelete(topicId, "new");
            Await.until(
                    "the new name",
                    () -> cluster.node(1).metadata().image().topics().topic("new") != null);

            var other = producer.send(record("other", 2));
            var renamed = producer.send(record("new", 2));
            producer.flush();

            assertThat(other.get().offset()).isEqualTo(1);
            assertThat(renamed.get().offset()).isZero();
        }
    }

    /// Its requests outlast the test, so it gets past a connection only if the broker closes that.
    private static KafkaProducer<String, String> producer(TestCluster cluster, Map<String, Object> settings) {
        var all = new HashMap<>(settings);
        all.put("bootstrap.servers", cluster.bootstrapServers());
        all.put("request.timeout.ms", 3_600_000);
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    private static ProducerRecord<String, String> record(String topic, long timestamp) {
        return new ProducerRecord<>(topic, 0, timestamp, "key", "value");
    }
}
