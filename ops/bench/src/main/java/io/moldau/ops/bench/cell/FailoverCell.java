package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.load.Asker;
import io.moldau.ops.bench.load.BenchFailure;
import io.moldau.ops.bench.load.Clock;
import io.moldau.ops.bench.load.Topic;
import io.moldau.ops.bench.node.BenchNode;
import io.moldau.ops.bench.node.Stage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Ends one of three nodes while a client tries again every few milliseconds, and tells the longest time in which it
/// got nothing done. Every broker has its own default time-outs.
record FailoverCell(String name, String description) implements Cell {

    private static final int REPLICAS = 3;

    /// Something that a client wants, true if it got it.
    private interface Attempt {
        boolean succeeds() throws IOException;
    }

    @Override
    public Findings measure(Stage stage) throws IOException, InterruptedException {
        return new Findings()
                .put(Measure.less("no produce after the stop of a leader", "s"), endLeader(stage, BenchNode::askToStop))
                .put(Measure.less("no produce after the kill of a leader", "s"), endLeader(stage, BenchNode::kill))
                .put(Measure.less("no new topic after the kill of the controller", "s"), killController(stage));
    }

    /// Of a leader that is not the active controller.
    private static double endLeader(Stage stage, Consumer<BenchNode> end) throws IOException, InterruptedException {
        Clock clock = stage.clock();
        List<BenchNode> nodes = stage.cluster();
        BenchNode controller = activeController(nodes);
        var asker = new Asker(controller.address());
        // A new topic has a leader on each node; older ones have lost theirs.
        Topic topic = asker.ready(clock, newName(clock), nodes.size(), REPLICAS, Map.of());
        BenchNode leader = nodes.stream()
                .filter(node -> node != controller && topic.leaders().contains(node.address()))
                .findFirst()
                .orElseThrow(() -> new BenchFailure("the active controller leads all of " + topic.name()));
        end.accept(leader);
        return longestGap(clock, leader, () -> {
            Optional<Topic> led = asker.find(topic.name());
            return led.isPresent() && Asker.accepts(led.get(), clock);
        });
    }

    private static double killController(Stage stage) throws IOException, InterruptedException {
        List<BenchNode> nodes = stage.cluster();
        BenchNode controller = activeController(nodes);
        var asker = new Asker(nodes.get(controller.plan().id() % nodes.size()).address());
        controller.kill();
        return longestGap(stage.clock(), controller, () -> {
            asker.create(List.of(newName(stage.clock())), 1, 1, Map.of());
            return true;
        });
    }

    /// Seconds between two successes, from now until one that was begun when the node had gone.
    private static double longestGap(Clock clock, BenchNode ending, Attempt attempt) {
        List<Long> successes = new ArrayList<>(List.of(clock.nanos()));
        clock.await("service without node " + ending.plan().id(), Clock.LONG, () -> {
            boolean gone = !ending.isAlive();
            try {
                if (!attempt.succeeds()) {
                    return false;
                }
            } catch (IOException | BenchFailure e) {
                // This is the outage that is measured.
                return false;
            }
            successes.add(clock.nanos());
            return gone;
        });
        return IntStream.range(1, successes.size())
                .mapToDouble(i -> (successes.get(i) - successes.get(i - 1)) / 1e9)
                .max()
                .orElseThrow();
    }

    private static BenchNode activeController(List<BenchNode> nodes) throws IOException {
        return nodes.get(new Asker(nodes.getFirst().address()).activeController() - 1);
    }

    private static String newName(Clock clock) {
        return "failover-" + clock.nanos();
    }
}
