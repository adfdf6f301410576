package io.moldau.broker;

/// For tests that measure what something keeps in memory.
public final class Heap {
    private Heap() {}

    /// After collecting the garbage.
    public static long usedBytes() {
        var runtime = Runtime.getRuntime();
        for (int i = 0; i < 3; i++) {
            System.gc();
        }
        return runtime.totalMemory() - runtime.freeMemory();
    }
}
