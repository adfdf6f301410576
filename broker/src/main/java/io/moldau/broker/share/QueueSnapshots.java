package io.moldau.broker.share;

import io.moldau.broker.share.InFlightRecords.Snapshot;
import io.moldau.broker.share.InFlightRecords.Span;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.TreeMap;

/// Describes a work queue for the share coordinator: Kafka's state of a share partition, and the [QueueState]. Pure;
/// owned by [QueueRecords].
final class QueueSnapshots {

    /// All finished records are stored alike, so that they merge into one range.
    private static final int FINISHED_COUNT = Short.MAX_VALUE;

    /// Overtakes any write of an earlier instance that is still on its way.
    private static final long SEQUENCE_GAP = 1 << 20;

    private final QueueWindow window;
    private final QueueIntake intake;
    private final QueueChanges changes;
    private long sequence;

    /// The next snapshot has all that was read from here on.
    private long unsavedFrom;

    private long savedStart;

    QueueSnapshots(QueueRecords.Loaded loaded, QueueWindow window, QueueIntake intake, QueueChanges changes) {
        this.window = window;
        this.intake = intake;
        this.changes = changes;
        this.sequence = loaded.state().sequence() + SEQUENCE_GAP;
        this.unsavedFrom = loaded.start();
        this.savedStart = loaded.start();
    }

    void includeFrom(long offset) {
        unsavedFrom = Math.min(unsavedFrom, offset);
    }

    long startOffset() {
        DelayedRecords delays = intake.delays();
        long start = Math.min(intake.position(), delays == null ? Long.MAX_VALUE : delays.lowestOffset());
        start = Math.min(start, intake.parked().lowestOffset());
        for (QueuedRecord record : window.byOffset().headMap(start).values()) {
            if (!record.finishing) {
                return record.offset();
            }
        }
        return start;
    }

    /// Whether the start offset has passed that of the last snapshot. Too slow for each delivery.
    boolean hasUnsavedStart() {
        DelayedRecords delays = intake.delays();
        if (delays != null) {
            delays.updateLowest();
        }
        return startOffset() > savedStart;
    }

    /// @param spans what has changed besides
    Snapshot next(List<Span> spans) {
        long start = startOffset();
        long position = intake.position();
        var changed = new LinkedHashSet<>(spans);
        changed.addAll(changes.takeUnsaved());
        // Kafka's state stands still while a key is parked, and is written whole afterwards.
        QueueState.Parked parked = intake.parked().isEmpty() ? null : parked();
        List<RecordRun> runs = parked == null ? runs(changed, start, position) : List.of();
        unsavedFrom = parked == null ? position : start;
        savedStart = start;
        DelayedRecords delays = intake.delays();
        QueueState.Delays waiting = delays == null ? null : delays.state(position, open());
        var state = new QueueState(++sequence, changes.dead(), changes.expired(), waiting, null, parked);
        return new Snapshot(start, finishedFrom(start), runs, state.encode());
    }

    private QueueState.Parked parked() {
        var unfinished = new ArrayList<RecordRun>();
        for (QueuedRecord record : window.byOffset().values()) {
            if (!record.delayed && !record.finishing) {
                addAvailable(record, unfinished);
            }
        }
        unfinished.addAll(intake.unreadRuns());
        return new QueueState.Parked(intake.parked().state(), intake.restoredEnd(), unfinished);
    }

    private List<RecordRun> runs(Collection<Span> changed, long start, long position) {
        var runs = new ArrayList<RecordRun>();
        long scannedFrom = Math.max(unsavedFrom, start);
        for (Span span : changed) {
            long first = Math.max(span.first(), start);
            long last = Math.min(span.last(), scannedFrom - 1);
            if (first <= last && !window.between(first, last).stream().allMatch(it -> it.delayed)) {
                addRuns(first, last, runs);
            }
        }
        if (scannedFrom < position) {
            addRuns(scannedFrom, position - 1, runs);
        }
        return runs;
    }

    /// Records with a due time are finished as far as Kafka's state is concerned.
    private void addRuns(long first, long last, List<RecordRun> runs) {
        long from = first;
        for (QueuedRecord record : window.between(first, last)) {
            if (record.delayed || record.finishing) {
                continue;
            }
            long offset = record.offset();
            if (from < offset) {
                runs.add(RecordRun.settled(from, offset - 1, RecordState.ARCHIVED, FINISHED_COUNT));
            }
            if (record.deliveries > 0) {
                addAvailable(record, runs);
            }
            from = offset + 1;
        }
        if (from <= last) {
            runs.add(RecordRun.settled(from, last, RecordState.ARCHIVED, FINISHED_COUNT));
        }
    }

    private static void addAvailable(QueuedRecord record, List<RecordRun> runs) {
        var run = RecordRun.settled(record.offset(), record.offset(), RecordState.AVAILABLE, record.deliveries);
        boolean joins = !runs.isEmpty()
                && runs.getLast().last() + 1 == record.offset()
                && runs.getLast().isLike(run);
        runs.add(joins ? runs.removeLast().joinedWith(run) : run);
    }

    private TreeMap<Long, Integer> open() {
        var open = new TreeMap<Long, Integer>();
        for (QueuedRecord record : window.delayed()) {
            if (!record.finishing) {
                open.put(record.offset(), record.deliveries);
            }
        }
        return open;
    }

    /// Never too many: the coordinator keeps the highest count for a start offset.
    private int finishedFrom(long start) {
        DelayedRecords delays = intake.delays();
        if (delays != null && (delays.isRescanning() || intake.position() < delays.storedEnd())) {
            return 0;
        }
        long unfinished = window.size()
                - changes.finishing()
                + intake.parked().countRecords()
                + (delays == null ? 0 : delays.size());
        return Math.clamp(intake.position() - start - unfinished, 0, Integer.MAX_VALUE);
    }
}
