package io.moldau.ops.chaos;

/// How many faults a long run injects.
public final class Rounds {
    private Rounds() {}

    /// `-Dmoldau.chaos.rounds`, or this run's share of the total where `.ci/run long` divides a part into several runs.
    public static int of(int total) {
        return Integer.getInteger("moldau.chaos.rounds", Math.ceilDiv(total, Integer.getInteger("moldau.runs", 1)));
    }
}
