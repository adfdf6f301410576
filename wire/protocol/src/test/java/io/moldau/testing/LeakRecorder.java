package io.moldau.testing;

import io.netty.util.ResourceLeakDetector;
import io.netty.util.ResourceLeakTracker;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Netty's leak detector, with the leaks kept so that a test can fail of them. The build names it to Netty in
/// `io.netty.customResourceLeakDetector`.
///
/// Thread-safe: Netty reports a leak on whatever thread happens to allocate next.
public final class LeakRecorder<T> extends ResourceLeakDetector<T> {

    private static final List<String> LEAKS = new CopyOnWriteArrayList<>();

    private static final AtomicLong UNRELEASED = new AtomicLong();

    // The two shapes of constructor that Netty looks for.

    public LeakRecorder(Class<?> resourceType, int samplingInterval) {
        super(resourceType, samplingInterval);
    }

    public LeakRecorder(Class<?> resourceType, int samplingInterval, long maxActive) {
        super(resourceType, samplingInterval);
    }

    /// The leaks reported since the last call.
    public static List<String> takeLeaks() {
        var leaks = List.copyOf(LEAKS);
        LEAKS.removeAll(leaks);
        return leaks;
    }

    /// False proves that nothing has leaked, without a garbage collection.
    static boolean mayHaveLeaks() {
        return UNRELEASED.get() > 0;
    }

    @Override
    public @Nullable ResourceLeakTracker<T> track(T resource) {
        ResourceLeakTracker<T> tracker = super.track(resource);
        return tracker == null ? null : new Counted<>(tracker);
    }

    @Override
    public ResourceLeakTracker<T> trackForcibly(T resource) {
        return new Counted<>(super.trackForcibly(resource));
    }

    private record Counted<T>(ResourceLeakTracker<T> tracker) implements ResourceLeakTracker<T> {
        Counted {
            UNRELEASED.incrementAndGet();
        }

        @Override
        public void record() {
            tracker.record();
        }

        @Override
        public void record(Object hint) {
            tracker.record(hint);
        }

        @Override
        public boolean close(T resource) {
            boolean closed = tracker.close(resource);
            if (closed) {
                UNRELEASED.decrementAndGet();
            }
            return closed;
        }
    }

    /// Netty's own detector looks only where errors are logged.
    @Override
    protected boolean needReport() {
        return true;
    }

    @Override
    protected void reportTracedLeak(String resourceType, String records) {
        LEAKS.add(resourceType + " was not released before it was garbage-collected; it was used at" + records);
    }

    @Override
    protected void reportUntracedLeak(String resourceType) {
        LEAKS.add(resourceType + " was not released before it was garbage-collected");
    }
}
