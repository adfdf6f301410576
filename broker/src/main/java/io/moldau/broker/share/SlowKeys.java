package io.moldau.broker.share;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Finds the keys whose backlog takes much of a full [QueueWindow] and hardly moves. Pure; owned by a
/// [QueueIntake].
///
/// A parked key's records are read again in small portions, each of which costs a scan. That is cheap only for a
/// few keys that need few records a second, so others are left in the window.
final class SlowKeys {
    private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// A key is slow if its records in the window would take more than so many samples.
    private static final int SLOW_SAMPLES = 6;

    /// A key counts if it has this part of the window, and only while fewer records than that are ready.
    private static final int WINDOW_PARTS = 16;

    private final QueueWindow window;

    /// By key: the offset of the record that it has to finish until the next sample.
    private Map<Integer, Long> goals = Map.of();

    private long sampledNanos;

    SlowKeys(QueueWindow window) {
        this.window = window;
    }

    /// For a window that keeps records out. Too slow for each delivery.
    ///
    /// @return the keys that have missed their goals; none between two samples
    List<Integer> sample(long nowNanos) {
        if (window.readyCount() * WINDOW_PARTS >= window.size()
                || (!goals.isEmpty() && nowNanos - sampledNanos < SAMPLE_NANOS)) {
            return List.of();
        }
        var slow = new ArrayList<Integer>();
        var next = new HashMap<Integer, Long>();
        int least = Math.max(window.size() / WINDOW_PARTS, ParkedKeys.ENOUGH_RECORDS + 1);
        for (int key : window.keysWithAtLeast(least)) {
            if (goals.get(key) instanceof Long goal && window.byOffset().containsKey(goal)) {
                slow.add(key);
            }
            List<QueuedRecord> backlog = window.ofKey(key);
            next.put(key, backlog.get(backlog.size() / SLOW_SAMPLES).offset());
        }
        goals = next;
        sampledNanos = nowNanos;
        return slow;
    }
}
