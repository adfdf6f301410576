package io.moldau.ops.fuzz;

import io.moldau.broker.config.BrokerConfigKeys;
import io.moldau.broker.config.ClientMetricsConfigKeys;
import io.moldau.broker.config.GroupConfigKeys;
import io.moldau.broker.config.MoldauKeys;
import io.moldau.broker.config.TopicConfigKeys;
import io.moldau.common.config.ConfigKey;
import io.moldau.metadata.image.ConfigResource;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The settings that there are, and the extremes of each.
final class SettingValues {

    private static final Pattern ADDRESS_KEY =
            Pattern.compile("listeners?$|url|endpoint|servers|voters|per\\.ip\\.overrides");
    private static final Pattern WORD = Pattern.compile("-?\\d+|[A-Za-z_][\\w-]*");
    private static final long MAX_RESERVE_BYTES = 1 << 20;

    private static final List<String> TEXTS = List.of(
            "",
            ",",
            "*",
            "\0",
            "x".repeat(Short.MAX_VALUE),
            "a,".repeat(16_000),
            "compact,delete",
            "0:1",
            "99999999999:1",
            "2147483647:1",
            "t0",
            "by_duration:PT0S",
            "by_duration:PT9223372036854775807S",
            "client_id=.*",
            "client_id=((a{1000}){1000}){1000}");

    private SettingValues() {}

    static List<ConfigKey<?>> keys(ConfigResource.Type type) {
        return switch (type) {
            case TOPIC -> List.copyOf(TopicConfigKeys.SCHEMA.keys());
            case GROUP -> List.copyOf(GroupConfigKeys.SCHEMA.keys());
            case CLIENT_METRICS -> List.copyOf(ClientMetricsConfigKeys.SCHEMA.keys());
            case BROKER, BROKER_LOGGER -> {
                List<ConfigKey<?>> keys = new ArrayList<>(BrokerConfigKeys.SCHEMA.keys());
                keys.add(BrokerConfigKeys.LEADER_REPLICATION_THROTTLED_RATE);
                keys.add(BrokerConfigKeys.FOLLOWER_REPLICATION_THROTTLED_RATE);
                keys.add(BrokerConfigKeys.REPLICA_ALTER_LOG_DIRS_IO_MAX_BYTES_PER_SECOND);
                yield keys;
            }
        };
    }

    /// Whether a low value keeps clients out, as it should.
    static boolean limitsConnections(ConfigKey<?> key) {
        return key.name().startsWith("max.connection");
    }

    /// Numbers come in ascending order. A key that can make a node dial, listen or resolve a name gets only the
    /// test's own loopback address.
    static List<String> of(ConfigKey<?> key, FuzzedNode.Ports ports) {
        if (ADDRESS_KEY.matcher(key.name()).find()) {
            String address = FuzzedNode.HOST + ":" + ports.sink();
            return key.name().endsWith("overrides")
                    ? List.of("", FuzzedNode.HOST + ":0", FuzzedNode.HOST + ":9999999999")
                    : List.of("", address, "PLAINTEXT://" + address, "http://" + address);
        }
        List<String> allowed = WORD.matcher(key.type().allowed())
                .results()
                .map(word -> word.group())
                .toList();
        return switch (key.type().kind()) {
            case BOOLEAN -> List.of("", "false", " TRUE ");
            case SHORT, INT, LONG -> numbers(key, allowed);
            case DOUBLE -> Extremes.DOUBLES.stream().map(String::valueOf).toList();
            case STRING, LIST, CLASS, PASSWORD ->
                Stream.concat(TEXTS.stream(), allowed.stream()).toList();
        };
    }

    private static List<String> numbers(ConfigKey<?> key, List<String> allowed) {
        var numbers = new TreeSet<>(List.of(
                Long.MIN_VALUE, (long) Integer.MIN_VALUE, -2L, -1L, 0L, 1L, (long) Integer.MAX_VALUE, Long.MAX_VALUE));
        Stream.concat(allowed.stream(), groupLimits(key))
                .filter(word -> word.matches("-?\\d+"))
                .map(Long::parseLong)
                .forEach(bound -> numbers.addAll(List.of(bound - 1, bound, bound + 1)));
        if (key.equals(MoldauKeys.STORAGE_RESERVE_BYTES)) {
            // A reserve that fits on the disk is really written.
            numbers.removeIf(bytes -> bytes > MAX_RESERVE_BYTES && bytes < Long.MAX_VALUE);
        }
        return numbers.stream().map(String::valueOf).toList();
    }

    /// The bounds that brokers put on a group's key.
    private static Stream<String> groupLimits(ConfigKey<?> key) {
        return Stream.of(".min.", ".max.")
                .map(bound -> BrokerConfigKeys.SCHEMA.key("group." + key.name().replaceFirst("\\.(num\\.)?", bound)))
                .flatMap(limit -> limit == null ? Stream.empty() : Stream.ofNullable(limit.defaultText()));
    }
}
