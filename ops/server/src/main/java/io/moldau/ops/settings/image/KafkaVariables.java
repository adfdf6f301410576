package io.moldau.ops.settings.image;

import io.moldau.broker.config.ForeignKeys;
import io.moldau.broker.config.NodeConfig;
import io.moldau.ops.settings.Findings;
import io.moldau.ops.settings.ListenerList;
import io.moldau.ops.settings.VariableNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Turns `KAFKA_NUM_PARTITIONS` (Apache, Confluent) and `KAFKA_CFG_NUM_PARTITIONS` (Bitnami) into `num.partitions`.
/// Pure.
final class KafkaVariables {

    static final String PREFIX = "KAFKA_";
    static final String BITNAMI_PREFIX = "KAFKA_CFG_";

    private static final String LISTENER = "listener.name.";

    /// Read by the image's entry point or by another class of this package, or only descriptive.
    private static final Pattern READ_ELSEWHERE =
            Pattern.compile("KAFKA_(HEAP_OPTS|OPTS|LOG4J_ROOT_LOGLEVEL|VERSION|HOME"
                    + "|ENABLE_KRAFT|KRAFT_MODE|KRAFT_CLUSTER_ID|SSL_(KEY|KEYSTORE|TRUSTSTORE)_(FILENAME|CREDENTIALS)"
                    + "|(CLIENT_(USERS|PASSWORDS)|(INTER_BROKER|CONTROLLER)_(USER|PASSWORD)|CERTIFICATE_PASSWORD)(_FILE)?"
                    + "|TLS_(TYPE|TRUSTSTORE_FILE|(\\w+_)?CLIENT_AUTH))");

    private KafkaVariables() {}

    /// Whether the variable is one of those images', and not what Kubernetes says about a service called kafka.
    static boolean isKafkas(String variable, String value) {
        return variable.startsWith(PREFIX) && !VariableNames.describesService(variable, value);
    }

    /// `KAFKA_CFG_` wins where both forms set a key.
    static Map<String, String> settings(Map<String, String> environment, Findings findings) {
        Map<String, String> settings = new LinkedHashMap<>();
        Map<String, String> bitnami = new LinkedHashMap<>();
        new TreeMap<>(environment).forEach((variable, value) -> {
            if (!isKafkas(variable, value) || READ_ELSEWHERE.matcher(variable).matches()) {
                return;
            }
            boolean prefixed = variable.startsWith(BITNAMI_PREFIX);
            String prefix = prefixed ? BITNAMI_PREFIX : PREFIX;
            String key = VariableNames.key(variable.substring(prefix.length()));
            // The rule about ZooKeeper needs to see this key.
            if (NodeConfig.knows(key) || key.equals("zookeeper.connect")) {
                (prefixed ? bitnami : settings).put(key, value.strip());
            } else if (!(variable.equals("KAFKA_CLUSTER_ID") && BitnamiSecurity.applies(environment))) {
                report(variable, prefix, key, value, findings);
            }
        });
        settings.putAll(bitnami);
        settings.remove("advertised.listeners", "");
        return withListenerNames(settings);
    }

    private static void report(String variable, String prefix, String key, String value, Findings findings) {
        String reason = whyIgnored(variable);
        if (reason != null) {
            findings.ignoredVariable(variable, reason);
        } else if (variable.endsWith("_COMMAND")) {
            findings.error("The environment variable " + variable + " is not supported: the image runs no commands to"
                    + " compute settings. Set the value itself.");
        } else {
            switch (ForeignKeys.judge(key, value)) {
                case ForeignKeys.Verdict.Ignored(String why) -> findings.ignoredVariable(variable, why);
                case ForeignKeys.Verdict.Refused(String message) -> {
                    String meant = ForeignKeys.meant(key);
                    if (meant == null && !key.contains(".")) {
                        findings.ignoredVariable(variable, "not a broker setting.");
                    } else {
                        findings.error("Environment variable " + variable + ": " + message
                                + (meant == null
                                        ? ""
                                        : " Its variable is " + prefix + VariableNames.variable(meant) + "."));
                    }
                }
            }
        }
    }

    private static @Nullable String whyIgnored(String variable) {
        String name = variable.substring(PREFIX.length());
        if (name.startsWith("JMX_")) {
            return "Moldau has no JMX metrics. Scrape /metrics on the admin listener.";
        }
        if (name.contains("LOG4J")) {
            return "Moldau does not use Log4j. Set MOLDAU_LOG_LEVEL and MOLDAU_LOG_FORMAT.";
        }
        if (name.endsWith("_OPTS")) {
            return "Moldau chooses its own JVM options. Add others in MOLDAU_JVM_OPTS.";
        }
        if (name.equals("INITIAL_CONTROLLERS") || name.startsWith("SKIP_")) {
            return "Moldau has no format step.";
        }
        if (name.equals("CREATE_TOPICS")) {
            return "the image creates no topics. Run 'moldau topics create'.";
        }
        if (name.equals("CLIENT_LISTENER_NAME") || name.equals("CLIENT_SASL_MECHANISM")) {
            return "the image writes no client configuration files.";
        }
        return null;
    }

    /// In a variable, the `_` of a listener's name and the `-` of a mechanism look like dots.
    private static Map<String, String> withListenerNames(Map<String, String> settings) {
        List<String> names = new ArrayList<>(ListenerList.names(settings));
        names.sort(Comparator.comparingInt(String::length).reversed());
        Map<String, String> corrected = new LinkedHashMap<>();
        settings.forEach(
                (key, value) -> corrected.put(key.startsWith(LISTENER) ? withListenerName(key, names) : key, value));
        return corrected;
    }

    private static String withListenerName(String key, List<String> names) {
        String rest = key.substring(LISTENER.length()).replace("scram.sha.", "scram-sha-");
        for (String name : names) {
            String lower = name.toLowerCase(Locale.ROOT);
            String dotted = lower.replace('_', '.').replace('-', '.') + ".";
            if (rest.startsWith(dotted)) {
                return LISTENER + lower + "." + rest.substring(dotted.length());
            }
        }
        return LISTENER + rest;
    }
}
