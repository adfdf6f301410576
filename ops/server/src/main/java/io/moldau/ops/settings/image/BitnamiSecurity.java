package io.moldau.ops.settings.image;

import io.moldau.ops.settings.JaasText;
import io.moldau.ops.settings.ListenerList;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The SASL and TLS settings that Bitnami's image derives from its variables for users, passwords and certificates.
/// Explicit settings win. Unlike that image, this one has no default password.
final class BitnamiSecurity {

    private static final String PLAIN_MODULE = "org.apache.kafka.common.security.plain.PlainLoginModule";
    private static final String SCRAM_MODULE = "org.apache.kafka.common.security.scram.ScramLoginModule";
    private static final String MECHANISMS = "sasl.enabled.mechanisms";

    private final Map<String, String> environment;
    private final Map<String, String> settings;
    private final ContainerFiles files;
    private final Set<String> scramUsers = new LinkedHashSet<>();

    BitnamiSecurity(Map<String, String> environment, Map<String, String> settings, ContainerFiles files) {
        this.environment = environment;
        this.settings = settings;
        this.files = files;
    }

    /// A single `KAFKA_CFG_` variable is no sign: files for the other images often have one by mistake.
    static boolean applies(Map<String, String> environment) {
        return environment.containsKey("KAFKA_CFG_LISTENERS")
                || environment.containsKey("KAFKA_CFG_PROCESS_ROLES")
                || environment.containsKey("KAFKA_CLIENT_USERS");
    }

    /// @param hasJaasFile whether a JAAS file has the users
    void apply(boolean hasJaasFile) {
        for (String listener : ListenerList.names(settings)) {
            String protocol = ListenerList.protocol(listener, settings);
            if (protocol.endsWith("SSL")) {
                tls(listener);
            }
            if (protocol.startsWith("SASL_")) {
                settings.putIfAbsent(MECHANISMS, "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512");
                sasl(listener, hasJaasFile || settings.containsKey("sasl.jaas.config"));
            }
        }
        if (!scramUsers.isEmpty()) {
            settings.putIfAbsent("moldau.initial.scram.users", String.join(";", scramUsers));
        }
    }

    private void sasl(String listener, boolean hasLoginModules) {
        String prefix = prefix(listener);
        boolean ofControllers =
                ListenerList.entries(settings, "controller.listener.names").contains(listener);
        String ownMechanism = settings.getOrDefault(
                ofControllers ? "sasl.mechanism.controller.protocol" : "sasl.mechanism.inter.broker.protocol", "");
        if (ofControllers && !ownMechanism.isEmpty()) {
            settings.putIfAbsent(prefix + MECHANISMS, ownMechanism);
        }
        boolean ofNodes = ofControllers || isInterBroker(listener);
        Map<String, String> clients = ofControllers ? Map.of() : clients();
        for (String mechanism : ListenerList.entries(
                settings, settings.containsKey(prefix + MECHANISMS) ? prefix + MECHANISMS : MECHANISMS)) {
            String key = prefix + mechanism.toLowerCase(Locale.ROOT) + ".sasl.jaas.config";
            boolean scram = mechanism.startsWith("SCRAM");
            if (scram) {
                clients.forEach((user, password) -> addScramUser(mechanism, user, password));
            }
            if (hasLoginModules || settings.containsKey(key) || !(scram || mechanism.equals("PLAIN"))) {
                continue;
            }
            Map<String, String> options = new LinkedHashMap<>();
            if (ofNodes) {
                String user = ofControllers
                        ? variable("KAFKA_CONTROLLER_USER", "controller_user")
                        : variable("KAFKA_INTER_BROKER_USER", "user");
                String password = required(ofControllers ? "KAFKA_CONTROLLER_PASSWORD" : "KAFKA_INTER_BROKER_PASSWORD");
                options.put("username", user);
                options.put("password", password);
                if (!scram) {
                    clients.forEach((name, secret) -> options.put("user_" + name, secret));
                    options.put("user_" + user, password);
                } else if (mechanism.equals(ownMechanism)) {
                    addScramUser(mechanism, user, password);
                }
            } else if (!scram) {
                var _ = required("KAFKA_CLIENT_PASSWORDS");
                clients.forEach((name, secret) -> options.put("user_" + name, secret));
            }
            settings.put(key, JaasText.entry(scram ? SCRAM_MODULE : PLAIN_MODULE, "required", options));
        }
    }

    private boolean isInterBroker(String listener) {
        String named = settings.get("inter.broker.listener.name");
        return named != null
                ? named.equalsIgnoreCase(listener)
                : ListenerList.protocol(listener, settings).equals(settings.get("security.inter.broker.protocol"));
    }

    /// A later password of the same user replaces the earlier one.
    private void addScramUser(String mechanism, String user, String password) {
        String start = mechanism + "=[name=" + user + ",";
        scramUsers.removeIf(entry -> entry.startsWith(start));
        scramUsers.add(start + "password=" + password + "]");
    }

    private Map<String, String> clients() {
        List<String> users = list(variable("KAFKA_CLIENT_USERS", "user"));
        List<String> passwords = list(variable("KAFKA_CLIENT_PASSWORDS", ""));
        Map<String, String> clients = new LinkedHashMap<>();
        if (users.size() == passwords.size()) {
            for (int i = 0; i < users.size(); i++) {
                clients.put(users.get(i), passwords.get(i));
            }
        } else if (!passwords.isEmpty() || environment.containsKey("KAFKA_CLIENT_USERS")) {
            files.findings()
                    .error("KAFKA_CLIENT_USERS has " + users.size() + " entries and KAFKA_CLIENT_PASSWORDS has "
                            + passwords.size() + ". Give each user one password.");
        }
        return clients;
    }

    private static List<String> list(String text) {
        List<String> entries = new ArrayList<>(List.of(text.split("[,;\\s]+", -1)));
        entries.removeIf(String::isEmpty);
        return entries;
    }

    private void tls(String listener) {
        String clientAuth = environment.get("KAFKA_TLS_" + listener + "_CLIENT_AUTH");
        if (clientAuth != null) {
            settings.putIfAbsent(prefix(listener) + "ssl.client.auth", clientAuth);
        }
        settings.putIfAbsent("ssl.client.auth", variable("KAFKA_TLS_CLIENT_AUTH", "required"));
        String type = variable("KAFKA_TLS_TYPE", "JKS").toUpperCase(Locale.ROOT);
        boolean pem = type.equals("PEM");
        settings.putIfAbsent("ssl.keystore.type", type);
        settings.putIfAbsent("ssl.truststore.type", type);
        String password = variable("KAFKA_CERTIFICATE_PASSWORD", "");
        if (!password.isEmpty()) {
            settings.putIfAbsent("ssl.key.password", password);
            if (!pem) {
                settings.putIfAbsent("ssl.keystore.password", password);
                settings.putIfAbsent("ssl.truststore.password", password);
            }
        }
        if (pem) {
            certificate("kafka.keystore.key").ifPresent(file -> embed("ssl.keystore.key", file));
            certificate("kafka.keystore.pem").ifPresent(file -> embed("ssl.keystore.certificate.chain", file));
        } else {
            certificate("kafka.keystore.jks")
                    .ifPresent(file -> settings.putIfAbsent("ssl.keystore.location", file.toString()));
        }
        Optional.ofNullable(environment.get("KAFKA_TLS_TRUSTSTORE_FILE"))
                .map(files::at)
                .or(() -> certificate(pem ? "kafka.truststore.pem" : "kafka.truststore.jks"))
                .ifPresent(file -> settings.putIfAbsent("ssl.truststore.location", file.toString()));
    }

    private void embed(String key, Path file) {
        settings.computeIfAbsent(key, _ -> files.content(file, "KAFKA_TLS_TYPE=PEM"));
    }

    private Optional<Path> certificate(String name) {
        return files.firstFile("/bitnami/kafka/config/certs/" + name, "/opt/bitnami/kafka/config/certs/" + name);
    }

    private static String prefix(String listener) {
        return "listener.name." + listener.toLowerCase(Locale.ROOT) + ".";
    }

    private String required(String name) {
        String value = variable(name, "");
        if (value.isEmpty()) {
            files.findings().error("Set " + name + ": a SASL listener needs it, and Moldau has no default password.");
        }
        return value;
    }

    /// `NAME_FILE` names a file with the value, as for Docker's secrets.
    private String variable(String name, String otherwise) {
        String file = environment.getOrDefault(name + "_FILE", "");
        String value =
                file.isEmpty() ? environment.getOrDefault(name, "") : files.content(files.at(file), name + "_FILE");
        return value.isEmpty() ? otherwise : value;
    }
}
