package io.moldau.ops.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Errors;
import io.moldau.common.config.ConfigKey;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.ops.client.RawClient;
import io.moldau.wire.protocol.ApiKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// Gives every setting each of its extremes, and uses what it configures.
final class SettingFuzzer {

    /// Has no overrides, so that the brokers' settings apply to it.
    private static final List<String> PLAIN = List.of("plain");

    private final FuzzedNode node;
    private final RequestFuzzer requests;
    private final Pace pace;
    private final RandomGenerator random;
    private final List<String> topics = new ArrayList<>(PLAIN);
    private final Map<String, List<ApiKey>> groups = new TreeMap<>();

    /// The values that the node took, by broker key, in the order of [SettingValues#of].
    private final Map<String, List<String>> accepted = new TreeMap<>();

    private String last = "nothing";

    SettingFuzzer(FuzzedNode node, RequestFuzzer requests, Pace pace, RandomGenerator random) {
        this.node = node;
        this.requests = requests;
        this.pace = pace;
        this.random = random;
    }

    /// A topic, group or subscription for each value, so that one restart meets them all.
    void createResources() throws IOException, InterruptedException {
        var wanted = new TreeMap<String, Map<String, String>>();
        for (ConfigKey<?> key : SettingValues.keys(ConfigResource.Type.TOPIC)) {
            for (String value : SettingValues.of(key, node.ports())) {
                var settings = new HashMap<>(Map.of("cleanup.policy", "compact,delete", "segment.ms", "1"));
                settings.put(key.name(), value);
                wanted.put(key.name() + "-" + wanted.size(), settings);
            }
        }
        try (var client = FuzzedNode.connect(node.ports().plain())) {
            last = "the topics' settings";
            topics.addAll(Calls.create(client, wanted));
            assertThat(topics).hasSizeGreaterThan(wanted.size() / 5);
            for (var type : List.of(ConfigResource.Type.GROUP, ConfigResource.Type.CLIENT_METRICS)) {
                for (ConfigKey<?> key : SettingValues.keys(type)) {
                    for (String value : SettingValues.of(key, node.ports())) {
                        var resource = new ConfigResource(type, key.name() + "-" + groups.size());
                        if (set(client, resource, key.name(), value)) {
                            groups.put(resource.name(), story(type, key));
                            Calls.describe(client, resource);
                        }
                    }
                }
            }
        }
    }

    private static List<ApiKey> story(ConfigResource.Type type, ConfigKey<?> key) {
        if (type == ConfigResource.Type.CLIENT_METRICS) {
            return RequestFuzzer.TELEMETRY;
        }
        return key.name().startsWith("consumer")
                ? RequestFuzzer.CONSUMER
                : key.name().startsWith("streams") ? RequestFuzzer.STREAMS : RequestFuzzer.SHARE;
    }

    void useTopics() throws IOException {
        last = "the use of topics";
        try (var client = FuzzedNode.connect(node.ports().plain())) {
            for (int i = 0; i < 2; i++) {
                Calls.produce(client, topics);
                Calls.fetch(client, topics);
            }
        }
    }

    /// @param share of the groups that are used
    void useGroups(double share) throws IOException, InterruptedException {
        last = "the use of groups";
        for (var group : groups.entrySet()) {
            if (random.nextDouble() < share) {
                requests.honestly(group.getKey(), group.getValue());
            }
            pace.pause();
        }
    }

    /// Finds out which values of each broker key the node accepts, without setting them.
    void probeBrokerKeys() throws IOException, InterruptedException {
        try (var client = FuzzedNode.connect(node.ports().plain())) {
            assertThat(Calls.create(client, Map.of(PLAIN.getFirst(), Map.of()))).isEqualTo(PLAIN);
            Set<String> readOnly = Calls.describe(client, ConfigResource.broker(FuzzedNode.ID));
            for (ConfigKey<?> key : SettingValues.keys(ConfigResource.Type.BROKER)) {
                for (String value :
                        readOnly.contains(key.name()) ? List.<String>of() : SettingValues.of(key, node.ports())) {
                    if (Calls.accepts(client, resourceOf(key.name()), key.name(), value)) {
                        accepted.computeIfAbsent(key.name(), _ -> new ArrayList<>())
                                .add(value);
                    }
                }
                pace.pause();
            }
        }
        assertThat(accepted).containsKeys("log.roll.ms", "log.cleaner.threads", "max.connections", "cordoned.log.dirs");
    }

    /// Some keys must be set for all brokers: a limit on connections for this node alone would also close the
    /// controller's listener to the administrator.
    private static ConfigResource resourceOf(String key) {
        return key.startsWith("max.connection") || key.equals("min.insync.replicas")
                ? ConfigResource.brokerDefault()
                : ConfigResource.broker(FuzzedNode.ID);
    }

    /// Sets each accepted value of each broker key on the running node, over a connection that is open before any
    /// limit on connections is set.
    void walkBrokerKeys() throws IOException, InterruptedException {
        try (var client = FuzzedNode.connect(node.ports().plain())) {
            for (var key : accepted.entrySet()) {
                for (String value : key.getValue()) {
                    // Keys that are for one broker only are refused the first time.
                    if (set(client, ConfigResource.brokerDefault(), key.getKey(), value)
                            || set(client, resourceOf(key.getKey()), key.getKey(), value)) {
                        Calls.produce(client, PLAIN);
                        Calls.fetch(client, PLAIN);
                    }
                }
                Calls.describe(client, ConfigResource.broker(FuzzedNode.ID));
                Calls.replace(client, ConfigResource.broker(FuzzedNode.ID), Map.of());
                Calls.replace(client, ConfigResource.brokerDefault(), Map.of("min.insync.replicas", "1"));
            }
        }
    }

    /// Which of its accepted values each broker key gets.
    enum Choice {
        LOWEST,
        HIGHEST,
        RANDOM
    }

    /// Sets all broker keys at once, for a restart.
    void setBrokerKeys(Choice choice) throws IOException {
        var overrides = new HashMap<ConfigResource, Map<String, String>>();
        accepted.forEach((key, values) -> overrides
                .computeIfAbsent(resourceOf(key), _ -> new TreeMap<>())
                .put(
                        key,
                        switch (choice) {
                            case LOWEST -> values.getFirst();
                            case HIGHEST -> values.getLast();
                            case RANDOM -> Extremes.pick(random, values);
                        }));
        last = "the " + choice + " value of every broker key";
        try (var client = FuzzedNode.connect(node.ports().plain())) {
            for (var resource : overrides.entrySet()) {
                assertThat(Calls.replace(client, resource.getKey(), resource.getValue()))
                        .isEqualTo(Errors.NONE);
            }
            Calls.produce(client, PLAIN);
        }
    }

    private boolean set(RawClient client, ConfigResource resource, String key, String value)
            throws IOException, InterruptedException {
        last = key + "=" + value.substring(0, Math.min(value.length(), 60)) + " of " + resource;
        Errors error = Calls.set(client, resource, key, value);
        node.check();
        pace.pause();
        return error == Errors.NONE;
    }

    String lastSetting() {
        return last;
    }
}
