package io.moldau.ops.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.metrics.Scrape;
import io.moldau.ops.node.Ran;
import io.moldau.ops.node.ThreeNodes;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import io.moldau.wire.record.QueueHeaders;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// The command, the console and the metrics agree on the records of a work queue whose partitions have three leaders.
@RunsIn({Part.CI, Part.QUEUES})
class QueueStatusIT {
    private static final String TOPIC = "jobs";
    private static final String GROUP = "workers";
    private static final int PARTITIONS = 3;
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private Path folder;

    @Test
    @Timeout(value = 3, unit = TimeUnit.MINUTES)
    void figuresAgreeAndOutliveALeaderWithoutConsumers() throws Exception {
        Map<String, String> settings = Map.of(
                "offsets.topic.num.partitions", "1",
                "share.coordinator.state.topic.num.partitions", "1",
                "group.share.min.heartbeat.interval.ms", "200",
                "group.share.heartbeat.interval.ms", "200");
        try (var cluster = ThreeNodes.start(folder, settings)) {
            String bootstrap = cluster.bootstrap();
            prepare(bootstrap);
            produce(bootstrap, "reject", Map.of());
            produce(bootstrap, "release", Map.of());
            produce(bootstrap, "later", Map.of(QueueHeaders.DELIVER_AFTER, "3600000"));
            produce(bootstrap, "stale", Map.of(QueueHeaders.EXPIRES_AT, "1"));
            consume(bootstrap);
            produce(bootstrap, "waiting", Map.of());

            JsonNode status = JSON.readTree(Ran.command("queue", "status", GROUP, "--json", "-b", bootstrap)
                    .succeeded());
            JsonNode console = JSON.readTree(URI.create(cluster.adminUrl(2) + "/api/v1/groups/" + GROUP + "/queue")
                    .toURL()
                    .openStream());
            for (JsonNode report : List.of(status, console)) {
                assertThat(report.get("partitions")).hasSize(PARTITIONS);
                for (String figure : List.of("ready", "delayed", "retrying", "dead", "expired")) {
                    assertThat(report.at("/total/" + figure).asLong())
                            .as("%s in %s", figure, report)
                            .isEqualTo(PARTITIONS);
                }
                assertThat(report.at("/total/inFlight").asLong()).isZero();
                assertThat(report.at("/total/oldestAgeMs").asLong()).isPositive();
            }
            assertThat(Ran.command("queue", "status", GROUP, "-b", bootstrap).succeeded())
                    .containsPattern("\\(total\\) +- +3 +3 +0 +3 +0 +3 +3 +\\d+ s");
            assertThat(Ran.command("queue", "status", "nobody", "-b", bootstrap).status())
                    .isNotZero();
            assertThat(sum(cluster, "moldau_queue_records", "group", GROUP, "state", "retrying"))
                    .isEqualTo(PARTITIONS);
            assertThat(sum(cluster, "moldau_share_records_expired_total")).isEqualTo(PARTITIONS);

            cluster.stop(3);
            Await.until(
                    "the new leader to load the idle queue",
                    PATIENCE,
                    () -> sum(cluster, "moldau_queue_records", "state", "delayed") == PARTITIONS);
            assertThat(sum(cluster, "moldau_queue_dead_records_total")).isEqualTo(PARTITIONS);
        }
    }

    private static double sum(ThreeNodes cluster, String metric, String... labels) throws Exception {
        double sum = 0;
        for (int id : cluster.ids()) {
            Scrape scrape = Scrape.of(cluster.adminUrl(id));
            sum += scrape.contains(metric, labels) ? scrape.sum(metric, labels) : 0;
        }
        return sum;
    }

    private static void prepare(String bootstrap) throws Exception {
        try (var admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            var topic = new NewTopic(TOPIC, Map.of(0, List.of(1, 2, 3), 1, List.of(2, 3, 1), 2, List.of(3, 1, 2)));
            admin.createTopics(List.of(topic.configs(Map.of("moldau.queue.headers", "true"))))
                    .all()
                    .get();
            var changes = List.of(
                    set("share.auto.offset.reset", "earliest"),
                    set("moldau.share.retry.backoff.ms", "600000"),
                    set("moldau.share.retry.backoff.max.ms", "600000"));
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, GROUP), changes))
                    .all()
                    .get();
        }
    }

    private static AlterConfigOp set(String name, String value) {
        return new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
    }

    /// One record to each partition.
    private static void produce(String bootstrap, String value, Map<String, String> headers) throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap), new StringSerializer(), new StringSerializer())) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                var job = new ProducerRecord<String, String>(TOPIC, partition, null, value);
                headers.forEach((name, text) -> job.headers().add(name, text.getBytes(StandardCharsets.UTF_8)));
                producer.send(job).get();
            }
        }
    }

    private static void consume(String bootstrap) {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", bootstrap, "group.id", GROUP, "share.acknowledgement.mode", "explicit");
        try (var consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(TOPIC));
            List<String> seen = new ArrayList<>();
            Await.until("the records that are due", PATIENCE, () -> {
                for (var job : consumer.poll(Duration.ofMillis(200))) {
                    seen.add(job.value());
                    consumer.acknowledge(
                            job, job.value().equals("reject") ? AcknowledgeType.REJECT : AcknowledgeType.RELEASE);
                }
                assertThat(consumer.commitSync().values()).allMatch(error -> error.isEmpty());
                return seen.size() >= 2 * PARTITIONS;
            });
            assertThat(seen).containsOnly("reject", "release");
        }
    }
}
