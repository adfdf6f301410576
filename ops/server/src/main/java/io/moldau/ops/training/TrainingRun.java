package io.moldau.ops.training;

import io.moldau.broker.Node;
import io.moldau.broker.config.NodeConfig;
import io.moldau.ops.AdministeredNode;
import io.moldau.ops.NodeSettings;
import io.moldau.ops.client.RawClient;
import io.moldau.ops.logging.LoggingProvider;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// Starts a node and two peers on free ports of the loopback interface, lets clients use them, and stops them.
///
/// The build runs it once with `-XX:AOTCacheOutput`: the classes it loads and links come out of the cache in every
/// later start, and so does what the JVM has learned of the methods that served clients and followers, so that it
/// compiles them at once and well (JEP 515). It fails where a response is not the expected one, so that a cache is
/// never made of a broken node.
final class TrainingRun {

    static final String LISTENER = "PLAINTEXT://127.0.0.1:0";
    static final Duration READY_TIMEOUT = Duration.ofSeconds(60);

    private TrainingRun() {}

    /// @param words the folder for the nodes' data, which must not exist yet
    public static void main(String[] words) throws IOException, InterruptedException {
        LoggingProvider.use();
        Path folder = Path.of(words[0]).toAbsolutePath();
        var first = Map.of("listeners", LISTENER + ",CONTROLLER://127.0.0.1:0", "admin.listener", "http://127.0.0.1:0");
        try (var trained = start(folder, 1, first)) {
            trained.node().awaitReady(READY_TIMEOUT);
            int port = port(trained.node(), false);
            try (var producer = new RawClient(port);
                    var consumer = new RawClient(port)) {
                var load = new TrainingLoad(producer, consumer);
                load.createUnreplicatedTopic();
                // They are brokers only, because voters would have to know their ports before they bind them.
                try (var peers = new TrainingPeers(folder, port(trained.node(), true));
                        var peer = new RawClient(peers.awaitReady())) {
                    load.run(peer);
                }
            }
            trained.dialItself().join();
            scrape(URI.create(Objects.requireNonNull(trained.adminUrl())));
        }
    }

    static AdministeredNode start(Path folder, int id, Map<String, String> settings) {
        var all = new HashMap<>(settings);
        all.put("node.id", Integer.toString(id));
        all.put("log.retention.ms", "-1");
        // On a busy machine a pause of 2 s would have a broker fenced, and the load follows no change of leader.
        all.put("broker.session.timeout.ms", "120000");
        // Its classes would enlarge the cache, which every node keeps in memory.
        all.put("moldau.balance.mode", "off");
        all.put("log.dirs", folder.resolve("node-" + id).toString());
        return AdministeredNode.start(
                NodeConfig.fromProperties(NodeSettings.of(Optional.empty(), all, Map.of())), "training");
    }

    static int port(Node node, boolean ofController) {
        return node.listeners().stream()
                .filter(listener -> node.config().isControllerListener(listener.listenerName()) == ofController)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("The node lacks one of its two listeners."))
                .port();
    }

    /// By hand, so that no HTTP client gets into the cache.
    private static void scrape(URI admin) throws IOException {
        for (String path : List.of("/ready", "/metrics")) {
            try (var socket = new Socket(admin.getHost(), admin.getPort())) {
                var request = "GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
                socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
                var answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
                if (!answer.startsWith("HTTP/1.1 200")) {
                    throw new IllegalStateException(
                            path + " responded with " + answer.lines().findFirst());
                }
            }
        }
    }
}
