package io.moldau.ops.cli;

import io.moldau.ops.text.PlainText;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// The options that say which cluster is meant, the same for every command.
public final class ClusterOptions {

    private static final String DEFAULT_SERVER = "localhost:9092";
    private static final int DEFAULT_TIMEOUT_SECONDS = 30;

    @Option(
            names = {"-b", "--bootstrap-server"},
            paramLabel = "HOST:PORT",
            description = "Brokers to connect to, separated by commas (default: " + DEFAULT_SERVER + ").")
    private @Nullable String servers;

    @Option(
            names = {"-B", "--bootstrap-controller"},
            paramLabel = "HOST:PORT",
            description = "Controllers to connect to instead.")
    private @Nullable String controllers;

    @Option(
            names = "--command-config",
            paramLabel = "FILE",
            description = "Kafka client properties, such as those for TLS and SASL.")
    private @Nullable Path config;

    @Option(
            names = "--profile",
            paramLabel = "NAME",
            description = "A stored address and client settings; see 'moldau profile'.")
    private @Nullable String profile;

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "How long to wait for the cluster (default: " + DEFAULT_TIMEOUT_SECONDS + ").")
    private @Nullable Integer timeoutSeconds;

    @Option(names = "--json", description = "Print JSON.")
    private boolean json;

    private boolean profileNoted;

    public boolean json() {
        return json;
    }

    boolean hasTimeout() {
        return timeoutSeconds != null;
    }

    public Properties properties() {
        return properties(timeoutSeconds == null ? DEFAULT_TIMEOUT_SECONDS : timeoutSeconds);
    }

    public Properties properties(int seconds) {
        if (servers != null && controllers != null) {
            throw new ToolException(
                    "--bootstrap-server and --bootstrap-controller exclude each other.", "Give one of the two.");
        }
        var properties = new Properties();
        Map<String, String> given = config == null ? Map.of() : ClientSettings.read(config);
        Map<String, String> settings = new HashMap<>(profile(given));
        ClientSettings.override(settings, given);
        if (controllers != null) {
            ClientSettings.override(settings, Map.of(AdminClientConfig.BOOTSTRAP_CONTROLLERS_CONFIG, controllers));
        } else if (servers != null) {
            ClientSettings.override(settings, Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, servers));
        } else if (!settings.containsKey(AdminClientConfig.BOOTSTRAP_CONTROLLERS_CONFIG)) {
            settings.putIfAbsent(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, DEFAULT_SERVER);
        }
        ClientSettings.check(settings);
        properties.putAll(settings);
        String timeoutMs = Long.toString(Math.max(1, seconds) * 1000L);
        properties.put(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, timeoutMs);
        properties.put(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, timeoutMs);
        properties.put(AdminClientConfig.ENABLE_METRICS_PUSH_CONFIG, "false");
        return properties;
    }

    /// The settings of the profile that applies; none if no profile does.
    private Map<String, String> profile(Map<String, String> given) {
        CommandSpec spec = Objects.requireNonNull(command);
        Machine machine = ((Tool) spec.root().userObject()).machine();
        var profiles = new Profiles(machine);
        if (profile != null) {
            return profiles.read(profile);
        }
        String variable = machine.environment().getOrDefault(Profiles.VARIABLE, "");
        String name = variable.isEmpty() ? profiles.current() : variable;
        if (name == null) {
            return Map.of();
        }
        Map<String, String> settings = profiles.read(name);
        String stored = ClientSettings.address(settings);
        String address = controllers != null ? controllers : servers != null ? servers : ClientSettings.address(given);
        if (!address.isEmpty()) {
            // The command does not name the profile, so its credentials must not go to another cluster.
            return address.equals(stored) ? settings : Map.of();
        }
        // The same command line means localhost without the profile, which may have been chosen long ago.
        if (variable.isEmpty() && !profileNoted) {
            profileNoted = true;
            spec.commandLine().getErr().println(PlainText.line("using profile " + name + " at " + stored));
        }
        return settings;
    }

    /// The same cluster as arguments of another command.
    List<String> words() {
        return Stream.of(
                        word("--bootstrap-server", servers),
                        word("--bootstrap-controller", controllers),
                        word("--command-config", config),
                        word("--profile", profile),
                        word("--timeout", timeoutSeconds))
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<String> word(String option, @Nullable Object value) {
        return Optional.ofNullable(value).map(given -> option + "=" + given);
    }
}
