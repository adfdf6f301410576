package io.moldau.ops.cli;

import io.moldau.ops.report.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/// The addresses a client begins with: whether anybody is there at all, which a client would only find out by waiting.
public final class Bootstrap {

    private Bootstrap() {}

    /// What the person named, for messages.
    static String asked(Properties properties) {
        String controllers = properties.getProperty(AdminClientConfig.BOOTSTRAP_CONTROLLERS_CONFIG);
        return controllers == null
                ? properties.getProperty(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, "")
                : controllers;
    }

    static boolean asksControllers(Properties properties) {
        return properties.containsKey(AdminClientConfig.BOOTSTRAP_CONTROLLERS_CONFIG);
    }

    /// What waits for answers to a client with these properties, and says why they do not come.
    public static AdminCalls calls(Properties properties, Machine machine) {
        return new AdminCalls(
                asked(properties),
                asksControllers(properties),
                () -> misled(properties, machine),
                Long.parseLong(properties.getProperty(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, "30000")));
    }

    /// Probes all addresses at once. Kafka's client picks one at random, and would spend its whole timeout on a hung
    /// node, whose kernel still accepts connections.
    ///
    /// @return the properties with only the addresses that responded, or with all if none did
    /// @throws ToolException if none of the addresses takes a connection, with what happened at each
    static Properties check(Properties properties, Machine machine) {
        List<Contact> contacts = contacts(properties, machine);
        List<String> responding = contacts.stream()
                .filter(contact -> contact.probed().responded())
                .map(Contact::address)
                .toList();
        if (!responding.isEmpty()) {
            var reduced = new Properties();
            reduced.putAll(properties);
            reduced.put(
                    asksControllers(properties)
                            ? AdminClientConfig.BOOTSTRAP_CONTROLLERS_CONFIG
                            : CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG,
                    String.join(",", responding));
            return reduced;
        }
        ToolException mismatch = null;
        List<String> failures = new ArrayList<>();
        for (Contact contact : contacts) {
            if (!contact.failure().isEmpty()) {
                failures.add(contact.address() + ": " + contact.failure());
            } else if (contact.probed().mismatch() == null) {
                return properties;
            } else {
                mismatch = contact.probed().mismatch();
            }
        }
        if (mismatch != null) {
            throw mismatch;
        }
        if (failures.isEmpty()) {
            return properties;
        }
        String option = asksControllers(properties) ? "--bootstrap-controller" : "--bootstrap-server";
        throw new ToolException(
                "No node can be reached: " + String.join("; ", failures) + ".",
                "Start a node there ('moldau start'), check host, port and firewall, or name another address with "
                        + option + ". The command did not wait for --timeout.");
    }

    /// @param failure why there was no connection; empty if there was one
    private record Contact(String address, String failure, Machine.Probed probed) {}

    /// Empty if an address is malformed: the client names what is wrong with it.
    private static List<Contact> contacts(Properties properties, Machine machine) {
        List<Supplier<Contact>> probes = new ArrayList<>();
        for (String address : asked(properties).split(",", -1)) {
            HostPort to = hostPort(address);
            if (to == null) {
                return List.of();
            }
            probes.add(() -> {
                String failure = machine.dial(to.host(), to.port());
                return new Contact(
                        address.strip(),
                        failure,
                        failure.isEmpty()
                                ? machine.probe(to.host(), to.port(), properties)
                                : new Machine.Probed(false, null));
            });
        }
        return probes.stream()
                .gather(Gatherers.mapConcurrent(probes.size(), Supplier::get))
                .toList();
    }

    /// Whether a client that begins at one of these addresses is sent to others that it does not reach.
    ///
    /// @return null if it reaches one of them, or if nobody tells
    static @Nullable ToolException misled(Properties properties, Machine machine) {
        if (asksControllers(properties)) {
            return null;
        }
        for (String address : asked(properties).split(",", -1)) {
            HostPort to = hostPort(address);
            if (to == null || !machine.dial(to.host(), to.port()).isEmpty()) {
                continue;
            }
            List<String> failures = new ArrayList<>();
            List<Machine.Advertised> told = machine.advertised(to.host(), to.port());
            for (Machine.Advertised broker : told) {
                String failure = machine.dial(broker.host(), broker.port());
                if (!failure.isEmpty()) {
                    failures.add("broker " + broker.id() + " advertises " + broker.host() + ":" + broker.port()
                            + ", but from here " + failure);
                }
            }
            return told.isEmpty() || failures.size() < told.size()
                    ? null
                    : new ToolException(
                            "No broker can be reached, though " + address.strip() + " responds: "
                                    + String.join("; ", failures) + ".",
                            "Set advertised.listeners of the brokers to addresses that clients reach.");
        }
        return null;
    }

    private record HostPort(String host, int port) {}

    private static @Nullable HostPort hostPort(String address) {
        int colon = address.lastIndexOf(':');
        String port = address.substring(colon + 1).strip();
        if (colon < 0 || !port.matches("\\d{1,5}") || Integer.parseInt(port) > 65_535) {
            return null;
        }
        return new HostPort(
                address.substring(0, colon).strip().replace("[", "").replace("]", ""), Integer.parseInt(port));
    }

    /// @throws ToolException if the properties are no client's properties
    static <T> T made(Properties properties, Supplier<T> client) {
        try {
            return client.get();
        } catch (KafkaException e) {
            throw new ToolException(
                    "The client for " + asked(properties) + " cannot be created: " + reason(e) + ".",
                    "Check the address (HOST:PORT), and the Kafka client properties in --command-config or the profile.");
        }
    }

    /// The causes under the client's own "Failed to create".
    private static String reason(Throwable failure) {
        List<String> reasons = new ArrayList<>();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            // The parser's messages quote the text, which holds a password.
            if (Stream.of(cause.getStackTrace())
                    .anyMatch(frame -> frame.getClassName().endsWith(".JaasConfig"))) {
                return "sasl.jaas.config is malformed; its form is MODULE required username=\"NAME\" password=\"PASSWORD\";";
            }
            String message = Words.clause(cause.getMessage());
            if (message.contains("in the JAAS configuration")) {
                return "SASL needs credentials, and sasl.jaas.config is not set";
            }
            if (!message.startsWith("Failed to c") || cause.getCause() == null) {
                reasons.add(cause instanceof java.nio.file.NoSuchFileException ? "the file does not exist" : message);
            }
        }
        return String.join(": ", reasons.stream().distinct().toList());
    }
}
