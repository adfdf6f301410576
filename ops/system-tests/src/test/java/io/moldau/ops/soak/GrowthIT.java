package io.moldau.ops.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.NodeHandle;
import io.moldau.ops.chaos.cluster.Subject;
import io.moldau.ops.client.RawClient;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes as shipped, with ten times the partitions, connections or groups.
///
/// The units take turns with one record each, so the work for a record is the same at both sizes unless the node walks
/// through all units for it. More units would hide that if they also brought larger requests.
@RunsIn(Part.BENCH_SCALE)
class GrowthIT {
    private static final int UNITS = Integer.getInteger("moldau.growth.units", 200);
    private static final int FACTOR = 10;
    private static final int WARM_UP_RECORDS = 15_000;
    private static final int ROUNDS = 5;
    private static final int RECORDS_PER_ROUND = 2_000;

    /// By which the cost of a record or a unit may rise: noise, and the processor's caches.
    private static final double TOLERANCE = 1.5;

    /// Threads that come and go hold caches. The small size may add less heap than that.
    private static final double HEAP_NOISE_MIB = 0.5;

    /// The pool of each event loop grows by chunks of 4 MiB.
    private static final double DIRECT_NOISE_MIB = 24;

    @TempDir
    private Path folder;

    private ClusterProcesses cluster;
    private final List<RawClient> nodes = new ArrayList<>();

    /// Of all three nodes together.
    private record Memory(double heapMib, double directMib, double residentMib) {}

    private record Level(double microsPerKib, Memory memory) {}

    @BeforeEach
    void start() throws IOException {
        cluster = ClusterProcesses.start(ClusterPlan.of(Subject.MOLDAU, folder)
                .combined(3)
                .asShipped()
                // Node 1 is to keep all its leaderships, and members are silent while others are measured.
                .with("moldau.balance.mode", "off")
                .with("group.consumer.max.session.timeout.ms", "3600000")
                .with("group.consumer.session.timeout.ms", "3600000"));
        for (NodeHandle node : cluster.nodes()) {
            nodes.add(new RawClient(node.plan().clientPort()));
        }
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
        for (RawClient node : nodes) {
            node.close();
        }
    }

    @Test
    void partitions() throws Exception {
        check("partitions", new Dimension() {
            private record Partition(String topic, int index) {}

            private final List<Partition> partitions = new ArrayList<>();

            @Override
            public void growTo(int units) throws Exception {
                while (partitions.size() < units) {
                    String topic = "from-" + partitions.size();
                    int count = Math.min(UNITS, units - partitions.size());
                    RawRecords.createTopic(cluster, nodes.getFirst(), topic, count);
                    for (int index = 0; index < count; index++) {
                        partitions.add(new Partition(topic, index));
                    }
                }
            }

            @Override
            public void use(int unit) throws IOException {
                RawRecords.produce(
                        nodes.getFirst(),
                        partitions.get(unit).topic(),
                        partitions.get(unit).index());
            }
        });
    }

    @Test
    void connections() throws Exception {
        RawRecords.createTopic(cluster, nodes.getFirst(), "shared", 1);
        check("connections", new Dimension() {
            private final List<RawClient> connections = new ArrayList<>();

            @Override
            public void growTo(int units) throws IOException {
                while (connections.size() < units) {
                    connections.add(new RawClient(cluster.node(1).plan().clientPort()));
                    use(connections.size() - 1);
                }
            }

            @Override
            public void use(int unit) throws IOException {
                RawRecords.produce(connections.get(unit), "shared", 0);
            }

            @Override
            public void close() throws IOException {
                for (RawClient connection : connections) {
                    connection.close();
                }
            }
        });
    }

    @Test
    void groups() throws Exception {
        RawRecords.createTopic(cluster, nodes.getFirst(), "read", 1);
        check("groups", new RawGroups(nodes, "read"));
    }

    private void check(String name, Dimension dimension) throws Exception {
        try (dimension) {
            Memory base = measure(name, dimension, 1).memory();
            Level small = measure(name, dimension, UNITS);
            Level large = measure(name, dimension, FACTOR * UNITS);
            assertThat(large.microsPerKib())
                    .as("processor time per KiB with %d times the %s", FACTOR, name)
                    .isLessThanOrEqualTo(TOLERANCE * small.microsPerKib());
            assertThat(large.memory().heapMib())
                    .as("live heap with %d times the %s", FACTOR, name)
                    .isLessThanOrEqualTo(linear(base.heapMib(), small.memory().heapMib() + HEAP_NOISE_MIB));
            assertThat(large.memory().directMib())
                    .as("direct memory with %d times the %s", FACTOR, name)
                    .isLessThanOrEqualTo(linear(base.directMib(), small.memory().directMib()) + DIRECT_NOISE_MIB);
        }
    }

    /// The most that the large size may take, given what the small one added to the base.
    private static double linear(double base, double small) {
        return base + TOLERANCE * FACTOR * Math.max(0, small - base);
    }

    private Level measure(String name, Dimension dimension, int units) throws Exception {
        dimension.growTo(units);
        // A new size takes new branches, which the JIT has to compile again.
        run(dimension, units, Math.max(units, WARM_UP_RECORDS));
        List<Double> rounds = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            long before = cpuMicros();
            run(dimension, units, RECORDS_PER_ROUND);
            rounds.add((cpuMicros() - before) / (RECORDS_PER_ROUND * RawRecords.BYTES / 1024.0));
        }
        double median = Trend.median(rounds);
        List<NodeSample> samples = new ArrayList<>();
        for (NodeHandle node : cluster.nodes()) {
            samples.add(NodeSample.of(node, List.of()));
        }
        var memory = new Memory(
                samples.stream().mapToDouble(NodeSample::heapMib).sum(),
                samples.stream().mapToDouble(NodeSample::directMib).sum(),
                samples.stream().mapToDouble(NodeSample::residentMib).sum());
        System.out.printf(
                "GROWTH %d %s: %.0f us per KiB %s; heap %.1f, direct %.1f, resident %.0f MiB; load %.1f%n",
                units,
                name,
                median,
                rounds,
                memory.heapMib(),
                memory.directMib(),
                memory.residentMib(),
                ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
        return new Level(median, memory);
    }

    private static void run(Dimension dimension, int units, int records) throws IOException {
        for (int i = 0; i < records; i++) {
            dimension.use(i % units);
        }
    }

    private long cpuMicros() throws IOException {
        long sum = 0;
        for (NodeHandle node : cluster.nodes()) {
            sum += NodeCpu.micros(node.pid());
        }
        return sum;
    }
}
