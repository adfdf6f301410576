package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.load.Asker;
import io.moldau.ops.bench.load.Clock;
import io.moldau.ops.bench.load.Topic;
import io.moldau.ops.bench.node.BenchNode;
import io.moldau.ops.bench.node.NodePlan;
import io.moldau.ops.bench.node.Stage;
import io.moldau.ops.bench.node.Usage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/// Kills a node with many partitions, each with a record in it, and starts it again.
record CrashCell(String name, String description, int topics, int partitions) implements Cell {

    private static final int AT_ONCE = 100;
    private static final String PREFIX = "r-";
    private static final Duration LOOK = Duration.ofSeconds(1);
    private static final double QUIET_CPU_SECONDS = 0.15;
    private static final int LOOKS = 60;

    @Override
    public Findings measure(Stage stage) throws IOException, InterruptedException {
        int count = (int) stage.scaled(topics);
        var plan = NodePlan.single(stage.newFolder(), stage.ports().pair());
        BenchNode node = stage.start(plan);
        try {
            stage.firstProduce(node, "first", 1);
            fill(stage.clock(), new Asker(node.address()), count);
            awaitQuiet(stage.clock(), node);
            var findings = new Findings()
                    .put(Measure.less("resident memory before", "MB"), node.usage(), it -> it.residentBytes() / 1e6);
            node.close();
            node = stage.start(plan);
            stage.firstProduce(node, PREFIX + "0", partitions);
            return findings.put(
                            Measure.less("to the first produce", "s"),
                            stage.clock().secondsSince(node.startedNanos()))
                    .put(Measure.less("to the first produce", "cpu-s"), node.usage(), Usage::cpuSeconds);
        } finally {
            stage.discard(node);
        }
    }

    private void fill(Clock clock, Asker asker, int count) throws IOException {
        List<String> names = IntStream.range(0, count).mapToObj(i -> PREFIX + i).toList();
        for (int from = 0; from < count; from += AT_ONCE) {
            asker.create(names.subList(from, Math.min(count, from + AT_ONCE)), partitions, 1, Map.of());
        }
        for (String name : names) {
            Topic unused = asker.ready(clock, name, partitions, 1, Map.of());
        }
    }

    /// Work that the node put off would be lost in the crash.
    private static void awaitQuiet(Clock clock, BenchNode node) {
        Optional<Usage> before = node.usage();
        for (int i = 0; i < LOOKS; i++) {
            clock.pause(LOOK);
            Optional<Usage> now = node.usage();
            if (now.isEmpty()
                    || before.isEmpty()
                    || now.get().since(before.get()).cpuSeconds() < QUIET_CPU_SECONDS) {
                return;
            }
            before = now;
        }
    }
}
