package io.moldau.log.clean;

import io.moldau.log.segment.LogSegment;
import io.moldau.log.segment.TransactionIndex.Entry;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// The aborted transactions of a log in the order in which they begin. The files have them in the order in which
/// they end, so they are selected one window at a time. For one walk through the log.
final class AbortsByStart {
    private static final int WINDOW = 8192;
    private static final Comparator<Entry> BY_START =
            Comparator.comparingLong(Entry::firstOffset).thenComparingLong(Entry::lastOffset);

    private final List<LogSegment> segments;
    private final int windowSize;
    private final ArrayDeque<Entry> window = new ArrayDeque<>();
    private @Nullable Entry lastSelected;
    private boolean exhausted;

    AbortsByStart(List<LogSegment> segments) {
        this(segments, WINDOW);
    }

    AbortsByStart(List<LogSegment> segments, int windowSize) {
        this.segments = segments;
        this.windowSize = windowSize;
    }

    /// The next transaction that begins at or before a batch's last offset, null if there is none. Those that end
    /// before the batch may be left out, so segments that compaction has already replaced are not read.
    @Nullable
    Entry next(long baseOffset, long lastOffset) throws IOException {
        if (window.isEmpty() && !exhausted) {
            var selected = select(baseOffset);
            exhausted = selected.size() < windowSize;
            while (!selected.isEmpty()) {
                window.addFirst(selected.remove());
            }
            lastSelected = window.peekLast();
        }
        return window.isEmpty() || window.getFirst().firstOffset() > lastOffset ? null : window.removeFirst();
    }

    /// The earliest transactions after the previous window, the latest of them at the head.
    private PriorityQueue<Entry> select(long fromMarker) throws IOException {
        var selected = new PriorityQueue<>(BY_START.reversed());
        for (var segment : segments) {
            var entries = segment.transactionIndex().cursor(fromMarker);
            for (var entry = entries.next(); entry != null; entry = entries.next()) {
                if (lastSelected == null || BY_START.compare(entry, lastSelected) > 0) {
                    selected.add(entry);
                    if (selected.size() > windowSize) {
                        selected.remove();
                    }
                }
                if (selected.size() == windowSize
                        && entry.laterBeginFrom() > selected.element().firstOffset()) {
                    return selected;
                }
            }
        }
        return selected;
    }
}
