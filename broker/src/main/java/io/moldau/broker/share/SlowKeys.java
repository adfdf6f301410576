package io.moldau.broker.share;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Finds the keys whose backlog takes much of a full [QueueWindow] and hardly moves. Pure; owned by a
/// [QueueIntake].
///
/// A parked key's records are read again in small portions, each of which costs a scan, until it has caught up. That
/// is cheap only for keys that need few records a second, so others are left in the window.
final class SlowKeys {
    private static final long SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// A key is slow if its records in the window would take more than so many samples.
    private static final int SLOW_SAMPLES = 6;

    /// A key is large if it has this part of the window. No key counts while so many records are ready.
    private static final int WINDOW_PARTS = 16;

    /// A smaller key must be slow in so many samples in a row, in each of which the consumers ran out of records. One
    /// pause of a worker makes all keys of a healthy backlog look slow.
    private static final int SMALL_KEY_SAMPLES = 6;

    /// @param offset of the record that the key has to finish until the next sample
    /// @param misses of the goals before, in a row and while the consumers ran out of records
    private record Goal(long offset, int misses) {}

    private final QueueWindow window;

    private Map<Integer, Goal> goals = Map.of();
    private long sampledNanos;

    /// Whether no record was ready at some time since the last sample.
    private boolean starved;

    SlowKeys(QueueWindow window) {
        this.window = window;
    }

    /// For a window that keeps records out. Too slow for each delivery.
    ///
    /// @return the keys that have missed their goals; none between two samples
    List<Integer> sample(long nowNanos) {
        starved |= window.readyCount() == 0;
        if (window.readyCount() * WINDOW_PARTS >= window.size()
                || (!goals.isEmpty() && nowNanos - sampledNanos < SAMPLE_NANOS)) {
            return List.of();
        }
        var slow = new ArrayList<Integer>();
        var next = new HashMap<Integer, Goal>();
        int least = Math.max(window.size() / ParkedKeys.MAX_SLOW_KEYS, 2 * ParkedKeys.MIN_PORTION + 1);
        int large = Math.max(window.size() / WINDOW_PARTS, ParkedKeys.MAX_PORTION + 1);
        for (int key : window.keysWithAtLeast(least)) {
            List<QueuedRecord> backlog = window.ofKey(key);
            int misses = 0;
            if (goals.get(key) instanceof Goal goal && window.byOffset().containsKey(goal.offset())) {
                misses = starved ? goal.misses() + 1 : 0;
                if (backlog.size() >= large || misses >= SMALL_KEY_SAMPLES) {
                    slow.add(key);
                }
            }
            next.put(key, new Goal(backlog.get(backlog.size() / SLOW_SAMPLES).offset(), misses));
        }
        goals = next;
        sampledNanos = nowNanos;
        starved = false;
        return slow;
    }
}
