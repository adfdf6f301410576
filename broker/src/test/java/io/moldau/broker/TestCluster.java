package io.moldau.broker;

import com.google.protobuf.ByteString;
import io.moldau.broker.config.NodeConfig;
import io.moldau.common.Endpoint;
import io.moldau.common.FaultHandler;
import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.memory.MemoryBudget;
import io.moldau.log.storage.LogStorage;
import io.moldau.metadata.controller.OperatorCalls;
import io.moldau.metadata.controller.op.AlterRecovery;
import io.moldau.metadata.controller.op.TrashCalls;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.AlterRecoveryRequest;
import io.moldau.metadata.message.OperateRequest;
import io.moldau.metadata.message.UndeleteTopicRequest;
import io.moldau.metadata.quorum.ratis.RecoveredDirectory;
import io.moldau.metadata.quorum.ratis.SurvivingLog;
import io.moldau.metadata.record.FeatureLevelRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.recovery.RecoveredMetadata;
import io.moldau.metadata.recovery.RecoverySources;
import io.moldau.testing.FreePorts;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;

/// Several nodes in the test's process, each with its own directory, that know each other by real sockets.
final class TestCluster implements AutoCloseable {

    private static final Duration READY = Duration.ofSeconds(90);
    private static final Executor THREADS = task -> Thread.ofPlatform().daemon().start(task);

    private final Path directory;
    private final Map<Integer, Map<String, String>> settings = new TreeMap<>();
    private final Map<Integer, Node> nodes = new ConcurrentHashMap<>();
    private final Map<Integer, Hazards> hazards = new ConcurrentHashMap<>();
    private final Map<Integer, LogStorage> storages = new HashMap<>();
    private final Map<Integer, MemoryBudget> budgets = new HashMap<>();
    private final FaultHandler.Recording faults = new FaultHandler.Recording();

    TestCluster(Path directory) {
        this.directory = directory;
    }

    /// So many nodes that are broker and controller, numbered from 1.
    static TestCluster combined(Path directory, int count) throws IOException {
        TestCluster cluster = new TestCluster(directory);
        List<Integer> ports = freePorts(2 * count);
        List<String> voters = new ArrayList<>();
        for (int id = 1; id <= count; id++) {
            voters.add(id + "@127.0.0.1:" + ports.get(id - 1));
        }
        for (int id = 1; id <= count; id++) {
            cluster.add(
                    id,
                    // Clients know a node that comes back by its port.
                    "listeners",
                    "PLAINTEXT://127.0.0.1:" + ports.get(count + id - 1) + ",CONTROLLER://127.0.0.1:"
                            + ports.get(id - 1),
                    "controller.quorum.voters",
                    String.join(",", voters));
        }
        return cluster;
    }

    /// Ports that were free a moment ago: voters have to know each other's before they start.
    static List<Integer> freePorts(int count) {
        return IntStream.range(0, count).mapToObj(i -> FreePorts.next()).toList();
    }

    TestCluster add(int id, String... keysAndValues) {
        Map<String, String> own = new HashMap<>();
        own.put("node.id", Integer.toString(id));
        own.put("log.dirs", directory.resolve("node-" + id).toString());
        own.put("group.initial.rebalance.delay.ms", "0");
        own.put("offsets.topic.num.partitions", "4");
        for (int i = 0; i < keysAndValues.length; i += 2) {
            own.put(keysAndValues[i], keysAndValues[i + 1]);
        }
        settings.put(id, own);
        return this;
    }

    /// Adds a broker that is no voter to a [#combined] cluster.
    TestCluster addBroker(int id) {
        String voters =
                Objects.requireNonNull(Objects.requireNonNull(settings.get(1)).get("controller.quorum.voters"));
        return add(id, "process.roles", "broker", "listeners", "PLAINTEXT://127.0.0.1:" + FreePorts.next())
                .set(id, "controller.quorum.voters", voters);
    }

    TestCluster set(int id, String key, String value) {
        Objects.requireNonNull(settings.get(id)).put(key, value);
        return this;
    }

    /// The node is to have this disk.
    TestCluster storage(int id, LogStorage storage) {
        storages.put(id, storage);
        return this;
    }

    /// The node is to size its memory shares by this budget.
    TestCluster memory(int id, MemoryBudget budget) {
        budgets.put(id, budget);
        return this;
    }

    /// Starts all that do not run, and waits until they serve.
    TestCluster start() throws InterruptedException {
        List<CompletableFuture<Void>> starts = settings.keySet().stream()
                .filter(id -> !nodes.containsKey(id))
                .map(id -> CompletableFuture.runAsync(() -> begin(id), THREADS))
                .toList();
        starts.forEach(CompletableFuture::join);
        for (Node node : nodes.values()) {
            node.awaitReady(READY);
        }
        return this;
    }

    /// Starts one and does not wait until it serves.
    Node begin(int id) {
        NodeServices services = NodeServices.real().withFaults(faults);
        if (budgets.get(id) instanceof MemoryBudget budget) {
            services = services.withMemory(budget);
        }
        hazards.put(id, services.hazards());
        LogStorage storage = storages.get(id);
        Node node = Node.start(
                NodeConfig.fromProperties(Objects.requireNonNull(settings.get(id))),
                storage == null ? services : services.withStorage(storage));
        nodes.put(id, node);
        return node;
    }

    void stop(int id) {
        Objects.requireNonNull(nodes.remove(id)).close();
    }

    /// As `moldau quorum recover --without-copies` on a stopped controller, which all nodes then find at `address`.
    void recoverQuorum(int controller, String address, Random random) throws IOException {
        recoverQuorum(controller, address, random, MoldauVersion.LATEST);
    }

    /// @param level of the recovered metadata. Nothing else gives a cluster of this release a lower one
    void recoverQuorum(int controller, String address, Random random, MoldauVersion level) throws IOException {
        Path folder = directory.resolve("node-" + controller);
        var sources = RecoverySources.of(
                List.of(SurvivingLog.read(folder.resolve("__cluster_metadata")).orElseThrow()));
        var identity = new Properties();
        identity.load(new StringReader(Files.readString(folder.resolve("meta.properties"))));
        MetadataImage recovered = RecoveredMetadata.of(sources, List.of(), System.currentTimeMillis(), random);
        var delta = new MetadataDelta(recovered);
        delta.replay(MetadataRecords.of(FeatureLevelRecord.newBuilder()
                .setName(MoldauVersion.FEATURE)
                .setLevel(level.level())
                .build()));
        new RecoveredDirectory(folder)
                .install(
                        delta.apply(recovered.provenance()),
                        controller,
                        Uuid.fromString(identity.getProperty("directory.id")),
                        random);
        for (int id : settings.keySet()) {
            set(id, "controller.quorum.voters", "").set(id, "controller.quorum.bootstrap.servers", address);
        }
    }

    /// Restarts a [#combined] cluster of one node at an earlier level.
    void lowerLevel(MoldauVersion level) throws IOException, InterruptedException {
        String address = address(node(1), "CONTROLLER");
        stop(1);
        recoverQuorum(1, address, new Random(1), level);
        start();
    }

    void undelete(Uuid topicId, String name) throws Exception {
        var undelete = UndeleteTopicRequest.newBuilder()
                .setTopicId(MetadataRecords.id(topicId))
                .setName(name);
        operate(TrashCalls.UNDELETE.key(), undelete.build().toByteString());
    }

    /// As `moldau quorum recover --finish`. It has no effect while partitions wait for their replicas.
    void finishRecovery() throws Exception {
        operate(
                AlterRecovery.CALL.key(),
                AlterRecoveryRequest.newBuilder().setFinish(true).build().toByteString());
    }

    private void operate(int call, ByteString body) throws Exception {
        var request = OperateRequest.newBuilder().setCall(call).setBody(body).setPrincipal("User:test");
        node(1).view().controller().call(OperatorCalls.OPERATE, request.build()).get();
    }

    Hazards hazards(int id) {
        return Objects.requireNonNull(hazards.get(id));
    }

    Node node(int id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    /// The nodes that run, by number.
    List<Node> nodes() {
        return new TreeMap<>(nodes).values().stream().toList();
    }

    String bootstrapServers() {
        return String.join(
                ",",
                nodes().stream()
                        .filter(node -> node.config().isBroker())
                        .map(node -> address(node, "PLAINTEXT"))
                        .toList());
    }

    String address(int id, String listener) {
        return address(node(id), listener);
    }

    private static String address(Node node, String listener) {
        for (Endpoint endpoint : node.listeners()) {
            if (endpoint.listenerName().equals(listener)) {
                return endpoint.host() + ":" + endpoint.port();
            }
        }
        throw new IllegalArgumentException("no listener " + listener);
    }

    @Override
    public void close() {
        List<CompletableFuture<Void>> stops = nodes.values().stream()
                .map(node -> CompletableFuture.runAsync(node::close, THREADS))
                .toList();
        stops.forEach(CompletableFuture::join);
        if (!faults.faults().isEmpty()) {
            AssertionError error = new AssertionError("faults of the nodes: " + faults.faults());
            faults.faults().forEach(fault -> error.addSuppressed(fault.cause()));
            throw error;
        }
    }
}
