package io.moldau.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.TimeUnit;

/// Bounds on what the wall clock of any node has shown. Arguments are true times, as the clocks of clients show them.
final class BrokerClocks {

    /// From `ms` to the next step, every clock was between so much ahead.
    private record Step(long ms, long leastAheadMs, long mostAheadMs) {}

    private final SimulatedCluster cluster;
    private final List<Step> steps = new ArrayList<>(List.of(new Step(Machine.WALL_ORIGIN_MS, 0, 0)));

    BrokerClocks(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    long nowMs() {
        return Machine.WALL_ORIGIN_MS
                + TimeUnit.NANOSECONDS.toMillis(cluster.scheduler().now());
    }

    /// A restored queue's state comes from the original's clocks.
    void inherit(BrokerClocks original) {
        steps.clear();
        steps.addAll(original.steps);
        stepped();
    }

    void stepped() {
        LongSummaryStatistics ahead = cluster.nodes().stream()
                .mapToLong(node -> node.milliseconds() - nowMs())
                .summaryStatistics();
        steps.add(new Step(nowMs(), ahead.getMin(), ahead.getMax()));
    }

    long earliestSince(long ms) {
        long earliest = Long.MAX_VALUE;
        for (Step step : steps.reversed()) {
            earliest = Math.min(earliest, Math.max(ms, step.ms()) + step.leastAheadMs());
            if (step.ms() < ms) {
                break;
            }
        }
        return earliest;
    }

    long latestUntil(long ms) {
        long latest = Long.MIN_VALUE;
        long end = ms;
        for (Step step : steps.reversed()) {
            if (step.ms() <= ms) {
                latest = Math.max(latest, end + step.mostAheadMs());
                end = step.ms();
            }
        }
        return latest;
    }
}
