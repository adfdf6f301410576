package io.moldau.ops.settings.image;

import io.moldau.broker.config.MoldauKeys;
import io.moldau.common.config.ConfigException;
import io.moldau.ops.settings.Findings;
import io.moldau.ops.settings.ListenerList;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the container image adds to a node's settings: its own defaults, and what a container of the Apache,
/// Confluent or Bitnami image would have made of the same variables and mounts.
public final class ImageSettings {

    /// Set by the image.
    public static final String MARKER = "MOLDAU_IN_IMAGE";

    private static final String LISTENERS = "listeners";
    private static final String ADVERTISED = "advertised.listeners";
    private static final String LOG_DIRS = "log.dirs";
    private static final String JAAS_OPTION = "-Djava.security.auth.login.config=";

    private final Map<String, String> environment;
    private final ContainerFiles files;
    private final Findings findings;

    /// @param root of the container's file system
    public ImageSettings(Map<String, String> environment, Path root, Findings findings) {
        this.environment = environment;
        this.files = new ContainerFiles(root, findings);
        this.findings = findings;
    }

    public static boolean isImage(Map<String, String> environment) {
        return "true".equals(environment.get(MARKER));
    }

    /// Outside the image these variables often belong to Kafka's tools on the same machine.
    public static void reportIgnored(Map<String, String> environment, Findings findings) {
        new TreeMap<>(environment).forEach((variable, value) -> {
            if ((KafkaVariables.isKafkas(variable, value) && !variable.equals("KAFKA_HOME"))
                    || variable.equals("CLUSTER_ID")) {
                findings.ignoredVariable(
                        variable,
                        "only Moldau's container image reads the variables of Kafka's images and scripts. Use a"
                                + " properties file or MOLDAU_ variables.");
            }
        });
    }

    /// A properties file where the Apache or Bitnami image looks for one.
    public Optional<Path> mountedConfig() {
        return files.firstFile(
                "/mnt/shared/config/server.properties",
                "/bitnami/kafka/config/server.properties",
                "/opt/bitnami/kafka/config/server.properties");
    }

    /// The JAAS file that `KAFKA_OPTS` names, or the one that Bitnami's image would find.
    public Optional<Path> jaasFile() {
        return jvmOptions()
                .filter(option -> option.startsWith(JAAS_OPTION))
                .reduce((_, last) -> last)
                .map(option -> files.at(option.substring(JAAS_OPTION.length()).replaceFirst("^=", "")))
                .or(() -> files.firstFile(
                        "/bitnami/kafka/config/kafka_jaas.conf", "/opt/bitnami/kafka/config/kafka_jaas.conf"));
    }

    private Stream<String> jvmOptions() {
        return Stream.of(environment
                        .getOrDefault("KAFKA_OPTS", "")
                        .replace("\"", "")
                        .split("\\s+"))
                .filter(option -> !option.isEmpty());
    }

    /// Puts Kafka's variables over the settings of a file.
    public void addVariables(Map<String, String> settings) {
        Map<String, String> variables = KafkaVariables.settings(environment, findings);
        settings.putAll(variables);
        if (variables.containsKey(ADVERTISED)
                && !ListenerList.entries(settings, "process.roles").equals(List.of("CONTROLLER"))) {
            settings.putIfAbsent(LISTENERS, variables.get(ADVERTISED).replaceAll("://[^,]*:", "://0.0.0.0:"));
        }
        for (String store : List.of("KEYSTORE", "TRUSTSTORE")) {
            secretFile("KAFKA_SSL_" + store + "_FILENAME")
                    .ifPresent(file -> settings.put(sslKey(store, "location"), file.toString()));
        }
        for (String store : List.of("KEY", "KEYSTORE", "TRUSTSTORE")) {
            String variable = "KAFKA_SSL_" + store + "_CREDENTIALS";
            secretFile(variable)
                    .ifPresent(file -> settings.put(sslKey(store, "password"), files.content(file, variable)));
        }
        if (BitnamiSecurity.applies(environment)) {
            new BitnamiSecurity(environment, settings, files).apply(jaasFile().isPresent());
        }
        if (jvmOptions().anyMatch(option -> !option.startsWith("-D"))) {
            findings.warning("Only the -D options of KAFKA_OPTS are used. Put Java agents and other options into"
                    + " MOLDAU_JVM_OPTS.");
        }
    }

    private Optional<Path> secretFile(String variable) {
        return Optional.ofNullable(environment.get(variable))
                .filter(name -> !name.isBlank())
                .map(name -> files.at("/etc/kafka/secrets/" + name));
    }

    private static String sslKey(String store, String property) {
        return "ssl." + store.toLowerCase(Locale.ROOT) + "." + property;
    }

    /// Loopback, a node's default, is unreachable from outside the container. Who may connect is decided by
    /// publishing the port.
    public static void addDefaultListener(Map<String, String> settings) {
        if (settings.getOrDefault(LISTENERS, "").isEmpty()) {
            settings.put(LISTENERS, "PLAINTEXT://:9092");
            if (settings.getOrDefault(ADVERTISED, "").isEmpty()) {
                settings.put(ADVERTISED, "PLAINTEXT://localhost:9092");
            }
            settings.merge(
                    MoldauKeys.ALLOW_ANONYMOUS_LISTENERS.name(),
                    "PLAINTEXT",
                    (others, own) -> others.isEmpty() ? own : own + "," + others);
        }
    }

    /// Whether `MOLDAU_LOG_DIRS` has the value that the image gives it, so that the user has not chosen it.
    public static boolean isDefaultData(@Nullable String logDirs) {
        return DataVolumes.OWN.equals(logDirs);
    }

    /// Chooses the data directory unless the user has, checks it, and gives a new one the cluster id.
    ///
    /// @param named the directories that Kafka's variables or a mounted file name
    public void addData(Map<String, String> settings, boolean chosen, @Nullable String named) {
        var volumes = new DataVolumes(files);
        if (!chosen) {
            settings.put(LOG_DIRS, volumes.choose(named));
        }
        volumes.check(settings);
        // In Kafka's images the id is an argument of the format step, which a used directory skips.
        if (DataVolumes.directories(settings.getOrDefault(LOG_DIRS, "")).stream()
                .noneMatch(DataVolumes::hasData)) {
            Stream.of("CLUSTER_ID", "KAFKA_KRAFT_CLUSTER_ID", "KAFKA_CLUSTER_ID")
                    .filter(variable -> !environment.getOrDefault(variable, "").isBlank())
                    .filter(variable -> !variable.equals("KAFKA_CLUSTER_ID") || BitnamiSecurity.applies(environment))
                    .findFirst()
                    .ifPresent(variable -> addClusterId(variable, settings));
        }
    }

    private void addClusterId(String variable, Map<String, String> settings) {
        try {
            settings.putIfAbsent(
                    MoldauKeys.CLUSTER_ID.name(), MoldauKeys.CLUSTER_ID.parse(environment.getOrDefault(variable, "")));
        } catch (ConfigException _) {
            findings.ignoredVariable(
                    variable, "a cluster id is 22 characters of URL-safe base64. The controllers choose one.");
        }
    }
}
