package io.moldau.broker.telemetry;

import com.google.re2j.Pattern;
import io.moldau.broker.config.ClientMetricsConfigKeys;
import io.moldau.broker.config.StoredSettings;
import io.moldau.common.config.ConfigKey;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.ConfigurationsImage;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.zip.CRC32C;

/// The cluster's subscriptions to metrics of clients, ready to be matched. Immutable.
final class Subscriptions {

    static final Subscriptions NONE = new Subscriptions(Map.of(), List.of());

    /// @param match expressions by what they are about; a client must fit all of them
    private record Subscription(List<String> metrics, int intervalMs, Map<String, Pattern> match) {}

    /// What is set, by subscription.
    private final Map<String, Map<String, String>> texts;

    private final List<Subscription> all;

    private Subscriptions(Map<String, Map<String, String>> texts, List<Subscription> all) {
        this.texts = texts;
        this.all = all;
    }

    /// The same ones if nothing about them has changed.
    Subscriptions renewedBy(ConfigurationsImage configs) {
        Map<String, Map<String, String>> now = new HashMap<>();
        for (ConfigResource resource : configs.names()) {
            if (resource.type() == ConfigResource.Type.CLIENT_METRICS) {
                now.put(resource.name(), configs.overrides(resource));
            }
        }
        return now.equals(texts)
                ? this
                : new Subscriptions(
                        now,
                        now.values().stream()
                                .filter(Subscriptions::hasReadableMatch)
                                .map(set -> read(StoredSettings.readable(ConfigResource.Type.CLIENT_METRICS, set)))
                                .toList());
    }

    /// The default of `match` selects every client, so a subscription whose own cannot be read is left out.
    private static boolean hasReadableMatch(Map<String, String> set) {
        String name = ClientMetricsConfigKeys.MATCH.name();
        return StoredSettings.problem(ConfigResource.Type.CLIENT_METRICS, name, set.getOrDefault(name, "")) == null;
    }

    private static Subscription read(Map<String, String> set) {
        return new Subscription(
                value(ClientMetricsConfigKeys.METRICS, set),
                value(ClientMetricsConfigKeys.INTERVAL_MS, set),
                ClientMetricsConfigKeys.expressions(value(ClientMetricsConfigKeys.MATCH, set)));
    }

    private static <T> T value(ConfigKey<T> key, Map<String, String> set) {
        String text = set.get(key.name());
        return text == null ? Objects.requireNonNull(key.defaultValue(), key.name()) : key.parse(text);
    }

    /// The shortest of the intervals counts. A client that nobody asks comes back after the default one.
    Wanted from(ClientInstance client) {
        TreeSet<String> metrics = new TreeSet<>();
        int intervalMs = value(ClientMetricsConfigKeys.INTERVAL_MS, Map.of());
        for (Subscription subscription : all) {
            if (selects(subscription, client)) {
                metrics.addAll(subscription.metrics());
                intervalMs = Math.min(intervalMs, subscription.intervalMs());
            }
        }
        List<String> asked = metrics.contains(Wanted.ALL) ? List.of(Wanted.ALL) : List.copyOf(metrics);
        return new Wanted(idOf(asked, intervalMs, client), asked, intervalMs);
    }

    private static boolean selects(Subscription subscription, ClientInstance client) {
        return subscription.match().entrySet().stream()
                .allMatch(entry -> entry.getValue().matches(attribute(entry.getKey(), client)));
    }

    private static String attribute(String selector, ClientInstance client) {
        return switch (selector) {
            case ClientMetricsConfigKeys.INSTANCE_ID -> client.id().toString();
            case ClientMetricsConfigKeys.CLIENT_ID -> client.clientId();
            case ClientMetricsConfigKeys.SOFTWARE_NAME -> client.software().name();
            case ClientMetricsConfigKeys.SOFTWARE_VERSION -> client.software().version();
            case ClientMetricsConfigKeys.SOURCE_ADDRESS -> client.address();
            case ClientMetricsConfigKeys.SOURCE_PORT -> Integer.toString(client.port());
            default -> throw new IllegalArgumentException("no client is selected by " + selector);
        };
    }

    private static int idOf(List<String> metrics, int intervalMs, ClientInstance client) {
        CRC32C checksum = new CRC32C();
        checksum.update((client.id() + " " + intervalMs + " " + metrics).getBytes(StandardCharsets.UTF_8));
        return (int) checksum.getValue();
    }
}
