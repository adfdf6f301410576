package io.moldau.broker;

import org.openjdk.jol.info.GraphStats;

/// For tests that measure what something keeps in memory.
public final class Heap {
    static {
        // Unsafe refuses the fields of records and lambdas.
        System.setProperty("jol.magicFieldOffset", "true");
        System.setProperty("jol.skipDynamicAttach", "true");
        System.setProperty("jol.skipHotspotSAAttach", "true");
    }

    private Heap() {}

    /// Unlike the JVM's heap usage, this does not depend on the collector or on what earlier tests left behind.
    /// It is exact but slow, so a small sample is best.
    public static long reachableBytes(Object root) {
        return GraphStats.parseInstance(root).totalSize();
    }
}
