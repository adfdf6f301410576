package io.moldau.ops.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.node.NodeProcess;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeStreamsGroupsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.StreamsGroupTopologyDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Kafka Streams in a group of its own protocol (KIP-1071): the broker makes the topics and gives out the tasks, and
/// counts stay exact while an instance goes and another one takes over.
@RunsIn({Part.VERIFY, Part.GROUPS})
class StreamsGroupIT {

    private static final String APPLICATION = "counter";
    private static final String WORDS = "words";
    private static final String COUNTS = "counts";
    private static final int KINDS = 20;
    private static final int EACH = 50;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    private Path folder;

    @Test
    @Timeout(value = 3, unit = TimeUnit.MINUTES)
    void countsAreExactWhileInstancesComeAndGo() throws Exception {
        try (var node = NodeProcess.start(
                        folder.resolve("data"),
                        "admin.listener=",
                        "group.streams.initial.rebalance.delay.ms=0",
                        "moldau.streams.topology.descriptions.max.bytes=65536");
                var admin = Admin.create(Map.of("bootstrap.servers", node.bootstrap()))) {
            admin.createTopics(List.of(new NewTopic(WORDS, 4, (short) 1), new NewTopic(COUNTS, 1, (short) 1)))
                    .all()
                    .get();
            try (var first = start(node.bootstrap(), "first")) {
                write(node.bootstrap(), 0);
                awaitCounts(node.bootstrap(), EACH);
                awaitDescription(admin);
                try (var second = start(node.bootstrap(), "second")) {
                    Await.until(
                            "both to run",
                            PATIENCE,
                            () -> isRunning(first) && isRunning(second),
                            () -> first.state() + " and " + second.state());
                    first.close(PATIENCE);
                    write(node.bootstrap(), EACH);
                    awaitCounts(node.bootstrap(), 2 * EACH);
                    var group = admin.describeStreamsGroups(List.of(APPLICATION))
                            .all()
                            .get()
                            .get(APPLICATION);
                    assertThat(group)
                            .isNotNull()
                            .satisfies(it -> assertThat(it.members()).hasSize(1));
                }
            }
            assertThat(admin.listTopics().names().get())
                    .anyMatch(topic -> topic.startsWith(APPLICATION) && topic.endsWith("-repartition"))
                    .anyMatch(topic -> topic.startsWith(APPLICATION) && topic.endsWith("-changelog"));
        }
    }

    /// The application is asked what it does, and administrators are told (KIP-1331).
    private static void awaitDescription(Admin admin) throws Exception {
        Await.until(
                "the topology's description", PATIENCE, () -> description(admin).isPresent(), () -> "");
        var parts = description(admin).orElseThrow().subtopologies();
        assertThat(parts).hasSize(2);
        assertThat(parts.stream().flatMap(part -> part.nodes().stream()))
                .anyMatch(it -> it instanceof StreamsGroupTopologyDescription.Source source
                        && source.topics().contains(WORDS))
                .anyMatch(it -> it instanceof StreamsGroupTopologyDescription.Processor step
                        && !step.stores().isEmpty())
                .anyMatch(it -> it instanceof StreamsGroupTopologyDescription.Sink sink
                        && sink.topic().equals(Optional.of(COUNTS)));
    }

    private static Optional<StreamsGroupTopologyDescription> description(Admin admin) throws Exception {
        var groups = admin.describeStreamsGroups(
                        List.of(APPLICATION), new DescribeStreamsGroupsOptions().includeTopologyDescription(true))
                .all()
                .get();
        return Objects.requireNonNull(groups.get(APPLICATION)).topologyDescription();
    }

    private static boolean isRunning(KafkaStreams streams) {
        return streams.state() == KafkaStreams.State.RUNNING;
    }

    private KafkaStreams start(String bootstrap, String instance) {
        var settings = new Properties();
        settings.put(StreamsConfig.APPLICATION_ID_CONFIG, APPLICATION);
        settings.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap);
        settings.put(StreamsConfig.GROUP_PROTOCOL_CONFIG, "streams");
        settings.put(StreamsConfig.PROCESSING_GUARANTEE_CONFIG, StreamsConfig.EXACTLY_ONCE_V2);
        settings.put(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, 0);
        settings.put(StreamsConfig.STATE_DIR_CONFIG, folder.resolve(instance).toString());
        settings.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        settings.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        settings.put("auto.offset.reset", "earliest");
        var builder = new StreamsBuilder();
        builder.<String, String>stream(WORDS)
                .groupBy((key, word) -> word)
                .count()
                .toStream()
                .mapValues(count -> Long.toString(count))
                .to(COUNTS);
        var streams = new KafkaStreams(builder.build(), settings);
        streams.start();
        return streams;
    }

    private static void write(String bootstrap, int from) {
        try (var producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap), new StringSerializer(), new StringSerializer())) {
            for (int i = from * KINDS; i < (from + EACH) * KINDS; i++) {
                producer.send(new ProducerRecord<>(WORDS, Integer.toString(i), "word-" + i % KINDS));
            }
        }
    }

    /// Every count that was ever told follows on the one before, and the last is the right one.
    private static void awaitCounts(String bootstrap, int each) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                bootstrap,
                "group.id",
                "reader-" + each,
                "auto.offset.reset",
                "earliest",
                "isolation.level",
                "read_committed");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(COUNTS));
            Map<String, Long> counts = new HashMap<>();
            Await.until(
                    "all words to be counted",
                    PATIENCE,
                    () -> {
                        for (var told : consumer.poll(Duration.ofMillis(200))) {
                            long count = Long.parseLong(told.value());
                            assertThat(count).as(told.key()).isEqualTo(counts.getOrDefault(told.key(), 0L) + 1);
                            counts.put(told.key(), count);
                        }
                        return counts.size() == KINDS
                                && counts.values().stream().allMatch(count -> count == each);
                    },
                    counts::toString);
        }
    }
}
