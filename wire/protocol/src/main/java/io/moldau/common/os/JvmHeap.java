package io.moldau.common.os;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.Set;

/// Measures whether the heap is nearly full of live objects. The memory budget cannot say so: its estimates are too
/// high on purpose. Thread-safe.
public final class JvmHeap {
    /// Of the old generation, with its garbage. Above the limit, so that a heap near it is not collected at each call.
    private static final int SUSPECT_PERCENT = 85;

    private static final int FULL_PERCENT = 80;

    /// With these, `System.gc()` leaves garbage behind, which would pass for live objects.
    private static final Set<String> WITHOUT_FULL_COLLECTION =
            Set.of("-XX:+DisableExplicitGC", "-XX:+ExplicitGCInvokesConcurrent", "-XX:+UseShenandoahGC");

    private JvmHeap() {}

    /// Cheap unless the old generation is nearly full. Then it runs a full collection, which the JVM would soon need.
    public static synchronized boolean isFull() {
        // The young pools support no threshold.
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported())
                .anyMatch(JvmHeap::isFull);
    }

    private static boolean isFull(MemoryPoolMXBean old) {
        if (!exceeds(old.getUsage(), SUSPECT_PERCENT)
                || ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                        .anyMatch(WITHOUT_FULL_COLLECTION::contains)) {
            return false;
        }
        System.gc();
        return exceeds(old.getUsage(), FULL_PERCENT);
    }

    private static boolean exceeds(MemoryUsage usage, int percent) {
        return usage.getMax() > 0 && usage.getUsed() > usage.getMax() / 100 * percent;
    }
}
