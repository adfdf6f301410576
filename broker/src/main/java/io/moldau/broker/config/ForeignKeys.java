package io.moldau.broker.config;

import io.moldau.common.config.ConfigKey;
import io.moldau.common.config.ConfigSchema;
import io.moldau.common.config.Units;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Decides about a static setting that is not a key of a node. Kafka ignores all of them. Here a likely typo, and a
/// key that asks for security or durability, stop the start; the others get a warning. Pure.
public final class ForeignKeys {

    public sealed interface Verdict {
        /// @param reason what such keys are; keys with the same reason share one warning
        record Ignored(String reason) implements Verdict {}

        /// @param message names the key, but not its value
        record Refused(String message) implements Verdict {}
    }

    private static final String ZOOKEEPER = "ZooKeeper settings, which Apache Kafka removed in 4.0.";
    /// The first remedy keeps the present behavior: a corrected retention would delete records at the start.
    private static final String NO_EFFECT =
            " Apache Kafka ignores it: on an existing cluster, remove it to keep the present retention.";

    private static final String UNKNOWN = "not known to Apache Kafka or Moldau; a plug-in's, perhaps.";

    private static final Set<String> REMOVED = words("""
            advertised.host.name advertised.port host.name port broker.id.generation.enable reserved.broker.max.id
            control.plane.listener.name controlled.shutdown.max.retries controlled.shutdown.retry.backoff.ms
            controller.message.queue.size inter.broker.protocol.version leader.imbalance.per.broker.percentage
            log.message.format.version message.format.version log.message.downconversion.enable
            log.message.timestamp.difference.max.ms metrics.jmx.blacklist metrics.jmx.whitelist
            auto.include.jmx.reporter offsets.commit.required.acks quota.consumer.default quota.producer.default
            replica.lag.max.messages log.delete.delay.ms log.cleanup.interval.mins group.coordinator.new.enable
            group.share.enable group.share.max.groups eligible.leader.replicas.enable
            unstable.metadata.versions.enable metadata.migration.min.batch.size
            """);

    private static final Set<String> OF_CLIENTS = words("""
            acks auto.commit.interval.ms auto.offset.reset batch.size bootstrap.server bootstrap.servers buffer.memory
            client.dns.lookup client.id client.rack default.api.timeout.ms delivery.timeout.ms enable.auto.commit
            enable.idempotence fetch.max.wait.ms fetch.message.max.bytes fetch.min.bytes group.id group.instance.id
            group.protocol heartbeat.interval.ms isolation.level key.deserializer key.serializer linger.ms
            max.block.ms max.in.flight.requests.per.connection max.partition.fetch.bytes max.poll.interval.ms
            max.poll.records max.request.size metadata.max.age.ms partition.assignment.strategy partitioner.class
            receive.buffer.bytes reconnect.backoff.max.ms reconnect.backoff.ms retries retry.backoff.max.ms
            retry.backoff.ms sasl.mechanism sasl.mechanisms sasl.password sasl.username schema.registry.url
            security.protocol send.buffer.bytes session.timeout.ms transaction.timeout.ms transactional.id
            value.deserializer value.serializer
            """);

    /// Reporters and tools. Their TLS and SASL keys configure their own clients, and protect nothing of the node.
    private static final Pattern OBSERVERS = Pattern.compile("(cruise\\.control|kafka\\.(csv|graphite|http|timeline)"
            + "|external\\.kafka|prometheus|strimzi\\.metrics|metrics\\.jmx|client\\.quota\\.callback"
            + "|confluent\\.(metrics|telemetry|support|license|balancer|reporters|monitoring|consumer\\.lag))(\\..*)?");

    private static final Pattern VENDORS = Pattern.compile(
            "(confluent|kafka\\.rest|ldap|ranger|opa|strimzi|oauth|aiven|cloudera|redpanda|automq|s3)\\..*");

    private static final Pattern PROTECTION = Pattern.compile("(^|[._-])(ssl|tls|mtls|sasl|jaas|kerberos|o?auth\\w*"
            + "|acls?|rbac|ldap|ranger|opa|super|secur\\w+|encrypt\\w*|fips|audit\\w*|password|secret|policy|validat\\w+"
            + "|interceptor|tier\\w*|s3|placement|durability|retention|flush|fsync|insync|unclean|backup)([._-]|$)");

    /// How a vendor's own topic is laid out, which does not turn its feature on.
    private static final Pattern TOPIC_LAYOUT =
            Pattern.compile(".*\\.(replication\\.factor|replicas|min\\.isr|partitions)");

    private static final Pattern SWITCH = Pattern.compile(".*\\.(enable|enabled|feature)");
    private static final Pattern WELL_FORMED = Pattern.compile("[\\w-]+(\\.[\\w-]+)+");

    private static final int SHOWN_OF_BARE_LINE = 4;

    private ForeignKeys() {}

    private static Set<String> words(String text) {
        return Set.of(text.strip().split("\\s+"));
    }

    /// @param name one that [NodeConfig#knows] does not know
    public static Verdict judge(String name, String value) {
        Verdict listed = listed(name, value);
        if (listed != null) {
            return listed;
        }
        String lower = name.toLowerCase(Locale.ROOT);
        boolean off = value.isBlank()
                || (SWITCH.matcher(lower).matches() && value.strip().equalsIgnoreCase("false"));
        boolean protects = !off && PROTECTION.matcher(lower).find();
        if (VENDORS.matcher(name).matches()) {
            return protects && !TOPIC_LAYOUT.matcher(name).matches()
                    ? unsafe(name)
                    : new Verdict.Ignored(
                            "settings of a vendor's distribution or plug-in, which Moldau does not have.");
        }
        String meant = meant(lower);
        if (meant != null) {
            return new Verdict.Refused("Unknown configuration " + visible(name) + "."
                    + (isRetention(meant) ? NO_EFFECT : "") + " The nearest valid name is " + meant + "."
                    + Units.warning(name, meant));
        }
        if (name.startsWith("moldau.")) {
            return new Verdict.Refused("Unknown configuration " + name + ". Moldau has no such key.");
        }
        if (!WELL_FORMED.matcher(name).matches()) {
            return new Verdict.Refused("Unknown configuration " + visible(withoutSecret(name, value))
                    + ". If the line continues a value, end"
                    + " the line before it with a backslash; if it is a comment, begin it with #.");
        }
        return protects ? unsafe(name) : new Verdict.Ignored(UNKNOWN);
    }

    private static @Nullable Verdict listed(String name, String value) {
        if (name.equals("zookeeper.metadata.migration.enable") && value.strip().equalsIgnoreCase("true")) {
            return new Verdict.Refused(name + "=true: Moldau cannot take part in a migration from ZooKeeper. Finish it"
                    + " with Apache Kafka 3.9, then run 'moldau adopt'.");
        }
        if (name.equals("delegation.token.master.key")) {
            return new Verdict.Refused("Apache Kafka removed " + name + ". Rename it to delegation.token.secret.key.");
        }
        if (name.startsWith("zookeeper.") || name.startsWith("password.encoder.")) {
            return new Verdict.Ignored(ZOOKEEPER);
        }
        if (REMOVED.contains(name)) {
            return new Verdict.Ignored("removed from Apache Kafka, which ignores them too.");
        }
        if (name.equals("cluster.id")) {
            return new Verdict.Ignored("an argument of kafka-storage.sh format. To fix the id, set moldau.cluster.id.");
        }
        if (BrokerConfigKeys.find(name) != null) {
            return new Verdict.Ignored("only valid as dynamic settings. Use 'moldau configs set broker'.");
        }
        if (OF_CLIENTS.contains(name) || isOfClients(name)) {
            return new Verdict.Ignored("client settings, which have no effect on a broker.");
        }
        if (OBSERVERS.matcher(name).matches()) {
            return new Verdict.Ignored("settings of a vendor's tool or a metrics plug-in, which Moldau does not run.");
        }
        ConfigKey<?> ofTopics = TopicConfigKeys.SCHEMA.key(name);
        if (ofTopics != null && !ofTopics.synonyms().isEmpty()) {
            String reason = "a topic setting. The brokers' default for it is "
                    + ofTopics.synonyms().getFirst() + ".";
            if (name.contains("retention")) {
                return new Verdict.Refused(name + " is a topic setting." + NO_EFFECT + " Setting "
                        + ofTopics.synonyms().getFirst()
                        + " instead applies the value to all topics that do not set their own.");
            }
            return PROTECTION.matcher(name).find()
                    ? new Verdict.Refused(name + " is " + reason + " Use that key.")
                    : new Verdict.Ignored(reason);
        }
        return null;
    }

    /// Whether correcting a name to this one can delete what an existing cluster keeps.
    private static boolean isRetention(String key) {
        return !key.startsWith("moldau.") && (key.contains("retention") || key.equals("log.cleanup.policy"));
    }

    private static boolean isOfClients(String prefixed) {
        return (prefixed.startsWith("producer.") || prefixed.startsWith("consumer."))
                && OF_CLIENTS.contains(prefixed.substring(prefixed.indexOf('.') + 1));
    }

    /// The key that a name is a slip for: a few wrong characters, other separators, or a first or last word left out.
    public static @Nullable String meant(String name) {
        String dotted = name.replace('_', '.').replace('-', '.');
        List<String> names = NodeConfig.keyNames();
        String near = ConfigSchema.near(dotted, names);
        if (near != null || !dotted.contains(".")) {
            return near;
        }
        return names.stream()
                .filter(known -> known.substring(known.indexOf('.') + 1).equals(dotted)
                        || known.substring(0, Math.max(0, known.lastIndexOf('.')))
                                .equals(dotted))
                .findFirst()
                .orElse(null);
    }

    private static Verdict unsafe(String name) {
        return new Verdict.Refused("Configuration " + name + " is not supported, and ignoring it could weaken security"
                + " or durability. Remove it if the node may run without what it configures.");
    }

    /// A line without a value may be the rest of a private key or a password, so only its start is shown.
    private static String withoutSecret(String name, String value) {
        boolean bare = value.isBlank() || value.strip().equals("=");
        return bare && name.length() > SHOWN_OF_BARE_LINE ? name.substring(0, SHOWN_OF_BARE_LINE) + "[...]" : name;
    }

    /// A no-break space or a zero-width character would otherwise look like nothing.
    private static String visible(String name) {
        var text = new StringBuilder();
        name.chars().forEach(c -> text.append(c > ' ' && c < 0x7f ? Character.toString(c) : "\\u%04x".formatted(c)));
        return text.toString();
    }

    /// One warning for each reason.
    static List<String> warnings(Map<String, String> reasonsByKey) {
        Map<String, List<String>> keysByReason = new LinkedHashMap<>();
        reasonsByKey.forEach((key, reason) ->
                keysByReason.computeIfAbsent(reason, _ -> new ArrayList<>()).add(key));
        return keysByReason.entrySet().stream()
                .map(entry -> "Ignoring " + String.join(", ", entry.getValue()) + ": " + entry.getKey())
                .toList();
    }
}
