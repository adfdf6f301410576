package io.moldau.broker.events;

import io.moldau.common.time.Time;
import io.moldau.common.time.Timer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Writes events, at most so many a minute, and then how many it suppressed. Thread-safe.
public final class EventLog implements AutoCloseable {

    static final int LINES_PER_TITLE = 200;
    static final int LINES_PER_SUBJECT = 20;
    static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);

    /// The events of one title in the current window.
    private static final class Counts {
        /// Only subjects with a written line, so at most [#LINES_PER_TITLE].
        private final Map<String, Integer> bySubject = new HashMap<>();

        private int written;
        private long suppressed;
    }

    private final Time time;
    private final Timer timer;
    private final Consumer<String> out;

    // Guarded by this.
    private final Map<String, Counts> byTitle = new LinkedHashMap<>();
    private long windowEndNanos;
    private boolean summaryScheduled;

    public EventLog(Time time, Timer timer, Consumer<String> out) {
        this.time = time;
        this.timer = timer;
        this.out = out;
        this.windowEndNanos = time.nanoseconds();
    }

    void write(Event event) {
        endWindowIfOver();
        if (admit(event)) {
            out.accept(event.toString());
        }
    }

    private synchronized boolean admit(Event event) {
        Counts counts = byTitle.computeIfAbsent(event.title(), _ -> new Counts());
        String subject = event.subject();
        boolean admitted =
                counts.written < LINES_PER_TITLE && counts.bySubject.getOrDefault(subject, 0) < LINES_PER_SUBJECT;
        if (!subject.isEmpty() && (admitted || counts.bySubject.containsKey(subject))) {
            counts.bySubject.merge(subject, 1, Integer::sum);
        }
        if (admitted) {
            counts.written++;
        } else {
            counts.suppressed++;
            if (!summaryScheduled) {
                summaryScheduled = true;
                var _ = timer.schedule(windowEndNanos, this::endWindowIfOver);
            }
        }
        return admitted;
    }

    private void endWindowIfOver() {
        List<Event> summaries;
        synchronized (this) {
            long nowNanos = time.nanoseconds();
            if (nowNanos - windowEndNanos < 0) {
                return;
            }
            windowEndNanos = nowNanos + WINDOW_NANOS;
            summaryScheduled = false;
            summaries = takeSummaries();
        }
        summaries.forEach(summary -> out.accept(summary.toString()));
    }

    private synchronized List<Event> takeSummaries() {
        List<Event> summaries = new ArrayList<>();
        byTitle.forEach((title, counts) -> {
            if (counts.suppressed > 0) {
                String busiest = counts.bySubject.entrySet().stream()
                        .filter(entry -> entry.getValue() > LINES_PER_SUBJECT)
                        .max(Map.Entry.comparingByValue())
                        .map(Map.Entry::getKey)
                        .orElse(null);
                summaries.add(new Event("Log lines suppressed")
                        .with("event", title)
                        .with("suppressed", counts.suppressed)
                        .with("mostOften", busiest));
            }
        });
        byTitle.clear();
        return summaries;
    }

    @Override
    public void close() {
        takeSummaries().forEach(summary -> out.accept(summary.toString()));
    }
}
