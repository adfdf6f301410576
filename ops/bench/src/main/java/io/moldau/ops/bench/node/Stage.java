package io.moldau.ops.bench.node;

import io.moldau.ops.bench.load.Asker;
import io.moldau.ops.bench.load.BenchFailure;
import io.moldau.ops.bench.load.Clock;
import io.moldau.ops.bench.load.ProduceLoad;
import io.moldau.ops.bench.load.TlsWire;
import io.moldau.ops.bench.load.Topic;
import io.moldau.ops.bench.load.Wire;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Where the nodes of one subject run: one that most cells share, and others for cells that start and stop theirs.
/// Owned by one thread, but for [#kill].
public final class Stage implements AutoCloseable {

    /// How long the files of deleted topics may still be there.
    public static final Duration DELETED_AFTER = NodePlan.DELETE_DELAY.multipliedBy(3);

    /// The key for [Cluster#isFirst] of a load that finds the nodes as they have started.
    public static final String FIRST_LOAD = "first load";

    /// A shared cluster keeps topics of so many partitions between cells.
    public static final int KEPT_PARTITIONS = 1_000;

    private static final long USUAL_WARM_UP_MS = 60_000;
    private static final String FIRST_TOPIC = "first";
    private static final int MANY_PARTITIONS = 10;
    private static final int MEMBERS = 3;
    private static final long LONGEST_COMPILING_MS = 8_000;
    private static final long MOST_TOUCHED_BYTES = 1L << 30;

    private final Subject subject;
    private final Path folder;
    private final PortFinder ports;
    private final Clock clock;
    private final Effort effort;
    private final List<BenchNode> nodes = new CopyOnWriteArrayList<>();
    private final List<BenchNode> members = new ArrayList<>();
    private @Nullable BenchNode plain;
    private @Nullable BenchNode encrypted;
    private @Nullable Certificate certificate;
    private @Nullable Cluster sharedCluster;
    private Nodes kind = Nodes.SINGLE;
    private int folders;

    /// How much is done for a figure.
    ///
    /// @param time how long a load is measured
    /// @param share of the usual warm-up and data, 1 for all of it
    /// @param warmUp the longest wait for a quiet JIT compiler; empty for each cell's own warm-up
    /// @param firstMinute for how long nodes that have just started are measured; zero for not at all
    public record Effort(Duration time, double share, Optional<Duration> warmUp, Duration firstMinute) {

        public Effort(Duration time, double share) {
            this(time, share, Optional.empty(), Duration.ZERO);
        }
    }

    /// @param folder for this subject alone; it is made, and removed at the end
    public Stage(Subject subject, Path folder, PortFinder ports, Clock clock, Effort effort) {
        this.subject = subject;
        this.folder = folder;
        this.ports = ports;
        this.clock = clock;
        this.effort = effort;
    }

    public Subject subject() {
        return subject;
    }

    public Clock clock() {
        return clock;
    }

    public PortFinder ports() {
        return ports;
    }

    /// How long a load is measured.
    public Duration time() {
        return effort.time();
    }

    /// See [Effort#warmUp].
    public Optional<Duration> warmUp() {
        return effort.warmUp();
    }

    /// The longest warm-up of a cell on a shared cluster.
    public Duration clusterWarmUp() {
        return effort.warmUp().orElse(Duration.ofMillis(scaled(USUAL_WARM_UP_MS)));
    }

    /// See [Effort#firstMinute].
    public Duration firstMinute() {
        return effort.firstMinute();
    }

    public long freeDiskBytes() throws IOException {
        return Files.getFileStore(folder).getUsableSpace();
    }

    /// So much of this as the effort asks for, at least one.
    public long scaled(long usual) {
        return Math.max(1, Math.round(usual * effort.share()));
    }

    /// To be called after a warm-up: a compiler that is still at work would take one of the processors.
    public void letCompile(BenchNode node) {
        node.awaitRest(Duration.ofMillis(scaled(LONGEST_COMPILING_MS)));
    }

    /// To be called right before a load of a fixed rate is measured: see [PageCache#touch].
    public void touchMemoryFor(ProduceLoad load) throws IOException {
        touchMemoryFor(load.bytesPerSecond() * load.replicas());
    }

    /// @param bytesPerSecond that all replicas write together
    public void touchMemoryFor(double bytesPerSecond) throws IOException {
        double bytes = bytesPerSecond * time().toSeconds();
        // Twice as much, since the system does not hand out just the pages that were freed last.
        PageCache.touch(folder, Math.min(MOST_TOUCHED_BYTES, Math.round(2 * bytes)));
    }

    /// The node that most cells share; started when the first of them asks.
    public Target shared() throws IOException, InterruptedException {
        BenchNode node = sound(plain);
        if (node == null) {
            node = start(NodePlan.single(newFolder(), ports.pair()));
            plain = node;
            firstProduce(node, FIRST_TOPIC, 1);
        }
        return new Target(node, new Asker(node.address()), Wire::plain);
    }

    /// A node of which clients get and give records by TLS.
    public Target encrypted() throws IOException, InterruptedException {
        BenchNode node = sound(encrypted);
        Certificate own = certificate();
        if (node == null) {
            node = start(NodePlan.single(newFolder(), ports.pair()).withTls(ports.next(), own.settings()));
            encrypted = node;
            firstProduce(node, FIRST_TOPIC, 1);
        }
        InetSocketAddress listener = node.plan().tlsAddress();
        var sockets = own.sockets();
        return new Target(node, new Asker(node.address()), _ -> TlsWire.dial(sockets, listener));
    }

    private Certificate certificate() throws IOException, InterruptedException {
        if (certificate == null) {
            certificate = Certificate.make(folder.resolve("bench.p12"));
        }
        return certificate;
    }

    /// Removes the shared nodes unless they are of this kind.
    public void keepOnly(Nodes wanted) throws IOException {
        if (wanted != kind) {
            kind = wanted;
            discardAll();
        }
    }

    private void discardAll() throws IOException {
        plain = null;
        encrypted = null;
        sharedCluster = null;
        endCell();
    }

    /// Three nodes, each a controller too, that stay warm from cell to cell; started when the first cell asks.
    public Cluster cluster(Nodes wanted) throws IOException, InterruptedException {
        keepOnly(wanted);
        if (sharedCluster == null) {
            sharedCluster = startCluster(wanted == Nodes.TLS_CLUSTER);
        }
        sharedCluster.nodes().forEach(BenchNode::checkAlive);
        return sharedCluster;
    }

    private Cluster startCluster(boolean tls) throws IOException, InterruptedException {
        Map<String, String> settings = tls ? certificate().settingsOfAllListeners() : Map.of();
        var sockets = tls ? certificate().sockets() : null;
        var all = Stream.generate(ports::pair).limit(MEMBERS).toList();
        List<BenchNode> started = new ArrayList<>();
        for (int id = 1; id <= MEMBERS; id++) {
            started.add(start(new NodePlan(newFolder(), id, all, 0, settings)));
        }
        for (BenchNode node : started) {
            firstProduce(node, new Asker(node.address(), sockets), FIRST_TOPIC, 1);
        }
        Wire.Dialer dialer = sockets == null ? Wire::plain : address -> TlsWire.dial(sockets, address);
        var cluster = new Cluster(started, new Asker(started.getFirst().address(), sockets), dialer, clock);
        cluster.awaitInSync();
        return cluster;
    }

    /// Three nodes that are a cluster, each a controller too, in the order of their ids. They stay from round to round;
    /// one that was ended is started again.
    public List<BenchNode> cluster() throws IOException, InterruptedException {
        if (members.isEmpty()) {
            var all = Stream.generate(ports::pair).limit(MEMBERS).toList();
            for (int id = 1; id <= MEMBERS; id++) {
                members.add(start(NodePlan.member(newFolder(), id, all)));
            }
        }
        for (int i = 0; i < MEMBERS; i++) {
            if (!members.get(i).isAlive()) {
                members.set(i, restart(members.get(i)));
            }
        }
        for (BenchNode member : members) {
            firstProduce(member, FIRST_TOPIC, 1);
            var asker = new Asker(member.address());
            clock.await("three brokers in sync", Clock.LONG, () -> asker.isWhole(MEMBERS));
        }
        return List.copyOf(members);
    }

    /// A node that the cell has left running in its round before.
    public Optional<BenchNode> leftRunning() {
        return ofCell().findFirst();
    }

    private Stream<BenchNode> ofCell() {
        List<BenchNode> ofCluster = sharedCluster == null ? List.of() : sharedCluster.nodes();
        return nodes.stream().filter(node -> node != plain && node != encrypted && !ofCluster.contains(node));
    }

    /// Discards all nodes but the shared ones, and a shared cluster that has lost a node.
    public void endCell() throws IOException {
        members.clear();
        if (sharedCluster != null && !sharedCluster.nodes().stream().allMatch(BenchNode::isAlive)) {
            sharedCluster = null;
        }
        List<BenchNode> left = ofCell().toList();
        left.forEach(BenchNode::kill);
        for (BenchNode node : left) {
            discard(node);
        }
        // The first minute of the nodes that stay is over, whether or not a cell has measured it.
        nodes.forEach(node -> node.isFirst(FIRST_LOAD));
    }

    /// Kills a node if it still runs, starts it again on its data, and waits for nothing.
    public BenchNode restart(BenchNode node) throws IOException, InterruptedException {
        node.close();
        nodes.remove(node);
        return start(node.plan());
    }

    /// A node that has ended took a cell with it; the others get a new one.
    private @Nullable BenchNode sound(@Nullable BenchNode node) throws IOException {
        if (node == null || node.isAlive()) {
            return node;
        }
        discard(node);
        return null;
    }

    /// Removes what loads have left on the shared nodes. Topics of many partitions stay: they hold little, and to
    /// delete them takes a broker time in which the next cell is measured.
    ///
    /// @return whether single nodes had any, whose files are then still to be removed
    public boolean deleteTopics() throws IOException {
        if (sharedCluster != null) {
            sharedCluster.delete(sharedCluster.asker().topicsBelow(KEPT_PARTITIONS));
        }
        boolean deleted = false;
        for (BenchNode node : nodes) {
            if ((node == plain || node == encrypted) && node.isAlive()) {
                var asker = new Asker(node.address());
                List<String> names = asker.topicsBelow(MANY_PARTITIONS);
                if (!names.isEmpty()) {
                    asker.delete(names);
                    deleted = true;
                }
            }
        }
        return deleted;
    }

    /// A folder that does not exist yet.
    public Path newFolder() {
        return folder.resolve("node-" + ++folders);
    }

    /// Starts a node of the cell's own, and waits for nothing.
    public BenchNode start(NodePlan plan) throws IOException, InterruptedException {
        BenchNode node = BenchNode.start(subject, plan, clock);
        nodes.add(node);
        return node;
    }

    /// Waits until a topic is made and a record acknowledged in each of its partitions, as an impatient client
    /// would find out.
    public Topic firstProduce(BenchNode node, String topic, int partitions) {
        return firstProduce(node, new Asker(node.address()), topic, partitions);
    }

    private Topic firstProduce(BenchNode node, Asker asker, String topic, int partitions) {
        List<Topic> found = new ArrayList<>();
        List<Exception> failures = new ArrayList<>();
        try {
            clock.await("the first produce to " + subject.name(), Clock.LONG, () -> {
                node.checkAlive();
                failures.clear();
                try {
                    if (found.isEmpty()) {
                        asker.find(topic).ifPresent(found::add);
                    }
                    if (found.isEmpty()) {
                        asker.create(List.of(topic), partitions, 1, Map.of());
                        return false;
                    }
                    return asker.acceptsRecords(found.getFirst(), clock);
                } catch (IOException | BenchFailure e) {
                    // Nobody listens yet, or the node has not found its controller.
                    failures.add(e);
                    found.clear();
                    return false;
                }
            });
        } catch (BenchFailure e) {
            String last = failures.isEmpty() ? "" : "; the last try: " + failures.getFirst();
            throw new BenchFailure(e.getMessage() + last, e);
        }
        return found.getFirst();
    }

    /// Ends a node of the cell's own, and removes what it wrote.
    public void discard(BenchNode node) throws IOException {
        node.close();
        nodes.remove(node);
        // Whoever has stopped the bench waits for the results first.
        if (!clock.isStopped()) {
            remove(node.plan().folder());
        }
    }

    /// Ends all nodes at once, so that whoever waits for an answer does not wait longer. For any thread.
    public void kill() {
        nodes.forEach(BenchNode::kill);
    }

    @Override
    public void close() throws IOException {
        nodes.forEach(BenchNode::close);
        remove(folder);
    }

    private static void remove(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return;
        }
        Files.walkFileTree(folder, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Files.delete(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException failure)
                    throws IOException {
                Files.delete(directory);
                return FileVisitResult.CONTINUE;
            }
        });
    }
}
