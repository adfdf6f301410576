package io.moldau.broker.audit;

import io.moldau.broker.request.AccessEvents.Attempt;
import io.moldau.common.time.Durations;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Keeps a client that tries again and again from filling the trail: of attempts that are alike the first is told at
/// once, the others of the next while as a number. Pure; owned by the trail's thread.
final class RepeatedDenials {

    /// Different attempts remembered; beyond that each is told.
    static final int MAX_KINDS = 1_000;

    private final long intervalMs;
    private final Map<Attempt, Repeated> kinds = new LinkedHashMap<>();

    /// Attempts like one, and how many of them came since it was told.
    record Repeated(Attempt attempt, long sinceMs, long times) {}

    /// @param intervalMs 0 tells each
    RepeatedDenials(long intervalMs) {
        this.intervalMs = intervalMs;
    }

    /// Whether the attempt is to be told by itself.
    boolean isNew(Attempt attempt, long nowMs) {
        Repeated known = kinds.get(attempt);
        if (known != null) {
            kinds.put(attempt, new Repeated(attempt, known.sinceMs(), known.times() + 1));
            return false;
        }
        if (intervalMs > 0 && kinds.size() < MAX_KINDS) {
            kinds.put(attempt, new Repeated(attempt, nowMs, 0));
        }
        return true;
    }

    /// What has been held back long enough, to be told now as a number.
    List<Repeated> due(long nowMs) {
        List<Repeated> due = new ArrayList<>();
        Iterator<Repeated> oldestFirst = kinds.values().iterator();
        while (oldestFirst.hasNext()) {
            Repeated kind = oldestFirst.next();
            if (nowMs - kind.sinceMs() < intervalMs) {
                break;
            }
            oldestFirst.remove();
            if (kind.times() > 0) {
                due.add(kind);
            }
        }
        return due;
    }

    /// How long until something may be due, or -1 if nothing is held.
    long waitMs(long nowMs) {
        return kinds.isEmpty()
                ? -1
                : Math.max(0, Durations.afterMs(kinds.values().iterator().next().sinceMs(), intervalMs) - nowMs);
    }
}
