package io.moldau.common.os;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.Set;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/// Measures whether the heap is nearly full of live objects. The memory budget cannot say so: its estimates are too
/// high on purpose. Thread-safe.
public final class JvmHeap {
    /// Of the old generation, with its garbage. Above the limit, so that a heap near it is not collected at each call.
    private static final double SUSPECT = 0.85;

    private static final double FULL = 0.80;

    /// A full heap counts as full for this many times the pause that showed it. Each caller would otherwise stop the
    /// JVM again, and a broker that pauses for most of the time is fenced.
    private static final int PAUSES_BETWEEN_COLLECTIONS = 9;

    /// With these, `System.gc()` leaves garbage behind, which would pass for live objects.
    private static final Set<String> WITHOUT_FULL_COLLECTION =
            Set.of("-XX:+DisableExplicitGC", "-XX:+ExplicitGCInvokesConcurrent", "-XX:+UseShenandoahGC");

    private final LongSupplier nanoClock;
    private final DoubleSupplier usedFraction;
    private final Runnable fullCollection;
    private long fullUntilNanos;

    JvmHeap(LongSupplier nanoClock, DoubleSupplier usedFraction, Runnable fullCollection) {
        this.nanoClock = nanoClock;
        this.usedFraction = usedFraction;
        this.fullCollection = fullCollection;
        this.fullUntilNanos = nanoClock.getAsLong();
    }

    public static JvmHeap of(LongSupplier nanoClock) {
        return new JvmHeap(nanoClock, JvmHeap::oldGenerationUsed, System::gc);
    }

    /// Cheap unless the old generation is nearly full. Then it runs a full collection, which the JVM would soon need.
    public synchronized boolean isFull() {
        if (usedFraction.getAsDouble() <= SUSPECT
                || ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                        .anyMatch(WITHOUT_FULL_COLLECTION::contains)) {
            return false;
        }
        long startNanos = nanoClock.getAsLong();
        if (startNanos - fullUntilNanos < 0) {
            return true;
        }
        fullCollection.run();
        if (usedFraction.getAsDouble() <= FULL) {
            return false;
        }
        long endNanos = nanoClock.getAsLong();
        fullUntilNanos = endNanos + PAUSES_BETWEEN_COLLECTIONS * (endNanos - startNanos);
        return true;
    }

    private static double oldGenerationUsed() {
        // The young pools support no threshold.
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported())
                .map(MemoryPoolMXBean::getUsage)
                .filter(usage -> usage.getMax() > 0)
                .mapToDouble(usage -> (double) usage.getUsed() / usage.getMax())
                .max()
                .orElse(0);
    }
}
