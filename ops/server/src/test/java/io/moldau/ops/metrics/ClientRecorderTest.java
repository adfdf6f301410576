package io.moldau.ops.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.request.ClientSoftware;
import io.moldau.broker.telemetry.ClientInstance;
import io.moldau.broker.telemetry.ClientMetric;
import io.moldau.broker.telemetry.ClientMetrics;
import io.moldau.common.Uuid;
import io.moldau.testing.MockTime;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClientRecorderTest {

    private static final int MOST_CLIENTS = 3;
    private static final int MOST_SERIES = 50;
    private static final int INTERVAL_MS = 60_000;

    private final MockTime time = new MockTime();
    private final ClientRecorder recorder = new ClientRecorder(MOST_CLIENTS, MOST_SERIES, time);

    private static ClientInstance client(int id) {
        return new ClientInstance(
                new Uuid(1, id), "app-" + id, new ClientSoftware("apache-kafka-java", "4.4.0"), "10.0.0.1", 5);
    }

    private static ClientMetric gauge(String name, String... attribute) {
        return new ClientMetric(
                name, false, attribute.length == 0 ? Map.of() : Map.of(attribute[0], attribute[1]), 1.5);
    }

    private void push(int client, ClientMetric... metrics) {
        recorder.pushed(
                client(client), new ClientMetrics(Map.of("group_id", "g"), List.of(metrics), 0), INTERVAL_MS, false);
    }

    private String text() {
        var samples = new Samples();
        recorder.collect(samples);
        var out = new ByteArrayOutputStream();
        try {
            samples.writeTo(out);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        return out.toString(StandardCharsets.UTF_8);
    }

    private Scrape scrape() {
        return Scrape.parse(text());
    }

    @Test
    void aMetricIsFoundUnderTheNameTheClientGaveIt() {
        recorder.pushed(
                client(1),
                new ClientMetrics(
                        Map.of("group_id", "readers"),
                        List.of(
                                gauge("org.apache.kafka.consumer.fetch.manager.records.lag", "topic", "words"),
                                new ClientMetric("org.apache.kafka.consumer.poll.total", true, Map.of(), 7),
                                new ClientMetric("polls", true, Map.of(), 8)),
                        0),
                INTERVAL_MS,
                false);
        Scrape scrape = scrape();
        String id = client(1).id().toString();
        assertThat(scrape.sum(
                        "kafka_client_consumer_fetch_manager_records_lag",
                        "topic",
                        "words",
                        "client_id",
                        "app-1",
                        "client_instance_id",
                        id))
                .isEqualTo(1.5);
        assertThat(scrape.sum("kafka_client_consumer_poll_total")).isEqualTo(7);
        assertThat(scrape.sum("kafka_client_polls_total")).isEqualTo(8);
        assertThat(scrape.types())
                .containsEntry("kafka_client_polls_total", "counter")
                .containsEntry("kafka_client_consumer_fetch_manager_records_lag", "gauge");
        assertThat(scrape.sum(
                        "moldau_client_info",
                        "client_instance_id",
                        id,
                        "client_software_version",
                        "4.4.0",
                        "consumergroup",
                        "readers"))
                .isEqualTo(1);
    }

    /// Prometheus refuses a whole scrape for one wrong line.
    @Test
    void whateverClientsCallTheirMetricsTheScrapeIsSound() {
        push(
                1,
                gauge("a.b\n# TYPE x \"}{", "client_id", "somebody else"),
                gauge("a-b", "__name__", "up"),
                gauge("a.b", "1\"", "\\\"\n"),
                gauge("", "", ""),
                gauge("moldau_node_ready"));
        push(2, new ClientMetric("a.b", true, Map.of(), 1), gauge("a-b.total"), gauge("a.b.total"));

        String text = text();

        Scrape scrape = Scrape.parse(text);
        assertThat(scrape.samples())
                .filteredOn(sample -> !sample.name().startsWith("moldau_client_"))
                .hasSize(6)
                .allSatisfy(sample -> {
                    assertThat(sample.name()).startsWith("kafka_client_");
                    assertThat(sample.labels().get("client_id")).startsWith("app-");
                    assertThat(sample.labels().keySet()).noneMatch(label -> label.startsWith("_"));
                });
        assertThat(scrape.samples().stream().map(sample -> sample.name() + sample.labels()))
                .doesNotHaveDuplicates();
        assertThat(text.lines().filter(line -> line.startsWith("# TYPE"))).doesNotHaveDuplicates();
    }

    @Test
    void whatTheClientHasNotMeasuredYetIsAbsent() {
        push(1, new ClientMetric("latency.avg", false, Map.of(), Double.NaN));
        assertThat(scrape().contains("kafka_client_latency_avg")).isFalse();
        assertThat(scrape().sum("moldau_client_metrics_clients")).isEqualTo(1);
    }

    @Test
    void aPushTakesThePlaceOfTheOneBefore() {
        push(1, gauge("lag", "partition", "0"), gauge("lag", "partition", "1"));
        push(1, gauge("lag", "partition", "1"));
        assertThat(scrape().contains("kafka_client_lag", "partition", "0")).isFalse();
        assertThat(scrape().sum("moldau_client_metrics_series")).isEqualTo(1);
    }

    @Test
    void aSilentClientIsForgotten() {
        push(1, gauge("a"));
        recorder.pushed(client(2), new ClientMetrics(Map.of(), List.of(gauge("a")), 0), INTERVAL_MS, true);
        time.advance(Duration.ofMillis(ClientRecorder.SHORTEST_MEMORY_MS - 1));
        assertThat(scrape().sum("moldau_client_metrics_clients")).isEqualTo(2);
        time.advance(Duration.ofMillis(1));
        assertThat(scrape().contains("kafka_client_a", "client_id", "app-2")).isFalse();
        time.advance(Duration.ofMillis(3 * INTERVAL_MS - ClientRecorder.SHORTEST_MEMORY_MS));
        assertThat(scrape().contains("moldau_client_info")).isFalse();
        assertThat(scrape().sum("moldau_client_metrics_series")).isZero();
    }

    @Test
    void whatIsTooMuchIsCounted() {
        ClientMetric[] many =
                IntStream.range(0, 8).mapToObj(i -> gauge("m" + i)).toArray(ClientMetric[]::new);
        for (int id = 0; id < MOST_CLIENTS + 2; id++) {
            push(id, many);
        }
        push(0, gauge("long", "topic", "x".repeat(ClientRecorder.LONGEST_SERIES)));
        Scrape scrape = scrape();
        int share = MOST_SERIES / ClientRecorder.SHARE;
        assertThat(scrape.sum("moldau_client_metrics_clients")).isEqualTo(MOST_CLIENTS);
        assertThat(scrape.sum("moldau_client_metrics_series")).isEqualTo((MOST_CLIENTS - 1) * share);
        assertThat(scrape.sum("moldau_client_metrics_left_off_total", "what", "clients"))
                .isEqualTo(2);
        assertThat(scrape.sum("moldau_client_metrics_left_off_total", "what", "series"))
                .isEqualTo((MOST_CLIENTS + 2) * (8 - share));
        assertThat(scrape.sum("moldau_client_metrics_left_off_total", "what", "length"))
                .isEqualTo(1);
    }
}
