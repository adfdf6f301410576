package io.moldau.broker;

import static io.moldau.broker.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.data.BreakableStorage;
import io.moldau.common.TopicPartition;
import io.moldau.common.hazard.Hazard;
import io.moldau.log.PartitionLog;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import io.moldau.wire.record.BatchBuilder;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The segment of a replica on broker 2 has a read error.
@RunsIn(Part.CI)
class UnreadableReplicaTest {

    private static final TopicPartition PARTITION = new TopicPartition("t", 0);
    private static final String SEGMENT = "00000000000000000000.log";

    private final BreakableStorage disk = new BreakableStorage();

    @TempDir
    private Path data;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSoleReplicaServesAgainWhenTheErrorEnds(boolean needsRecovery) throws Exception {
        try (TestCluster cluster = start(List.of(2))) {
            produce(cluster, 1);
            cluster.stop(2);
            if (needsRecovery) {
                Files.delete(data.resolve("node-2/.kafka_cleanshutdown"));
            }
            disk.failReadsAt(segment(), 0);
            cluster.start();
            await(() -> log(cluster).refusal() != null);
            await(() ->
                    cluster.hazards(2).all().stream().anyMatch(it -> it.text().contains("cannot be opened")));

            disk.endReadErrors();

            assertThat(produce(cluster, 1)).isOne();
            await(() -> cluster.hazards(2).count(Hazard.NO_COMPLETE_REPLICA) == 0);
        }
    }

    @Test
    void aSoleReplicaThatLackedTheSpaceForItsTailServesWhenThereIsSome() throws Exception {
        try (TestCluster cluster = start(List.of(2))) {
            produce(cluster, 1);
            String topicId = log(cluster).topicId().toString();
            cluster.stop(2);
            // As a power loss leaves a flushed topic: a torn batch, and an intact one after it.
            Files.writeString(data.resolve("node-2/moldau-flushed-topics"), topicId);
            Files.delete(data.resolve("node-2/.kafka_cleanshutdown"));
            ByteBuffer intact = new BatchBuilder()
                    .baseOffset(2)
                    .append(0, null, new byte[2_000_000])
                    .build();
            try (var file = FileChannel.open(segment(), StandardOpenOption.APPEND)) {
                file.write(new ByteBuffer[] {ByteBuffer.allocate(1_000), intact});
            }
            disk.leave(1_000_000);
            cluster.start();
            await(() ->
                    cluster.hazards(2).all().stream().anyMatch(it -> it.text().contains("no space to set aside")));

            disk.leave(1L << 40);

            assertThat(produce(cluster, 1)).isOne();
            await(() -> cluster.hazards(2).count(Hazard.NO_COMPLETE_REPLICA) == 0);
            await(() -> cluster.hazards(2).count(Hazard.STRAY_LOGS) == 1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLogThatLackedTheSpaceForItsCorruptLastBatchReturnsWhenThereIsSome(boolean sole) throws Exception {
        try (TestCluster cluster = start(sole ? List.of(2) : List.of(2, 3))) {
            produce(cluster, 1);
            String topicId = log(cluster).topicId().toString();
            cluster.stop(2);
            Files.writeString(data.resolve("node-2/moldau-flushed-topics"), topicId);
            Files.delete(data.resolve("node-2/.kafka_cleanshutdown"));
            byte[] value = new byte[500_000];
            Arrays.fill(value, (byte) 'v');
            ByteBuffer corrupt =
                    new BatchBuilder().baseOffset(1).append(0, null, value).build();
            try (var file = FileChannel.open(segment(), StandardOpenOption.APPEND)) {
                file.write(corrupt.putLong(1_000, -1));
            }
            disk.leave(1_000_000);
            cluster.start();
            if (sole) {
                await(() -> cluster.hazards(2).all().stream()
                        .anyMatch(it -> it.text().contains("no space to set aside")));
            } else {
                await(() -> state(cluster).directory(2).equals(PartitionRegistration.LOST));
            }

            disk.leave(1L << 40);

            assertThat(produce(cluster, 1)).isOne();
            await(() -> state(cluster).isr().size() == (sole ? 1 : 2));
            assertThat(log(cluster).refusal()).isNull();
            await(() -> log(cluster).logEndOffset() == 2);
            await(() -> cluster.hazards(2).count(Hazard.NO_COMPLETE_REPLICA) == 0);
        }
    }

    @Test
    void aLeaderThatResignedIsElectedAgainWhenTheErrorEnds() throws Exception {
        try (TestCluster cluster = start(List.of(2, 3))) {
            cluster.stop(3);
            produce(cluster, 1);
            cluster.stop(2);
            disk.failReadsAt(segment(), 0);
            cluster.start();
            await(() -> state(cluster).directory(2).equals(PartitionRegistration.LOST));

            disk.endReadErrors();

            assertThat(produce(cluster, 1)).isOne();
            await(() -> state(cluster).isr().size() == 2);
        }
    }

    @Test
    void aLogWhoseDiscardedRecordsCannotBeCopiedIsKeptWhole() throws Exception {
        try (TestCluster cluster = start(List.of(2, 3))) {
            produce(cluster, 1);
            cluster.stop(3);
            produce(cluster, 20);
            cluster.stop(2);
            byte[] records = Files.readAllBytes(segment());
            cluster.begin(3).awaitReady(Duration.ofMinutes(1));
            try (Admin admin = admin(cluster)) {
                admin.electLeaders(ElectionType.UNCLEAN, Set.of(new org.apache.kafka.common.TopicPartition("t", 0)))
                        .all()
                        .get();
            }
            produce(cluster, 1);
            disk.failReadsAt(segment(), records.length / 2);

            cluster.start();

            await(() -> state(cluster).isr().size() == 2);
            await(() -> cluster.hazards(2).count(Hazard.STRAY_LOGS) == 1);
            assertThat(log(cluster).logEndOffset()).isEqualTo(2);
            Path directory = data.resolve("node-2");
            assertThat(cluster.node(2).logDirs().strays().get(directory))
                    .singleElement()
                    .satisfies(name ->
                            assertThat(directory.resolve(name).resolve(SEGMENT)).hasBinaryContent(records));
        }
    }

    private TestCluster start(List<Integer> replicas) throws Exception {
        TestCluster cluster = TestCluster.combined(data, 1).storage(2, disk);
        replicas.forEach(cluster::addBroker);
        cluster.start();
        try (Admin admin = admin(cluster)) {
            admin.createTopics(
                            List.of(new NewTopic("t", Map.of(0, replicas)).configs(Map.of("min.insync.replicas", "1"))))
                    .all()
                    .get();
        }
        return cluster;
    }

    private static Admin admin(TestCluster cluster) {
        return Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
    }

    /// @return the last offset
    private static long produce(TestCluster cluster, int batches) throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.bootstrapServers()),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            long offset = -1;
            for (int i = 0; i < batches; i++) {
                offset = producer.send(new ProducerRecord<>("t", 0, null, new byte[100_000]))
                        .get()
                        .offset();
            }
            return offset;
        }
    }

    private Path segment() {
        return data.resolve("node-2/t-0").resolve(SEGMENT);
    }

    private static PartitionLog log(TestCluster cluster) {
        return Objects.requireNonNull(cluster.node(2).logDirs().get(PARTITION));
    }

    private static PartitionRegistration state(TestCluster cluster) {
        return Objects.requireNonNull(
                cluster.node(1).metadata().image().topics().partition(PARTITION));
    }
}
