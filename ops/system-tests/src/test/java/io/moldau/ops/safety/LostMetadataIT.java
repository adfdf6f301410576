package io.moldau.ops.safety;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.cluster.AdminPages;
import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.NodeHandle;
import io.moldau.ops.chaos.cluster.Subject;
import io.moldau.ops.chaos.cluster.Volumes;
import io.moldau.ops.node.Ran;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A broker keeps its records while its controller is late, restored from an older copy, or has lost its disk.
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@RunsIn({Part.CI, Part.SAFETY})
class LostMetadataIT {

    private static final Duration SOON = Drill.SOON;
    private static final Instant LONG_AGO = Instant.parse("2020-01-01T00:00:00Z");

    @TempDir
    private Path folder;

    private ClusterProcesses cluster;
    private NodeHandle controller;
    private NodeHandle broker;

    @BeforeEach
    void start() throws IOException {
        cluster = ClusterProcesses.start(ClusterPlan.of(Subject.MOLDAU, folder)
                .controllers(9)
                .brokers(1)
                .with("moldau.cluster.id", "cmV2aWV3LWNsdXN0ZXItMQ")
                .with("default.replication.factor", "1")
                .with("min.insync.replicas", "1")
                .with("log.initial.task.delay.ms", "0")
                .with("log.retention.check.interval.ms", "200"));
        controller = cluster.node(9);
        broker = cluster.node(1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aLateControllerCostsNoRecord() throws Exception {
        write("forever");
        broker.stop();
        controller.stop();
        try (var files = Files.list(broker.plan().data().resolve("forever-0"))) {
            for (Path file : files.toList()) {
                Files.setLastModifiedTime(file, FileTime.from(LONG_AGO));
            }
        }
        broker.start();
        cluster.await(
                "the broker to start",
                SOON,
                () -> AdminPages.get(broker, "/metrics").statusCode() == 200);
        Await.pass(Duration.ofSeconds(2));
        controller.start();
        awaitReady();
        assertThat(read("forever")).containsExactly("k=forever");
    }

    @Test
    @RunsIn(Part.SAFETY)
    void aRestoredControllerCostsNoRecord() throws Exception {
        write("old");
        controller.stop();
        Volumes.copy(controller.plan().data(), folder.resolve("backup"));
        controller.start();
        cluster.await("an active controller", SOON, () -> cluster.view().activeController() == controller.id());
        write("young");
        Path segment = broker.plan().data().resolve("young-0/00000000000000000000.log");
        byte[] records = Files.readAllBytes(segment);
        broker.kill();
        controller.kill();
        Volumes.copy(controller.plan().data(), folder.resolve("latest"));

        restoreController("backup");
        startBroker("stale_metadata");

        assertThat(segment).hasBinaryContent(records);
        awaitRefusal("stale_metadata");
        var doctor = Ran.moldau(
                "doctor",
                "-b",
                cluster.bootstrap(),
                "--timeout",
                "2",
                "--node",
                broker.plan().adminUrl());
        assertThat(doctor.status()).isEqualTo(1);
        assertThat(doctor.output()).contains("restored from an older copy", "do not empty");

        restoreController("latest");
        awaitReady();
        assertThat(read("young")).containsExactly("k=young");

        restoreController("backup");
        awaitRefusal("stale_metadata");
        assertThat(segment).hasBinaryContent(records);
    }

    @Test
    void aNewClusterUnderTheOldIdIsRefusedUntilAPersonAcceptsIt() throws Exception {
        write("orders");
        broker.stop();
        controller.kill();
        Volumes.wipe(controller.plan().data());
        controller.start();
        cluster.await("a new cluster", SOON, () -> AdminPages.isReady(controller));
        Path data = broker.plan().data();
        byte[] records = Files.readAllBytes(data.resolve("orders-0/00000000000000000000.log"));

        startBroker("foreign_metadata");
        assertThat(data.resolve("orders-0/00000000000000000000.log")).hasBinaryContent(records);
        awaitRefusal("foreign_metadata");
        broker.stop();
        assertThat(data.resolve("orders-0/00000000000000000000.log")).hasBinaryContent(records);

        Ran.moldau("metadata", "accept", data.toString(), "--confirm").succeeded();
        broker.start();
        awaitReady();
        cluster.await("the report of the stray log", SOON, () -> AdminPages.hasHazard(broker, "stray_logs"));
        try (var files = Files.list(data)) {
            assertThat(files.filter(it -> it.getFileName().toString().matches("orders-0\\..*-stray")))
                    .singleElement()
                    .satisfies(stray -> assertThat(stray.resolve("00000000000000000000.log"))
                            .hasBinaryContent(records));
        }
    }

    private void write(String topic) throws Exception {
        cluster.view().createTopic(topic, 1, Map.of("retention.ms", "-1"));
        try (var producer = TextClients.producer(cluster.bootstrap(), Map.of())) {
            producer.send(new ProducerRecord<>(topic, 0, LONG_AGO.toEpochMilli(), "k", topic))
                    .get(60, TimeUnit.SECONDS);
        }
    }

    private List<String> read(String topic) {
        return TextClients.read(cluster.bootstrap(), new TopicPartition(topic, 0), 0);
    }

    /// Waits until it has accepted or refused its controller's metadata.
    private void startBroker(String refusal) {
        broker.start();
        cluster.await(
                "the broker to serve or refuse",
                SOON,
                () -> AdminPages.isReady(broker) || AdminPages.hasHazard(broker, refusal));
    }

    private void restoreController(String copy) throws IOException {
        controller.kill();
        Volumes.copy(folder.resolve(copy), controller.plan().data());
        controller.start();
    }

    private void awaitReady() {
        cluster.await("the broker to be ready", SOON, () -> AdminPages.isReady(broker));
    }

    private void awaitRefusal(String kind) throws Exception {
        cluster.await(kind, SOON, () -> AdminPages.hasHazard(broker, kind));
        assertThat(AdminPages.isReady(broker)).isFalse();
        assertThat(AdminPages.get(broker, "/metrics").body()).contains("moldau_hazards{kind=\"" + kind + "\"} 1");
        assertThat(String.join("\n", broker.lastWords(40))).contains("hazard kind=" + kind);
    }
}
