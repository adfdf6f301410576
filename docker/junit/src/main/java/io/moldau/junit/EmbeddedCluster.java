package io.moldau.junit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;

/// One to several brokers in this process, on free ports of the loopback interface, with their data in a temporary
/// folder. The first broker is also the controller, so that no port has to be known before it is bound.
///
/// Topics are created by use, with as many replicas as there are brokers, at most three. Groups begin at once
/// instead of waiting for more members. Everything else is Kafka's default, and any setting can be given. Start and
/// stop belong to one thread.
public final class EmbeddedCluster implements AutoCloseable {

    private static final int MOST_REPLICAS = 3;
    private final Path folder;
    private final StartedBrokers started;
    private boolean closed;

    private EmbeddedCluster(Path folder, StartedBrokers started) {
        this.folder = folder;
        this.started = started;
    }

    /// One broker.
    public static EmbeddedCluster start() {
        return start(1, Map.of());
    }

    /// Returns when all brokers serve.
    ///
    /// @param settings by Kafka's names, for all brokers
    /// @throws IllegalArgumentException if there is to be no broker
    /// @throws RuntimeException as a node would refuse to start: a setting is unknown or wrong
    public static EmbeddedCluster start(int brokers, Map<String, String> settings) {
        if (brokers < 1) {
            throw new IllegalArgumentException("A cluster needs at least one broker, not " + brokers + ".");
        }
        Map<String, String> all = new LinkedHashMap<>(defaults(brokers));
        all.putAll(settings);
        Path folder;
        try {
            folder = Files.createTempDirectory("moldau-test-");
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot create a temporary directory for the cluster's data.", e);
        }
        try {
            return new EmbeddedCluster(
                    folder,
                    IsolatedBrokers.areBundled()
                            ? IsolatedBrokers.start(brokers, all, folder)
                            : LocalBrokers.start(brokers, all, folder));
        } catch (RuntimeException e) {
            remove(folder);
            throw e;
        }
    }

    private static Map<String, String> defaults(int brokers) {
        String replicas = Integer.toString(Math.min(brokers, MOST_REPLICAS));
        return Map.of(
                "default.replication.factor",
                replicas,
                "offsets.topic.replication.factor",
                replicas,
                "offsets.topic.num.partitions",
                "4",
                "group.initial.rebalance.delay.ms",
                "0");
    }

    /// What clients are given as `bootstrap.servers`: all brokers.
    public String bootstrapServers() {
        return closed ? "" : String.join(",", started.addresses());
    }

    public int brokers() {
        return closed ? 0 : started.addresses().size();
    }

    Path folder() {
        return folder;
    }

    /// Stops all brokers and removes their data; does nothing the second time.
    ///
    /// @throws IllegalStateException if a broker had a fault of its own
    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        try {
            started.stop().run();
        } finally {
            remove(folder);
        }
    }

    private static void remove(Path folder) {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : (Iterable<Path>) files.sorted(Comparator.reverseOrder())::iterator) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("The cluster's data in " + folder + " cannot be removed.", e);
        }
    }
}
