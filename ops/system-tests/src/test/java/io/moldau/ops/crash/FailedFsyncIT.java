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
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An fsync fails, the node is restarted and serves again, and only then the power fails. After a failed fsync Linux
/// keeps the pages in its cache and marks them clean, so the next process reads bytes that the disk does not have.
@RunsIn({Part.CI, Part.CRASH})
@SuppressWarnings("NullAway.Init") // Each test starts the node.
class FailedFsyncIT {

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @TempDir
    private Path folder;

    private WatchedDisk disk;
    private NodeProcess node;

    @BeforeEach
    void watchDisk() throws Exception {
        assumeTrue(WatchedDisk.isPossible(), "no gcc");
        disk = WatchedDisk.of(WatchedDisk.library(folder), folder.resolve("data"), folder.resolve("disk"));
    }

    private void startWith(String... options) throws Exception {
        var all = new ArrayList<>(List.of("admin.listener=", "moldau.durability=flushed"));
        all.addAll(List.of(options));
        node = NodeProcess.start(disk.environment(), folder.resolve("data"), all.toArray(String[]::new));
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
        startWith();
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
        startWith();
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

    /// @param path a part of the name of the file or directory whose fsync fails
    @ParameterizedTest
    @RunsIn(Part.CRASH)
    @ValueSource(
            strings = {
                "orders-0",
                ".log",
                ".index",
                ".timeindex",
                ".txnindex",
                ".snapshot",
                "leader-epoch-checkpoint",
                "__transaction_state",
                "moldau-log-journal",
                "moldau-log-checkpoint",
                "recovery-point-offset-checkpoint"
            })
    void transactionsSurviveWhicheverFsyncFails(String path) throws Exception {
        startWith("log.roll.ms=500", "log.flush.offset.checkpoint.interval.ms=500", "log.index.interval.bytes=1");
        var committed = new ArrayList<String>();
        transact("before", committed, () -> committed.size() >= 5);
        node.kill();
        failOnce(path);
        // Some of these files are written only by a start, which then fails.
        try {
            node = node.startAgain();
            transact("before", committed, () -> disk.faults().hits(0) > 0);
        } catch (AssertionError | KafkaException e) {
            assertThat(disk.faults().hits(0)).as("failed fsyncs before %s", e).isOne();
        }
        node.kill();
        disk.faults().clear();
        node = node.startAgain();
        int enough = committed.size() + 30;
        transact("after", committed, () -> committed.size() >= enough);

        losePower();

        assertThat(read()).containsSubsequence(committed).noneMatch(it -> it.startsWith("aborted"));
    }

    /// Commits and aborts transactions in turn.
    private void transact(String name, List<String> committed, Callable<Boolean> done) {
        var settings = Map.<String, Object>of(
                "bootstrap.servers", node.bootstrap(), "transactional.id", "writer", "max.block.ms", 15_000);
        var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        try {
            producer.initTransactions();
            boolean isDone = Await.within(SOON, () -> {
                String value = name + " " + committed.size();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(ORDERS.topic(), "aborted " + value))
                        .get(15, TimeUnit.SECONDS);
                producer.abortTransaction();
                producer.beginTransaction();
                var _ = producer.send(new ProducerRecord<>(ORDERS.topic(), value));
                producer.commitTransaction();
                committed.add(value);
                return done.call();
            });
            assertThat(isDone)
                    .as("the transactions %s the restart have ended", name)
                    .isTrue();
        } finally {
            producer.close(Duration.ZERO);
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
                Map.of("bootstrap.servers", node.bootstrap(), "isolation.level", "read_committed"),
                new StringDeserializer(),
                new StringDeserializer())) {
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
