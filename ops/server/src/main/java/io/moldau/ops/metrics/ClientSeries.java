package io.moldau.ops.metrics;

import io.moldau.broker.telemetry.ClientInstance;
import io.moldau.broker.telemetry.ClientMetric;
import java.util.List;
import java.util.TreeMap;

/// One value of a client, under the name and with the labels that Prometheus sees. Clients choose names and
/// attributes themselves: whatever they choose, the result is a valid line, and none of the node's own.
///
/// @param name ends in `_total` exactly if it is a counter
record ClientSeries(String name, Samples.Labels labels, double value) {

    /// No metric of a node begins so.
    static final String PREFIX = "kafka_client_";

    static final String CLIENT_ID = "client_id";
    static final String INSTANCE_ID = "client_instance_id";

    private static final String KAFKA = "org.apache.kafka.";
    private static final String COUNTER = "_total";

    static ClientSeries of(ClientInstance client, ClientMetric metric) {
        String name = word(metric.name().startsWith(KAFKA) ? metric.name().substring(KAFKA.length()) : metric.name());
        var labels = new TreeMap<String, String>();
        metric.attributes().forEach((key, value) -> labels.put(label(key), value));
        labels.put(CLIENT_ID, client.clientId());
        labels.put(INSTANCE_ID, client.id().toString());
        return new ClientSeries(
                PREFIX + name + (metric.isCounter() && !name.endsWith(COUNTER) ? COUNTER : ""),
                Samples.labels(List.copyOf(labels.keySet()), List.copyOf(labels.values())),
                metric.value());
    }

    /// What it takes in memory, and in each scrape.
    int length() {
        return name.length() + labels.text().length;
    }

    /// All clients that have a metric of this name have this one.
    MetricDefinition definition() {
        String help = "Of clients; see \"Metrics of clients\" in docs/metrics.md.";
        return name.endsWith(COUNTER) ? MetricDefinition.counter(name, help) : MetricDefinition.gauge(name, help);
    }

    /// Two underscores in front are Prometheus' own, and so is a digit.
    private static String label(String key) {
        String word = word(key).replaceFirst("^_+", "");
        return word.isEmpty() || Character.isDigit(word.charAt(0)) ? "attribute_" + word : word;
    }

    private static String word(String text) {
        var word = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            boolean legal = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
            word.append(legal ? c : '_');
        }
        return word.toString();
    }
}
