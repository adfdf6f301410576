package io.moldau.ops.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.moldau.ops.crash.DiskFaults.Call;
import io.moldau.ops.crash.DiskFaults.Rule;
import io.moldau.ops.node.NodeProcess;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An fsync fails, the node is restarted and serves again, and only then the power fails. After a failed fsync Linux
/// keeps the pages in its cache and marks them clean, so the next process reads bytes that the disk does not have.
@RunsIn({Part.CI, Part.CRASH})
class FailedFsyncIT {

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @TempDir
    private Path folder;

    private WatchedDisk disk;
    private NodeProcess node;

    @BeforeEach
    void start() throws Exception {
        assumeTrue(WatchedDisk.isPossible(), "no gcc");
        disk = WatchedDisk.of(WatchedDisk.library(folder), folder.resolve("data"), folder.resolve("disk"));
        node = NodeProcess.start(
                disk.environment(), folder.resolve("data"), "admin.listener=", "moldau.durability=flushed");
        create(ORDERS.topic());
    }

    @AfterEach
    void stop() {
        if (node != null) {
            node.close();
        }
    }

    @Test
    void recordsThatAreAcknowledgedAfterTheRestartSurvive() throws Exception {
        produce("before");
        var producer = producer();
        try {
            failOnce(ORDERS + "/00000000000000000000.log");
            var _ = producer.send(new ProducerRecord<>(ORDERS.topic(), "not fsynced"));
            awaitExit();
        } finally {
            producer.close(Duration.ZERO);
        }
        node = node.startAgain();
        produce("after");

        losePower();

        assertThat(read()).containsExactly("before", "not fsynced", "after");
    }

    @Test
    void metadataThatIsAcknowledgedAfterTheRestartSurvives() throws Exception {
        var admin = admin();
        try {
            failOnce("current/log_inprogress_");
            var _ = admin.createTopics(List.of(new NewTopic("not-fsynced", 1, (short) 1)));
            awaitExit();
        } finally {
            admin.close(Duration.ZERO);
        }
        node = node.startAgain();
        create("after");

        losePower();

        try (var again = admin()) {
            assertThat(again.listTopics().names().get()).contains(ORDERS.topic(), "after");
        }
    }

    private void failOnce(String path) throws IOException {
        disk.faults().set(new Rule(Call.FORCE, DiskFaults.EIO, 0, 1, path));
    }

    private void awaitExit() throws IOException {
        Await.until("the node exits", SOON, () -> !node.isAlive(), node::output);
        assertThat(disk.faults().hits(0)).isOne();
        disk.faults().clear();
    }

    private void losePower() throws IOException {
        node.kill();
        PowerCut.strike(disk, new Random(1));
        node = node.startAgain();
    }

    private Admin admin() {
        return Admin.create(Map.of("bootstrap.servers", node.bootstrap()));
    }

    private void create(String topic) throws Exception {
        try (var admin = admin()) {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
        }
    }

    private KafkaProducer<String, String> producer() {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", node.bootstrap()), new StringSerializer(), new StringSerializer());
    }

    private void produce(String value) throws Exception {
        try (var producer = producer()) {
            producer.send(new ProducerRecord<>(ORDERS.topic(), value)).get();
        }
    }

    private List<String> read() {
        try (var consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", node.bootstrap()), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(ORDERS));
            consumer.seekToEnd(List.of(ORDERS));
            long end = consumer.position(ORDERS);
            consumer.seekToBeginning(List.of(ORDERS));
            var values = new ArrayList<String>();
            Await.until("the log is read", SOON, () -> {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
                return consumer.position(ORDERS) >= end;
            });
            return values;
        }
    }
}
