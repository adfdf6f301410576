package io.moldau.broker.config;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.moldau.common.config.ConfigKey;
import io.moldau.common.config.ConfigSchema;
import io.moldau.common.config.ConfigType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Keys of a client metrics subscription (KIP-714).
public final class ClientMetricsConfigKeys {

    public static final String INSTANCE_ID = "client_instance_id";
    public static final String CLIENT_ID = "client_id";
    public static final String SOFTWARE_NAME = "client_software_name";
    public static final String SOFTWARE_VERSION = "client_software_version";
    public static final String SOURCE_ADDRESS = "client_source_address";
    public static final String SOURCE_PORT = "client_source_port";

    private static final Set<String> SELECTORS =
            Set.of(INSTANCE_ID, CLIENT_ID, SOFTWARE_NAME, SOFTWARE_VERSION, SOURCE_ADDRESS, SOURCE_PORT);

    public static final ConfigKey<Integer> INTERVAL_MS = ConfigKey.of(
                    "interval.ms", ConfigType.intBetween(100, 3_600_000))
            .defaultTo(300_000)
            .describedAs("How often matching clients push their metrics.");

    public static final ConfigKey<List<String>> MATCH = ConfigKey.of(
                    "match",
                    ConfigType.list().checked(ClientMetricsConfigKeys::selectors, "selector=regular expression pairs"))
            .defaultTo(List.of())
            .describedAs("Selects the clients of the subscription, as pairs of an attribute and a regular"
                    + " expression that must match all of it: `client_id=app-.*`. Also"
                    + " `client_instance_id`, `client_software_name`, `client_software_version`,"
                    + " `client_source_address` and `client_source_port`. Empty for all clients.");

    public static final ConfigKey<List<String>> METRICS = ConfigKey.of("metrics", ConfigType.list())
            .defaultTo(List.of())
            .describedAs("Prefixes of the metrics wanted, such as `org.apache.kafka.producer.`; `*` for all.");

    /// In the order of the documentation.
    static final List<KnownKey> ALL = List.of(
            KnownKey.used(INTERVAL_MS).clusterWide(),
            KnownKey.used(MATCH).clusterWide(),
            KnownKey.used(METRICS).clusterWide());

    public static final ConfigSchema SCHEMA = KnownKey.schema(ALL);

    private ClientMetricsConfigKeys() {}

    private static String selectors(List<String> pairs) {
        for (String pair : pairs) {
            int equals = pair.indexOf('=');
            if (equals < 0 || !SELECTORS.contains(pair.substring(0, equals).strip())) {
                return "'" + pair + "' must be one of "
                        + SELECTORS.stream().sorted().toList() + " with = and a regular expression";
            }
            try {
                ClientPatterns.compile(pair.substring(equals + 1).strip());
            } catch (PatternSyntaxException e) {
                return "'" + pair + "' is not a valid RE2 regular expression: " + e.getDescription();
            }
        }
        return "";
    }

    /// The expressions of a valid [#MATCH], by selector. RE2 matches in time that grows with the text only: clients
    /// choose their names themselves.
    public static Map<String, Pattern> expressions(List<String> match) {
        Map<String, Pattern> expressions = new LinkedHashMap<>();
        for (String pair : match) {
            int equals = pair.indexOf('=');
            expressions.put(
                    pair.substring(0, equals).strip(),
                    ClientPatterns.compile(pair.substring(equals + 1).strip()));
        }
        return expressions;
    }
}
