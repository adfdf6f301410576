package io.moldau.broker.config;

import io.moldau.common.Endpoint;
import io.moldau.common.acl.HostPattern;
import io.moldau.common.config.ConfigException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Sees to it that nobody opens a node to other machines without having said so: a listener beyond loopback asks who
/// comes, or is named in `moldau.allow.anonymous.listeners`. Pure.
public final class AnonymousListeners {

    private AnonymousListeners() {}

    /// @throws ConfigException with the very line to add, if everybody is let in where nobody said so
    static void check(NodeConfig config) {
        List<String> allowed = config.get(MoldauKeys.ALLOW_ANONYMOUS_LISTENERS);
        Set<String> known = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        known.addAll(allowed);
        List<String> open = new ArrayList<>();
        for (Endpoint listener : config.listeners()) {
            if (!isLoopback(listener.host()) && !asksWhoComes(listener, config, Map.of())) {
                open.add(listener.listenerName());
            }
        }
        NodeConfig.HostPort admin = MoldauKeys.adminAddress(config.get(MoldauKeys.ADMIN_LISTENER));
        if (admin != null
                && !isLoopback(admin.host())
                && config.get(MoldauKeys.ADMIN_TOKEN).isEmpty()
                && config.listenersWithPasswords().isEmpty()) {
            open.add(MoldauKeys.ADMIN_LISTENER.name());
        }
        open.removeIf(known::contains);
        if (open.isEmpty()) {
            return;
        }
        List<String> line = new ArrayList<>(allowed);
        line.addAll(open);
        throw new ConfigException("Other machines reach " + String.join(" and ", open)
                + ", which needs no authentication (listeners="
                + String.join(",", config.get(NetworkKeys.LISTENERS))
                + "). If that is intended, add the line "
                + MoldauKeys.ALLOW_ANONYMOUS_LISTENERS + "=" + String.join(",", line)
                + " to the configuration (as a variable: MOLDAU_ALLOW_ANONYMOUS_LISTENERS=" + String.join(",", line)
                + "). Otherwise bind to localhost, or require SASL, client certificates"
                + " (ssl.client.auth=required) or, for admin.listener, admin.token.");
    }

    /// Whether a client listener, or on a node that is no broker a controller listener, needs no authentication.
    ///
    /// @param overrides the node's dynamic settings
    public static boolean admitClients(NodeConfig config, Map<String, String> overrides) {
        return config.listeners().stream()
                .filter(listener -> config.isControllerListener(listener.listenerName()) != config.isBroker())
                .anyMatch(listener -> !asksWhoComes(listener, config, overrides));
    }

    private static boolean asksWhoComes(Endpoint listener, NodeConfig config, Map<String, String> overrides) {
        return switch (listener.securityProtocol()) {
            case "SASL_PLAINTEXT", "SASL_SSL" -> true;
            case "SSL" ->
                config.listener(listener.listenerName())
                        .with(overrides)
                        .get(TlsKeys.CLIENT_AUTH)
                        .equals("required");
            default -> false;
        };
    }

    /// Looks up no name: what one stands for may be different tomorrow, so none but `localhost` counts.
    static boolean isLoopback(String host) {
        return host.toLowerCase(Locale.ROOT).equals("localhost")
                || HostPattern.matches("127.0.0.0/8", host)
                || HostPattern.matches("::1", host);
    }
}
