package io.moldau.ops.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.node.NodeProcess;
import io.moldau.ops.node.Ran;
import io.moldau.s3.SeaweedFs;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The distribution, with the SDK in `lib/s3`, keeps a tiered topic and its backup on an S3 server.
@RunsIn({Part.CI, Part.TIER})
class S3IT {

    private static final TopicPartition PARTITION = new TopicPartition("history", 0);
    private static final List<String> VALUES =
            IntStream.range(0, 300).mapToObj(i -> i + "x".repeat(10_000)).toList();

    @TempDir
    private Path folder;

    @Test
    void aTieredTopicIsReadBackedUpAndRestored() throws Exception {
        try (var s3 = new SeaweedFs(folder.resolve("s3"))) {
            var options = new ArrayList<String>();
            s3.nodeSettings().forEach((key, value) -> options.add(key + "=" + value));
            options.add("moldau.backup.url=s3://moldau/backup");
            Path file = Files.write(folder.resolve("server.properties"), options);
            assertThat(Ran.moldau("store", "check", file.toString()).succeeded())
                    .contains("All operations work");

            var tiered = new ArrayList<>(options);
            tiered.addAll(List.of(
                    "moldau.store.url=s3://moldau/tier",
                    "remote.log.storage.system.enable=true",
                    "remote.log.manager.task.interval.ms=200",
                    "log.retention.check.interval.ms=200",
                    "log.initial.task.delay.ms=0"));
            try (var node = NodeProcess.start(folder.resolve("first"), tiered.toArray(String[]::new))) {
                write(node.bootstrap());
                assertThat(read(node.bootstrap())).isEqualTo(VALUES);
                Ran.command("backup", "create", "-b", node.bootstrap()).succeeded();
                assertThat(node.output()).doesNotContain(SeaweedFs.SECRET, SeaweedFs.KEY_ID);
            }

            try (var node = NodeProcess.start(folder.resolve("second"), options.toArray(String[]::new))) {
                Ran.command("backup", "restore", "-b", node.bootstrap()).succeeded();
                assertThat(read(node.bootstrap())).isEqualTo(VALUES);
            }
        }
    }

    private static void write(String servers) throws Exception {
        Map<String, Object> client = Map.of("bootstrap.servers", servers);
        try (Admin admin = Admin.create(client);
                var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            var settings =
                    Map.of("remote.storage.enable", "true", "segment.bytes", "1048576", "local.retention.bytes", "1");
            admin.createTopics(List.of(new NewTopic(PARTITION.topic(), 1, (short) 1).configs(settings)))
                    .all()
                    .get();
            for (String value : VALUES) {
                producer.send(new ProducerRecord<>(PARTITION.topic(), value)).get();
            }
            Await.until(
                    "old records are only in the tier",
                    Duration.ofSeconds(90),
                    () -> admin.listOffsets(Map.of(PARTITION, OffsetSpec.earliestLocal()))
                                    .partitionResult(PARTITION)
                                    .get()
                                    .offset()
                            > 200);
        }
    }

    private static List<String> read(String servers) {
        var values = new ArrayList<String>();
        try (var consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", servers, "auto.offset.reset", "none"),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(List.of(PARTITION));
            consumer.seek(PARTITION, 0);
            Await.until("all records are read", Duration.ofSeconds(60), () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                return values.size() >= VALUES.size();
            });
        }
        return values;
    }
}
