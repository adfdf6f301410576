package io.moldau.ops.crowd;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.node.NodeProcess;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A node with more partitions and more connections than file descriptors: 600 of each under `ulimit -n 512`, and with
/// `-Dmoldau.long=true` 20,000 partitions and 5,000 connections under 4,096.
@RunsIn({Part.CI, Part.LIMITS})
class FileLimitIT {

    private static final boolean LONG = Boolean.getBoolean("moldau.long");
    private static final int LIMIT = LONG ? 4096 : 512;
    private static final int CONNECTIONS = LONG ? 5000 : 600;
    private static final int TOPICS = LONG ? 20 : 1;
    private static final int PARTITIONS_EACH = LONG ? 1000 : 600;

    private final List<TopicPartition> partitions = IntStream.range(0, TOPICS * PARTITIONS_EACH)
            .mapToObj(i -> new TopicPartition("t" + i / PARTITIONS_EACH, i % PARTITIONS_EACH))
            .toList();

    @TempDir
    private Path folder;

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void itServesRefusesConnectionsAndRestarts() throws Exception {
        // The launcher is a bash script, which runs this file first.
        Path limit = Files.writeString(folder.resolve("limit"), "ulimit -n " + LIMIT + "\n");
        String admin = "http://127.0.0.1:" + NodeProcess.freePort();
        try (var node = NodeProcess.start(
                Map.of("BASH_ENV", limit.toString()),
                folder.resolve("data"),
                "admin.listener=" + admin,
                "socket.listen.backlog.size=4096")) {
            createTopics(node);
            try (var producer = new KafkaProducer<>(
                    Map.of("bootstrap.servers", node.bootstrap(), "delivery.timeout.ms", "600000"),
                    new StringSerializer(),
                    new StringSerializer())) {
                writeToEach(producer, partitions, "first");
                var idle = new ArrayList<Socket>();
                try {
                    URI address = URI.create("tcp://" + node.bootstrap());
                    for (int i = 0; i < CONNECTIONS; i++) {
                        idle.add(new Socket(address.getHost(), address.getPort()));
                    }
                    // The connections wait in the kernel's queue until the node accepts them.
                    Socket last = idle.getLast();
                    last.setSoTimeout(60_000);
                    assertThat(last.getInputStream().read())
                            .as("the last connection is closed")
                            .isNegative();
                    writeToEach(producer, partitions.subList(0, LIMIT / 2), "crowded");
                    assertThat(descriptorMetrics(admin))
                            .containsPattern("moldau_file_descriptors_refused_total\\{use=\"clients\"} [1-9]")
                            .containsPattern("moldau_log_files_closed_total [1-9]");
                } finally {
                    for (Socket socket : idle) {
                        socket.close();
                    }
                }
            }
            assertThat(node.output()).doesNotContain("offline", "Too many open files");
            node.kill();
            try (var again = node.startAgain()) {
                readAll(again);
                descriptorMetrics(admin);
                stop(again);
                assertThat(again.data().resolve(".kafka_cleanshutdown")).exists();
                assertThat(again.output()).doesNotContain("offline", "Too many open files");
            }
        }
    }

    /// A clean stop fsyncs every log that was used, which can take longer than [NodeProcess#stop] waits.
    private static void stop(NodeProcess node) throws Exception {
        long began = System.nanoTime();
        ProcessHandle process = ProcessHandle.of(node.pid()).orElseThrow();
        process.destroy();
        process.onExit().get(10, TimeUnit.MINUTES);
        System.out.printf("FILES stopped in %.1f s%n", (System.nanoTime() - began) / 1e9);
    }

    private static void createTopics(NodeProcess node) throws Exception {
        try (var admin = Admin.create(Map.of("bootstrap.servers", node.bootstrap()))) {
            for (int i = 0; i < TOPICS; i++) {
                admin.createTopics(List.of(new NewTopic("t" + i, PARTITIONS_EACH, (short) 1)))
                        .all()
                        .get();
            }
        }
    }

    private static void writeToEach(KafkaProducer<String, String> producer, List<TopicPartition> to, String value)
            throws Exception {
        long began = System.nanoTime();
        var sent = new ArrayList<Future<?>>();
        for (TopicPartition partition : to) {
            sent.add(producer.send(new ProducerRecord<>(partition.topic(), partition.partition(), null, value)));
        }
        try {
            for (Future<?> record : sent) {
                record.get(LONG ? 600 : 60, TimeUnit.SECONDS);
            }
        } catch (Exception e) {
            producer.close(Duration.ZERO);
            throw e;
        }
        System.out.printf("FILES wrote to %d partitions in %.1f s%n", to.size(), (System.nanoTime() - began) / 1e9);
    }

    private static String descriptorMetrics(String admin) throws IOException {
        try (var in = URI.create(admin + "/metrics").toURL().openStream()) {
            List<String> lines = new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.matches("(moldau_file_desc|moldau_log_files_|process_open_fds).*"))
                    .toList();
            lines.forEach(line -> System.out.println("FILES " + line));
            return String.join("\n", lines);
        }
    }

    private void readAll(NodeProcess node) {
        try (var consumer = new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers", node.bootstrap(),
                        "auto.offset.reset", "earliest",
                        "max.poll.records", "50000"),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(partitions);
            var read = new HashSet<String>();
            int expected = partitions.size() + LIMIT / 2;
            long began = System.nanoTime();
            long deadline = began + TimeUnit.SECONDS.toNanos(LONG ? 600 : 90);
            while (read.size() < expected && System.nanoTime() < deadline) {
                consumer.poll(Duration.ofMillis(200))
                        .forEach(it -> read.add(it.topic() + "-" + it.partition() + "@" + it.offset()));
            }
            assertThat(read.size()).isEqualTo(expected);
            System.out.printf("FILES read all partitions in %.1f s%n", (System.nanoTime() - began) / 1e9);
        }
    }
}
