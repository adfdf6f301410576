package io.moldau.ops.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// `docs/metrics.md` is made of the definitions. Run with `-Dmoldau.docs.write=true` to write it anew.
class MetricsDocumentTest {

    private static final Path FILE = Checkout.file("ops/docs/metrics.md");

    @Test
    void theDocumentIsUpToDate() throws IOException {
        String text = document();
        if (Boolean.getBoolean("moldau.docs.write")) {
            Files.writeString(FILE, text);
        }
        assertThat(Files.readString(FILE))
                .as("run the test MetricsDocumentTest with -Dmoldau.test.flags=-Dmoldau.docs.write=true")
                .isEqualTo(text);
    }

    @Test
    void noNameIsUsedTwice() {
        assertThat(DocumentedMetrics.all().stream().map(MetricDefinition::name)).doesNotHaveDuplicates();
    }

    @Test
    void whatTellsTheSameAsTheNamesOfOthersExists() {
        Set<String> told = DocumentedMetrics.told();
        for (CommunityNames.Source source : CommunityNames.ALL) {
            assertThat(source.asked().stream().map(CommunityNames.Asked::name)).doesNotHaveDuplicates();
            for (CommunityNames.Asked asked : source.asked()) {
                if (asked.ours() == null) {
                    assertThat(asked.note()).as(asked.name()).isNotEmpty();
                    assertThat(told).doesNotContain(asked.name());
                } else {
                    assertThat(told).as(asked.name()).contains(asked.ours());
                    assertThat(told.contains(asked.name())).as(asked.name()).isEqualTo(asked.isTheSame());
                }
            }
        }
    }

    private static String document() {
        var text = new StringBuilder();
        text.append("""
            # Metrics

            Generated from the definitions in `io.moldau.ops.metrics`; do not edit.

            Each node exports its own at `/metrics` of its admin listener (`admin.listener`), in Prometheus' text
            format; there is no agent to install. Names are those of the usual JMX exporter rules for Apache Kafka and
            of `kafka_exporter` where there is an equivalent, so that existing dashboards find them; what has
            none begins with `moldau_`. `dashboards` holds dashboards for Grafana and alert rules for Prometheus that
            are made for these.

            How many series there are is bounded: `moldau.metrics.max.partitions`, `moldau.metrics.max.topics`,
            `moldau.metrics.max.groups`, `moldau.metrics.max.group.partitions` and `moldau.metrics.max.quotas` say how
            many partitions, topics, groups and quotas are exported individually; 0 turns them off. What is omitted is counted in `moldau_metrics_left_off`.
            [Metrics of clients](#metrics-of-clients) have limits of their own.

            Counters begin at 0 when the process starts. A metric without a value is absent: there is no
            `kafka_network_requestmetrics_errors_total` before the first error. Histograms have `_bucket`, `_sum` and
            `_count`, summaries the last two.

            """);
        for (Metrics.Area area : Metrics.areas()) {
            chapter(text, area.title(), area.metrics());
            if (area.metrics().contains(RequestCatalog.CLIENT_INFO)) {
                clients(text);
            }
        }
        chapter(text, "The JVM and the process", DocumentedMetrics.JVM);
        communityNames(text);
        return text.toString();
    }

    private static void clients(StringBuilder text) {
        text.append("""
            Producers, consumers and admin clients push their own metrics to a broker when a subscription asks for them
            (KIP-714). Kafka's Java client does so since 3.7 and librdkafka since 2.5, unless `enable.metrics.push` is
            `false`. A subscription is made while the cluster runs, by `moldau configs` or by Kafka's
            `kafka-client-metrics.sh`:

            ```
            moldau configs set clients apps metrics=org.apache.kafka.producer. interval.ms=60000 match=client_id=app-.*
            ```

            The broker exports them at its `/metrics`; Apache Kafka needs a plug-in for that. A name is the
            client's own with `kafka_client_` in the place of `org.apache.kafka.` and `_` in the place of dots:
            `org.apache.kafka.producer.request.latency.avg` is `kafka_client_producer_request_latency_avg`. What only
            grows ends in `_total`. Each series has the labels `client_id` and `client_instance_id` and those the client
            adds, such as `topic`. With `metrics=*` a Java client 4.4.0 has some 110 series as a producer and 140 as a
            consumer, and a few more for each topic, partition and broker. `moldau_client_info` says more of a client:

            ```
            kafka_client_consumer_fetch_manager_records_lag_max
              * on (client_instance_id) group_left (consumergroup, client_software_version) moldau_client_info
            ```

            A client's principal is not exported, since anyone who reaches the admin listener may read
            `/metrics`. A client is forgotten when it has not pushed for three intervals, at least two minutes, and two
            minutes after it has ended. Clients change brokers now and then, so for such a time two nodes may export the
            same one.

            """);
    }

    private static void communityNames(StringBuilder text) {
        text.append("""
            ## What other dashboards ask for

            The names in the queries of dashboards and alert rules that most people have for Apache Kafka, and their
            equivalents here.
            """);
        for (CommunityNames.Source source : CommunityNames.ALL) {
            text.append("\n### ").append(source.title()).append("\n\n| asked for | here | |\n|---|---|---|\n");
            for (CommunityNames.Asked asked : source.asked()) {
                text.append("| `%s` | %s | %s |\n"
                        .formatted(
                                asked.name(),
                                asked.isTheSame()
                                        ? "the same"
                                        : asked.ours() == null ? "none" : "`" + asked.ours() + "`",
                                asked.note()));
            }
        }
    }

    private static void chapter(StringBuilder text, String title, List<MetricDefinition> metrics) {
        text.append("## ").append(title).append("\n\n| name | type | labels | meaning |\n|---|---|---|---|\n");
        for (MetricDefinition metric : metrics) {
            text.append("| `")
                    .append(metric.name())
                    .append("` | ")
                    .append(metric.kind().name().toLowerCase(Locale.ROOT))
                    .append(" | ")
                    .append(String.join(", ", metric.labels()))
                    .append(" | ")
                    .append(metric.help().replace("|", "\\|"))
                    .append(" |\n");
        }
        text.append('\n');
    }
}
