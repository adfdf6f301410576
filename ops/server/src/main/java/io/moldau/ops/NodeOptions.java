package io.moldau.ops;

import io.moldau.broker.config.ClusterKeys;
import io.moldau.broker.config.MoldauKeys;
import io.moldau.broker.config.TopicDefaultKeys;
import io.moldau.metadata.controller.ControllerSettings;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The options of `moldau start` that stand for several settings, so that a cluster grows without a file. Pure.
///
/// @param values by the option's name
record NodeOptions(Map<String, String> values) {

    static final NodeOptions NONE = new NodeOptions(Map.of());

    private static final String LISTENERS = "listeners";
    private static final int CLIENT_PORT = 9092;
    private static final int ADMIN_PORT = 9644;

    /// Up to here, the ports that follow from an id stay below those of the admin listeners.
    private static final int LAST_ID_WITH_PORTS = 276;

    private static final Pattern HOST = Pattern.compile("[\\w.-]+|\\[[0-9a-fA-F:.%]+]");
    private static final Pattern LOOPBACK = Pattern.compile("(?i)(localhost|127(\\.\\d+){3}|\\[::1])(:\\d+)?");

    NodeOptions {
        values = Map.copyOf(values);
    }

    NodeOptions with(String option, String value) {
        var more = new HashMap<>(values);
        more.put(option, value.strip());
        return new NodeOptions(more);
    }

    /// The data directory if nothing names one: several nodes may start in one folder.
    String defaultData() {
        return id() == 1 ? "data" : "data" + id();
    }

    /// @param settings those of all other sources; the options win over them
    /// @param plain there is neither a file nor the container image to say where the node listens
    /// @throws UsageException if an option has a wrong value, or others could not reach the node
    void applyTo(Map<String, String> settings, boolean plain) {
        if (values.containsKey("--id")) {
            settings.put(ClusterKeys.NODE_ID.name(), Integer.toString(id()));
        }
        String roles = values.get("--roles");
        if (roles != null) {
            settings.put(ClusterKeys.PROCESS_ROLES.name(), roles);
        }
        List<String> join = join();
        if (!join.isEmpty()) {
            settings.put(ClusterKeys.CONTROLLER_QUORUM_BOOTSTRAP_SERVERS.name(), String.join(",", join));
            settings.put(MoldauKeys.JOIN_ONLY.name(), "true");
            settings.putIfAbsent(ClusterKeys.CONTROLLER_QUORUM_AUTO_JOIN_ENABLE.name(), "true");
        }
        boolean placed = values.containsKey("--host") || values.containsKey("--port");
        if (settings.containsKey(LISTENERS)) {
            if (placed) {
                throw new UsageException("--host and --port choose the listeners, and listeners is set too. Keep one.");
            }
            return;
        }
        if (plain && !values.containsKey("--host") && !join.stream().allMatch(LOOPBACK.asMatchPredicate())) {
            throw new UsageException("--join names another machine, but this node listens on localhost only, where the"
                    + " cluster cannot reach it. Add --host with this machine's name or address.");
        }
        if (plain) {
            // Such a cluster grows without a restart, so no fixed factor suits both its first and its third node.
            settings.putIfAbsent(
                    TopicDefaultKeys.DEFAULT_REPLICATION_FACTOR.name(),
                    Integer.toString(ControllerSettings.AUTOMATIC_REPLICATION_FACTOR));
        }
        if (placed) {
            listen(settings, number("--port", CLIENT_PORT, 1, 65_534));
        } else if (plain && id() != 1) {
            if (id() > LAST_ID_WITH_PORTS) {
                throw new UsageException(
                        "Ports follow from ids up to " + LAST_ID_WITH_PORTS + " only. Add --port, or --host.");
            }
            listen(settings, CLIENT_PORT + 2 * (id() - 1));
            settings.putIfAbsent(MoldauKeys.ADMIN_LISTENER.name(), "http://127.0.0.1:" + (ADMIN_PORT + id() - 1));
        }
    }

    private void listen(Map<String, String> settings, int port) {
        String host = values.get("--host");
        if (host != null && !HOST.matcher(host).matches()) {
            throw new UsageException("Option --host needs a name or an address without a port, and got '" + host
                    + "'. An IPv6 address goes in brackets.");
        }
        String roles = settings.getOrDefault(ClusterKeys.PROCESS_ROLES.name(), "broker,controller");
        List<String> listeners = new ArrayList<>();
        if (roles.contains("broker")) {
            listeners.add("PLAINTEXT://" + (host == null ? "localhost" : host) + ":" + port);
        }
        if (roles.contains("controller")) {
            listeners.add("CONTROLLER://" + (host == null ? "127.0.0.1" : host) + ":" + (port + 1));
        }
        settings.put(LISTENERS, String.join(",", listeners));
    }

    private List<String> join() {
        String text = values.get("--join");
        if (text == null) {
            return List.of();
        }
        List<String> addresses = Arrays.stream(text.split(",", -1))
                .map(String::strip)
                .map(address -> HOST.matcher(address).matches() ? address + ":" + (CLIENT_PORT + 1) : address)
                .collect(Collectors.toList());
        if (addresses.contains("")) {
            throw new UsageException("Option --join needs the address of a controller, like localhost:9093.");
        }
        return addresses;
    }

    private int id() {
        return number("--id", 1, 0, Integer.MAX_VALUE);
    }

    private int number(String option, int otherwise, int least, int most) {
        String text = values.get(option);
        if (text == null) {
            return otherwise;
        }
        long number = text.matches("[0-9]{1,10}") ? Long.parseLong(text) : -1;
        if (number < least || number > most) {
            throw new UsageException(
                    "Option " + option + " needs a number from " + least + " to " + most + ", and got '" + text + "'.");
        }
        return (int) number;
    }
}
