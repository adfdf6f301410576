package io.moldau.broker.config;

import io.moldau.broker.config.NodeConfig.Role;
import io.moldau.common.Endpoint;
import io.moldau.common.config.ConfigException;
import io.moldau.common.config.ConfigValues;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Derives from the settings where a node listens and what it advertises, and refuses contradictions.
final class ListenerLayout {

    private static final Set<String> PROTOCOLS = Set.of("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL");

    private final ConfigValues values;
    private final Set<Role> roles;
    private final Set<String> controllerListenerNames;

    ListenerLayout(ConfigValues values, Set<Role> roles) {
        this.values = values;
        this.roles = roles;
        this.controllerListenerNames = new LinkedHashSet<>(values.get(NetworkKeys.CONTROLLER_LISTENER_NAMES));
    }

    boolean isControllerListener(String name) {
        return controllerListenerNames.contains(name);
    }

    /// Whether an explicit `listener.security.protocol.map` names the listener.
    boolean isMapped(String name) {
        return values.isSet(NetworkKeys.LISTENER_SECURITY_PROTOCOL_MAP)
                && protocolMap().containsKey(name);
    }

    Endpoint controllerListener() {
        String name = controllerListenerNames.stream().findFirst().orElse("CONTROLLER");
        return new Endpoint(name, protocol(name), "", 0);
    }

    private boolean isBroker() {
        return roles.contains(Role.BROKER);
    }

    private boolean isController() {
        return roles.contains(Role.CONTROLLER);
    }

    List<Endpoint> checkedListeners() {
        List<Endpoint> all = Listeners.parse("listeners", values.get(NetworkKeys.LISTENERS), this::protocol);
        boolean given = values.isSet(NetworkKeys.LISTENERS);
        boolean anyOfController = all.stream().anyMatch(endpoint -> isControllerListener(endpoint.listenerName()));
        boolean anyOfBroker = all.stream().anyMatch(endpoint -> !isControllerListener(endpoint.listenerName()));
        List<Endpoint> used = new ArrayList<>(all);
        if (!given) {
            used.removeIf(endpoint -> isControllerListener(endpoint.listenerName()) ? !isController() : !isBroker());
        } else if (!isController() && anyOfController) {
            throw new ConfigException("listeners names " + names(all, true)
                    + ", a listener of controller.listener.names, but process.roles has no controller. Remove it from"
                    + " listeners.");
        } else if (!isBroker() && anyOfBroker) {
            throw new ConfigException("listeners names " + names(all, false)
                    + ", which is not in controller.listener.names, but process.roles has no broker. Remove it from"
                    + " listeners.");
        } else if (isController() && !anyOfController) {
            if (values.isSet(NetworkKeys.CONTROLLER_LISTENER_NAMES)
                    || !values.get(ClusterKeys.CONTROLLER_QUORUM_BOOTSTRAP_SERVERS)
                            .isEmpty()
                    || !values.get(ClusterKeys.CONTROLLER_QUORUM_VOTERS).isEmpty()) {
                throw new ConfigException(
                        "None of controller.listener.names=" + String.join(",", controllerListenerNames)
                                + " is in listeners. A controller needs one: add for example "
                                + controllerListenerNames.stream().findFirst().orElse("CONTROLLER") + "://:9093.");
            }
            // A quorum of this node alone: nobody has to know the port.
            String name = controllerListenerNames.iterator().next();
            used.add(new Endpoint(name, protocol(name), "127.0.0.1", 0));
        } else if (isBroker() && !anyOfBroker) {
            throw new ConfigException("Every name in listeners is in controller.listener.names, but process.roles has"
                    + " broker. Add a listener for clients, for example PLAINTEXT://:9092.");
        }
        return List.copyOf(used);
    }

    private String names(List<Endpoint> endpoints, boolean ofController) {
        return String.join(
                ", ",
                endpoints.stream()
                        .map(Endpoint::listenerName)
                        .filter(name -> isControllerListener(name) == ofController)
                        .toList());
    }

    String protocol(String listenerName) {
        Map<String, String> map = protocolMap();
        String protocol = map.get(listenerName);
        if (protocol == null) {
            if (isControllerListener(listenerName) && !values.isSet(NetworkKeys.LISTENER_SECURITY_PROTOCOL_MAP)) {
                return "PLAINTEXT";
            }
            throw new ConfigException("Listener " + listenerName + " is not in listener.security.protocol.map. Add "
                    + listenerName + ":PLAINTEXT to it.");
        }
        return protocol;
    }

    private Map<String, String> protocolMap() {
        Map<String, String> map = new LinkedHashMap<>();
        String text = values.get(NetworkKeys.LISTENER_SECURITY_PROTOCOL_MAP);
        for (String pair : text.split(",", -1)) {
            if (pair.isBlank()) {
                continue;
            }
            int colon = pair.lastIndexOf(':');
            String name = colon < 0 ? "" : Listeners.normalize(pair.substring(0, colon));
            String protocol = colon < 0 ? "" : pair.substring(colon + 1).strip().toUpperCase(java.util.Locale.ROOT);
            if (name.isEmpty() || !PROTOCOLS.contains(protocol)) {
                throw new ConfigException(
                        "Invalid value " + text + " for configuration listener.security.protocol.map: '" + pair.strip()
                                + "' must be NAME:PROTOCOL with one of PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL");
            }
            if (map.put(name, protocol) != null) {
                throw new ConfigException("listener.security.protocol.map names " + name + " twice.");
            }
        }
        return map;
    }

    @Nullable
    String checkedInterBrokerListener(List<Endpoint> listeners) {
        if (!isBroker()) {
            return null;
        }
        List<String> candidates = listeners.stream()
                .map(Endpoint::listenerName)
                .filter(name -> !isControllerListener(name))
                .toList();
        String given = values.find(NetworkKeys.INTER_BROKER_LISTENER_NAME);
        if (given != null && !given.isBlank()) {
            String name = Listeners.normalize(given);
            if (values.isSet(NetworkKeys.SECURITY_INTER_BROKER_PROTOCOL)) {
                throw new ConfigException("inter.broker.listener.name and security.inter.broker.protocol are both set."
                        + " Keep inter.broker.listener.name.");
            }
            if (isControllerListener(name)) {
                throw new ConfigException("inter.broker.listener.name=" + given
                        + " is also in controller.listener.names. Brokers need a listener of their own.");
            }
            if (!candidates.contains(name)) {
                throw new ConfigException("inter.broker.listener.name=" + given + " is not in listeners, which has "
                        + String.join(", ", candidates) + ".");
            }
            return name;
        }
        String protocol = values.get(NetworkKeys.SECURITY_INTER_BROKER_PROTOCOL);
        for (Endpoint listener : listeners) {
            if (!isControllerListener(listener.listenerName())
                    && listener.securityProtocol().equals(protocol)) {
                return listener.listenerName();
            }
        }
        throw new ConfigException("No listener in listeners has the security.inter.broker.protocol " + protocol
                + ". Set inter.broker.listener.name to one of " + String.join(", ", candidates) + ".");
    }

    List<Endpoint> checkedAdvertisedListeners(List<Endpoint> listeners, @Nullable String interBrokerListenerName) {
        List<Endpoint> advertised = new ArrayList<>();
        List<String> given = values.find(NetworkKeys.ADVERTISED_LISTENERS);
        if (given != null) {
            advertised.addAll(Listeners.parse("advertised.listeners", given, this::protocol));
        }
        Set<String> names = new HashSet<>();
        for (Endpoint endpoint : advertised) {
            names.add(endpoint.listenerName());
            if (!isController() && isControllerListener(endpoint.listenerName())) {
                throw new ConfigException("advertised.listeners names " + endpoint.listenerName()
                        + ", a listener of controller.listener.names, but process.roles has no controller. Remove it"
                        + " from advertised.listeners.");
            }
            if (listeners.stream().noneMatch(l -> l.listenerName().equals(endpoint.listenerName()))) {
                throw new ConfigException("advertised.listeners names " + endpoint.listenerName()
                        + ", which is not in listeners. Add it there or remove it here.");
            }
            if (endpoint.host().equals("0.0.0.0") || endpoint.host().equals("::")) {
                throw new ConfigException("advertised.listeners has " + endpoint + ": clients cannot connect to "
                        + endpoint.host() + ". Name the host clients can reach.");
            }
        }
        boolean brokerAdvertised = names.stream().anyMatch(name -> !isControllerListener(name));
        for (Endpoint listener : listeners) {
            // As in Kafka: once any listener for clients is advertised, the others are not, but controllers' are.
            boolean own = isControllerListener(listener.listenerName());
            if (!names.contains(listener.listenerName()) && (own || !brokerAdvertised)) {
                advertised.add(listener);
            }
        }
        if (interBrokerListenerName != null
                && advertised.stream().noneMatch(e -> e.listenerName().equals(interBrokerListenerName))) {
            throw new ConfigException("inter.broker.listener.name=" + interBrokerListenerName
                    + " is not in advertised.listeners. Other brokers could not find this one: add it.");
        }
        return List.copyOf(advertised);
    }
}
