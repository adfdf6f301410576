package io.moldau.ops.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.NodeServices;
import io.moldau.broker.config.NodeConfig;
import io.moldau.common.FaultHandler;
import io.moldau.ops.AdministeredNode;
import io.moldau.ops.metrics.Scrape;
import io.moldau.ops.reference.Tool;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Metrics that real clients push, asked for by Apache Kafka's own tool, and told by the node (KIP-714).
@RunsIn({Part.VERIFY, Part.CLIENTS})
class ClientMetricsIT {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    Path folder;

    private final FaultHandler.Recording faults = new FaultHandler.Recording();
    private AdministeredNode node;
    private String bootstrap;

    @BeforeEach
    void start() throws Exception {
        node = AdministeredNode.start(
                NodeConfig.fromProperties(Map.of(
                        "listeners", "PLAINTEXT://127.0.0.1:0",
                        "admin.listener", "http://127.0.0.1:0",
                        "offsets.topic.num.partitions", "1",
                        "log.dirs", folder.toString())),
                NodeServices.real().withFaults(faults),
                "test");
        node.node().awaitReady(PATIENCE);
        bootstrap = node.node().listeners().stream()
                .filter(listener -> listener.listenerName().equals("PLAINTEXT"))
                .map(listener -> listener.host() + ":" + listener.port())
                .findFirst()
                .orElseThrow();
        subscriptions("--alter", "--name", "all", "--metrics", "*", "--interval", "200");
    }

    @AfterEach
    void stop() {
        node.close();
        assertThat(faults.faults()).isEmpty();
    }

    private String subscriptions(String... arguments) throws Exception {
        return Tool.named("org.apache.kafka.tools.ClientMetricsCommand")
                .with("--bootstrap-server", bootstrap)
                .with(arguments)
                .succeeds();
    }

    private Scrape scrape() throws Exception {
        return Scrape.of(String.valueOf(node.adminUrl()));
    }

    private void untilTold(String metric, String... labels) throws Exception {
        Await.until(
                metric,
                PATIENCE,
                () -> scrape().contains(metric, labels),
                () -> "clients: " + told("moldau_client_info"));
    }

    private String told(String name) {
        try {
            return scrape().samples().stream()
                    .filter(sample -> sample.name().equals(name))
                    .toList()
                    .toString();
        } catch (Exception e) {
            return e.toString();
        }
    }

    @Test
    void theJavaClientsMetricsAreTold() throws Exception {
        Map<String, Object> common = Map.of("bootstrap.servers", bootstrap, "enable.metrics.push", true);
        try (var producer = new KafkaProducer<>(
                        with(common, "client.id", "writer"), new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(
                        with(common, "client.id", "reader", "group.id", "readers", "auto.offset.reset", "earliest"),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            producer.send(new ProducerRecord<>("words", "hello")).get();
            consumer.subscribe(List.of("words"));
            Await.until(
                    "the record",
                    PATIENCE,
                    () -> !consumer.poll(Duration.ofMillis(100)).isEmpty(),
                    () -> "");

            untilTold("kafka_client_producer_record_send_total", "client_id", "writer");
            String id = producer.clientInstanceId(PATIENCE).toString();
            Await.until(
                    "the one record sent",
                    PATIENCE,
                    () -> scrape().sum("kafka_client_producer_record_send_total", "client_instance_id", id) == 1,
                    () -> told("kafka_client_producer_record_send_total"));
            Await.until(
                    "the record read",
                    PATIENCE,
                    () -> {
                        consumer.poll(Duration.ofMillis(10));
                        return scrape().contains(
                                        "kafka_client_consumer_fetch_manager_records_consumed_total",
                                        "client_id",
                                        "reader",
                                        "topic",
                                        "words");
                    },
                    () -> told("moldau_client_info"));
            assertThat(scrape().sum(
                                    "moldau_client_info",
                                    "client_id",
                                    "reader",
                                    "client_software_name",
                                    "apache-kafka-java",
                                    "consumergroup",
                                    "readers"))
                    .isEqualTo(1);
            assertThat(scrape().sum("moldau_client_metrics_left_off_total")).isZero();
        }
        assertThat(scrape().sum("kafka_network_requestmetrics_errors_total", "request", "PushTelemetry"))
                .isZero();
    }

    @Test
    @RunsIn(Part.CLIENTS)
    void librdkafkasMetricsAreTold() throws Exception {
        ClientScript.currentPython("metrics_push.py").run(bootstrap, "rdkafka");
        assertThat(scrape().contains(
                                "moldau_client_info",
                                "client_id",
                                "rdkafka",
                                "client_software_name",
                                "confluent-kafka-python"))
                .as(told("moldau_client_info"))
                .isTrue();
        assertThat(scrape().sum("kafka_client_producer_connection_creation_total", "client_id", "rdkafka"))
                .isPositive();
    }

    private static Map<String, Object> with(Map<String, Object> settings, String... more) {
        var all = new HashMap<>(settings);
        for (int i = 0; i < more.length; i += 2) {
            all.put(more[i], more[i + 1]);
        }
        return all;
    }
}
