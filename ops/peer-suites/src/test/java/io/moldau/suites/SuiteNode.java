package io.moldau.suites;

import io.moldau.broker.Node;
import io.moldau.broker.NodeServices;
import io.moldau.broker.config.NodeConfig;
import io.moldau.common.FaultHandler;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A node in this process that can be stopped and started again, from any thread.
public final class SuiteNode {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    /// Of all nodes together: Kafka's tests ignore what closing a cluster throws.
    private static final FaultHandler.Recording FAULTS = new FaultHandler.Recording();

    private final NodeConfig config;
    private volatile @Nullable Node latest;
    private volatile boolean running;

    public SuiteNode(Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(settings);
        // Thousands of short-lived nodes would each write some megabytes for it.
        all.put("moldau.storage.reserve.bytes", "0");
        config = NodeConfig.fromProperties(all);
    }

    /// Starts them side by side, since each waits for a majority of the controllers.
    public static void startAll(Collection<SuiteNode> nodes) {
        together(nodes.stream(), SuiteNode::start);
    }

    /// Controllers go last, since brokers take leave of them.
    public static void stopAll(Collection<SuiteNode> nodes) {
        together(nodes.stream().filter(node -> !node.config.isController()), SuiteNode::stop);
        together(nodes.stream(), SuiteNode::stop);
    }

    private static void together(Stream<SuiteNode> nodes, Consumer<SuiteNode> action) {
        CompletableFuture.allOf(nodes.map(node -> CompletableFuture.runAsync(
                                () -> action.accept(node), Thread.ofPlatform().daemon()::start))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    static List<FaultHandler.Recording.Fault> faults() {
        return FAULTS.faults();
    }

    /// Returns when the node serves.
    public synchronized void start() {
        if (running) {
            return;
        }
        latest = Node.start(config, NodeServices.real().withFaults(FAULTS));
        running = true;
        try {
            node().awaitReady(PATIENCE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("The start of node " + config.nodeId() + " was interrupted.", e);
        }
    }

    public synchronized void stop() {
        if (running) {
            node().close();
            running = false;
        }
    }

    public boolean isRunning() {
        return running;
    }

    /// The node that was started last; it may have stopped since.
    public Node node() {
        return Objects.requireNonNull(latest, "The node has never been started.");
    }
}
