package io.moldau.junit;

import io.moldau.broker.Node;
import io.moldau.broker.NodeServices;
import io.moldau.broker.config.NodeConfig;
import io.moldau.common.Endpoint;
import io.moldau.common.FaultHandler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/// The nodes of an [EmbeddedCluster]. No other class of this package names a class of the broker, which
/// `moldau-junit-standalone` keeps off the test's class path. Owned by the thread that starts and stops the cluster.
final class LocalBrokers {

    private static final Duration READY = Duration.ofSeconds(60);
    private static final String CLIENTS = "PLAINTEXT";
    private static final Executor THREADS =
            task -> Thread.ofPlatform().name("moldau-embedded").daemon().start(task);

    private final Path folder;
    private final Map<String, String> settings;
    private final FaultHandler.Recording faults = new FaultHandler.Recording();
    private final List<Node> nodes = new ArrayList<>();

    private LocalBrokers(Path folder, Map<String, String> settings) {
        this.folder = folder;
        this.settings = settings;
    }

    /// [IsolatedBrokers] calls this by reflection.
    static StartedBrokers start(int brokers, Map<String, String> settings, Path folder) {
        var local = new LocalBrokers(folder, settings);
        try {
            local.startAll(brokers);
            return new StartedBrokers(
                    local.nodes.stream()
                            .map(node -> address(listener(node, CLIENTS)))
                            .toList(),
                    local::stopAll);
        } catch (RuntimeException e) {
            local.stopAll();
            throw e;
        }
    }

    private void startAll(int brokers) {
        Node first = start(1, "broker,controller", CLIENTS + "://127.0.0.1:0,CONTROLLER://127.0.0.1:0", Map.of());
        nodes.add(first);
        Map<String, String> joining =
                Map.of("controller.quorum.bootstrap.servers", address(listener(first, "CONTROLLER")));
        List<CompletableFuture<Node>> others = Stream.iterate(2, id -> id + 1)
                .limit(brokers - 1L)
                .map(id -> CompletableFuture.supplyAsync(
                        () -> start(id, "broker", CLIENTS + "://127.0.0.1:0", joining), THREADS))
                .toList();
        // All of them are waited for, so that none is left behind when one fails.
        List<RuntimeException> failures = new ArrayList<>();
        for (CompletableFuture<Node> other : others) {
            try {
                nodes.add(other.join());
            } catch (CompletionException e) {
                failures.add(e.getCause() instanceof RuntimeException cause ? cause : e);
            }
        }
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
        try {
            for (Node node : nodes) {
                node.awaitReady(READY);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("The start of the cluster was interrupted.", e);
        }
    }

    private Node start(int id, String roles, String listeners, Map<String, String> more) {
        Map<String, String> own = new LinkedHashMap<>();
        own.put("node.id", Integer.toString(id));
        own.put("process.roles", roles);
        own.put("listeners", listeners);
        own.put("log.dirs", folder.resolve("node-" + id).toString());
        own.put("moldau.store.url", "file:" + folder.resolve("store").toAbsolutePath());
        own.put("moldau.backup.url", "file:" + folder.resolve("backup").toAbsolutePath());
        own.putAll(more);
        own.putAll(settings);
        // A fault of a broker must not end the process that the tests are in.
        return Node.start(NodeConfig.fromProperties(own), NodeServices.real().withFaults(faults));
    }

    private static Endpoint listener(Node node, String name) {
        return node.listeners().stream()
                .filter(listener -> listener.listenerName().equals(name))
                .findFirst()
                .orElseThrow(
                        () -> new IllegalStateException("node " + node.config().nodeId() + " has no " + name));
    }

    private static String address(Endpoint listener) {
        return listener.host() + ":" + listener.port();
    }

    private void stopAll() {
        // Those that lead give up their partitions first, and ask the controller for it, so that one goes last.
        stop(nodes.stream().skip(1).toList());
        stop(nodes.stream().limit(1).toList());
        nodes.clear();
        List<FaultHandler.Recording.Fault> found = faults.faults();
        if (!found.isEmpty()) {
            var failure = new IllegalStateException("An embedded broker had an internal error: "
                    + found.getFirst().where());
            found.forEach(fault -> failure.addSuppressed(fault.cause()));
            throw failure;
        }
    }

    private static void stop(List<Node> nodes) {
        nodes.stream()
                .map(node -> CompletableFuture.runAsync(node::close, THREADS))
                .toList()
                .forEach(CompletableFuture::join);
    }
}
