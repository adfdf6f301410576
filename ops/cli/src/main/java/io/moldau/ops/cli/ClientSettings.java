package io.moldau.ops.cli;

import io.moldau.ops.report.Words;
import io.moldau.ops.settings.PropertiesFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.config.SaslConfigs;

/// Reads client properties, and names mistakes that Kafka's client would report late or not at all. Functions.
final class ClientSettings {

    private static final Set<String> MECHANISMS =
            Set.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "GSSAPI", "OAUTHBEARER");
    private static final List<String> PROTOCOLS = List.of("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL");

    /// A key of kcat and librdkafka, which Kafka's Java client ignores.
    ///
    /// @param ours the key that has to be there instead
    private record Foreign(String key, String ours, String remedy) {}

    private static final String JAAS = "Write sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule"
            + " required username=\"NAME\" password=\"PASSWORD\"; (for SCRAM the class is"
            + " org.apache.kafka.common.security.scram.ScramLoginModule).";

    private static final List<Foreign> FOREIGN = List.of(
            new Foreign("sasl.username", "sasl.jaas.config", JAAS),
            new Foreign("sasl.password", "sasl.jaas.config", JAAS),
            new Foreign("sasl.mechanisms", "sasl.mechanism", "Write sasl.mechanism instead."),
            new Foreign(
                    "ssl.ca.location",
                    "ssl.truststore.location",
                    "Write ssl.truststore.location=FILE and ssl.truststore.type=PEM."),
            new Foreign(
                    "ssl.certificate.location",
                    "ssl.keystore.location",
                    "Put key and certificate into one file, and write ssl.keystore.location=FILE and ssl.keystore.type=PEM."));

    private ClientSettings() {}

    static Map<String, String> read(Path file) {
        try {
            return PropertiesFile.read(file);
        } catch (IOException e) {
            throw new ToolException(
                    "The --command-config file " + file + " cannot be read: "
                            + (e instanceof NoSuchFileException ? "it does not exist" : Words.clause(e.getMessage()))
                            + ".",
                    "Name a readable Java properties file.");
        }
    }

    /// Empty if the settings have none.
    static String address(Map<String, String> settings) {
        return settings.getOrDefault(
                AdminClientConfig.BOOTSTRAP_CONTROLLERS_CONFIG,
                settings.getOrDefault(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, ""));
    }

    /// A new address replaces the old one of either kind, because a client takes brokers or controllers.
    static void override(Map<String, String> settings, Map<String, String> changes) {
        if (!address(changes).isEmpty()) {
            settings.remove(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG);
            settings.remove(AdminClientConfig.BOOTSTRAP_CONTROLLERS_CONFIG);
        }
        settings.putAll(changes);
    }

    /// In upper case; Kafka's client takes either.
    static String protocol(Map<?, ?> settings) {
        return Objects.toString(settings.get(AdminClientConfig.SECURITY_PROTOCOL_CONFIG), "PLAINTEXT")
                .strip()
                .toUpperCase(Locale.ROOT);
    }

    /// @throws ToolException if no client could connect with them
    static void check(Map<String, String> settings) {
        String protocol = protocol(settings);
        if (!PROTOCOLS.contains(protocol)) {
            throw new ToolException(
                    "The client setting security.protocol=" + settings.get(AdminClientConfig.SECURITY_PROTOCOL_CONFIG)
                            + " is invalid.",
                    "Use one of " + String.join(", ", PROTOCOLS) + ", without quotes or a comment after it.");
        }
        for (Foreign foreign : FOREIGN) {
            boolean needed = foreign.key().startsWith("sasl.") ? protocol.startsWith("SASL") : protocol.endsWith("SSL");
            if (needed && settings.containsKey(foreign.key()) && !settings.containsKey(foreign.ours())) {
                throw new ToolException(
                        "The client setting " + foreign.key() + " belongs to kcat and librdkafka; this command takes"
                                + " the settings of Kafka's Java client.",
                        foreign.remedy());
            }
        }
        String mechanism = settings.getOrDefault(SaslConfigs.SASL_MECHANISM, "");
        String upperCase = mechanism.toUpperCase(Locale.ROOT);
        if (protocol.startsWith("SASL") && !mechanism.equals(upperCase) && MECHANISMS.contains(upperCase)) {
            throw new ToolException(
                    "The client setting sasl.mechanism=" + mechanism
                            + " is invalid: mechanism names are case-sensitive.",
                    "Write sasl.mechanism=" + upperCase + ".");
        }
    }
}
