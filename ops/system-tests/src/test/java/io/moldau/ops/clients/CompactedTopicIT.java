package io.moldau.ops.clients;

import io.moldau.ops.node.Broker;
import io.moldau.ops.node.NodeProcess;
import io.moldau.ops.safety.TextClients;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// KafkaJS repeats a fetch forever if the response has only a batch that compaction emptied.
@RunsIn({Part.CI, Part.CLIENTS})
class CompactedTopicIT {

    private static final String PREFIX = "client";
    private static final TopicPartition PARTITION = new TopicPartition(PREFIX + "-compacted", 0);

    @Test
    void kafkajsReadsPastTheEmptyEndOfASegment(@TempDir Path folder) throws Exception {
        try (var node = NodeProcess.start(
                        folder.resolve("data"), "offsets.topic.num.partitions=1", "log.cleaner.backoff.ms=100");
                var admin = Admin.create(Map.of("bootstrap.servers", node.bootstrap()))) {
            var topic = new NewTopic(PARTITION.topic(), 1, (short) 1).configs(Map.of("segment.bytes", "1048576"));
            admin.createTopics(List.of(topic)).all().get();
            writeThreeSegments(node.bootstrap());

            // Only now, so that one pass compacts both closed segments and does not merge them.
            var compact = new AlterConfigOp(new ConfigEntry("cleanup.policy", "compact"), AlterConfigOp.OpType.SET);
            var resource = new ConfigResource(ConfigResource.Type.TOPIC, PARTITION.topic());
            admin.incrementalAlterConfigs(Map.of(resource, List.of(compact)))
                    .all()
                    .get();
            Await.until(
                    "compaction",
                    Duration.ofMinutes(1),
                    () -> TextClients.read(node.bootstrap(), PARTITION, 0).size() == 3);

            ClientScript.node("kafkajs_checks.cjs").runPhase(new Broker(node.bootstrap()), PREFIX, "compacted");
        }
    }

    private static void writeThreeSegments(String bootstrap) throws Exception {
        try (var producer = TextClients.producer(bootstrap, Map.of())) {
            producer.send(new ProducerRecord<>(PARTITION.topic(), "first", "small"))
                    .get();
            for (String key : List.of("repeated", "repeated", "last")) {
                producer.send(new ProducerRecord<>(PARTITION.topic(), key, "x".repeat(600_000)))
                        .get();
            }
        }
    }
}
