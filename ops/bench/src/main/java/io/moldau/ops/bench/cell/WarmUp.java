package io.moldau.ops.bench.cell;

import io.moldau.ops.bench.node.Cluster;
import io.moldau.ops.bench.node.Stage;
import io.moldau.ops.bench.node.Usage;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/// Keeps a load running until the JIT compilers of the nodes are quiet, or the time for a warm-up is over.
final class WarmUp {

    static final Measure TIME = Measure.told("warm-up", "s");

    private static final double HIGHEST_SPEED = 4;
    private static final double KEPT_UP_PERCENT = 90;

    private static final Duration STEP = Duration.ofSeconds(5);

    /// Of one processor, for each node.
    private static final double QUIET_SHARE = 0.02;

    /// Runs the load for about this long.
    interface Load {
        void run(Duration time) throws IOException, InterruptedException;
    }

    private WarmUp() {}

    /// Where the system does not report the compiler's time, it takes all the time that is allowed.
    static Findings run(Stage stage, Cluster cluster, Duration longest, Load load)
            throws IOException, InterruptedException {
        long began = stage.clock().nanos();
        Duration left = longest;
        while (left.isPositive()) {
            Optional<Usage> before = cluster.usage();
            long stepBegan = stage.clock().nanos();
            load.run(left.compareTo(STEP) < 0 ? left : STEP);
            double seconds = stage.clock().secondsSince(stepBegan);
            if (isQuiet(cluster.usageSince(before), cluster.nodes().size(), seconds)) {
                break;
            }
            left = longest.minusNanos(stage.clock().nanos() - began).truncatedTo(ChronoUnit.SECONDS);
        }
        return new Findings().put(TIME, stage.clock().secondsSince(began));
    }

    /// The factor for a fixed rate in the next step. The compiler counts calls, so a higher rate warms a node sooner;
    /// but an overloaded node leaves the compiler no time, and may miss its heartbeats.
    static double nextSpeed(double speed, double percentOfOffered) {
        return Math.clamp(percentOfOffered >= KEPT_UP_PERCENT ? speed * 2 : speed / 2, 1, HIGHEST_SPEED);
    }

    static boolean isQuiet(Optional<Usage> used, int nodes, double seconds) {
        return used.filter(it -> it.compilerSeconds() < QUIET_SHARE * nodes * seconds)
                .isPresent();
    }
}
