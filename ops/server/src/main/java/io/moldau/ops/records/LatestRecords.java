package io.moldau.ops.records;

import io.moldau.common.time.Time;
import io.moldau.ops.records.RecordPage.Found;
import io.moldau.ops.records.TopicSearch.Hit;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordBatches;
import io.moldau.wire.record.RecordCursor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the latest records of a topic over its partitions, newest first, within the bounds of one search. For
/// one search.
///
/// Partitions are read backwards in growing windows, always the one whose scanned range begins latest. The
/// search ends when no partition can have a newer match than the oldest one kept; this takes timestamps to rise
/// with offsets.
public final class LatestRecords {

    private static final int WINDOW_GROWTH = 4;
    private static final int LARGEST_WINDOW = 1 << 16;

    /// So many unreadable partitions are named.
    private static final int MOST_FAILURES = 20;

    private static final Comparator<Hit> OLDEST_FIRST = Comparator.<Hit>comparingLong(hit -> timestamp(hit.record()))
            .thenComparingLong(hit -> hit.record().offset())
            .thenComparingInt(Hit::partition);

    /// What was found.
    ///
    /// @param stopped `limit` if the result is full, `end` if all records were scanned, `bound` if the search has
    ///     done as much work as it may
    /// @param unscannedPartitions how many have records and were not reached
    /// @param failures why partitions could not be read
    public record Result(
            String topic,
            String stopped,
            int scannedRecords,
            RecordPage.Bounds bounds,
            int partitions,
            int unscannedPartitions,
            List<String> failures,
            List<Hit> hits) {}

    /// A partition to search.
    public record Input(int partition, RecordSource source, RecordSource.Bounds reach) {}

    /// How far back a partition has been scanned.
    private static final class Position {
        final Input input;
        long scannedFrom;
        long oldestMs = Long.MAX_VALUE;
        int window;

        Position(Input input, int window) {
            this.input = input;
            this.scannedFrom = input.reach().highWatermark();
            this.window = window;
        }

        boolean hasMore() {
            return scannedFrom > input.reach().logStartOffset();
        }
    }

    private final RecordQuery query;
    private final Time time;
    private final RecordPage.Bounds bounds;
    private final long deadlineNanos;
    private final PriorityQueue<Hit> kept = new PriorityQueue<>(OLDEST_FIRST);

    /// The newest match that did not fit; older ones must not take its place.
    private @Nullable Hit dropped;

    private long keptBytes;
    private long scannedBytes;
    private int scanned;

    public LatestRecords(RecordQuery query, Time time, RecordPage.Bounds bounds) {
        this.query = query;
        this.time = time;
        this.bounds = bounds;
        this.deadlineNanos = time.nanoseconds() + TimeUnit.SECONDS.toNanos(bounds.seconds());
    }

    /// @param offline partitions without a leader that responds
    public Result run(String topic, List<Input> inputs, List<Integer> offline) {
        List<String> failures = new ArrayList<>();
        offline.forEach(id -> failures.add(topic + "-" + id + " has no leader that responds"));
        var waiting = new PriorityQueue<Position>(
                Comparator.<Position>comparingLong(it -> it.oldestMs).reversed());
        // With many partitions, few of the latest records are in each.
        int firstWindow = Math.clamp(2L * query.limit() / Math.max(1, inputs.size()), 1, query.limit());
        inputs.stream()
                .map(input -> new Position(input, firstWindow))
                .filter(Position::hasMore)
                .forEach(waiting::add);
        String stopped = "end";
        while (!waiting.isEmpty() && stopped.equals("end")) {
            if (isFull()
                    && waiting.element().oldestMs <= timestamp(kept.element().record())) {
                stopped = "limit";
                break;
            }
            Position position = waiting.remove();
            try {
                stopped = scanWindow(position) ? "end" : "bound";
                if (position.hasMore()) {
                    waiting.add(position);
                }
            } catch (SourceException e) {
                failures.add(String.valueOf(e.getMessage()));
            }
        }
        return new Result(
                topic,
                stopped.equals("end") && dropped != null ? "limit" : stopped,
                scanned,
                bounds,
                inputs.size() + offline.size(),
                (int) waiting.stream()
                        .filter(it -> it.scannedFrom == it.input.reach().highWatermark())
                        .count(),
                firstOf(failures),
                kept.stream().sorted(OLDEST_FIRST.reversed()).toList());
    }

    private static List<String> firstOf(List<String> failures) {
        int more = failures.size() - MOST_FAILURES;
        return more <= 0
                ? List.copyOf(failures)
                : Stream.concat(failures.stream().limit(MOST_FAILURES), Stream.of(more + " more cannot be read"))
                        .toList();
    }

    private boolean isFull() {
        return kept.size() >= query.limit() || dropped != null;
    }

    private boolean isExhausted() {
        return scanned >= bounds.records() || scannedBytes >= bounds.bytes() || time.nanoseconds() - deadlineNanos >= 0;
    }

    /// @return false if a bound was reached before the window's end
    private boolean scanWindow(Position position) {
        long end = position.scannedFrom;
        long from = Math.max(position.input.reach().logStartOffset(), end - position.window);
        long next = from;
        long bytesBefore = scannedBytes;
        try (var cursor = new RecordCursor()) {
            while (next < end) {
                if (isExhausted()) {
                    return false;
                }
                ByteBuffer chunk = position.input.source().read(next);
                scannedBytes += chunk.remaining();
                long before = next;
                var batches = new RecordBatches(chunk);
                while (next < end && batches.tryNext() == RecordBatches.Step.BATCH) {
                    if (!scan(position, batches.batch(), cursor, next, end)) {
                        return false;
                    }
                    next = Math.max(next, batches.batch().nextOffset());
                }
                if (next == before) {
                    // Retention or compaction has removed the rest.
                    break;
                }
            }
        }
        position.scannedFrom = from;
        // A window is read forwards, so one that a bound interrupts misses its newest records: keep it small in bytes.
        if (scannedBytes - bytesBefore < bounds.bytes() / 64) {
            position.window = Math.min(LARGEST_WINDOW, position.window * WINDOW_GROWTH);
        }
        return true;
    }

    /// @return false if a bound was reached
    private boolean scan(Position position, RecordBatch batch, RecordCursor cursor, long from, long end) {
        if (batch.isControl() || batch.lastOffset() < from || batch.baseOffset() >= end) {
            return true;
        }
        if (time.nanoseconds() - deadlineNanos >= 0) {
            return false;
        }
        int partition = position.input.partition();
        try {
            RecordSearch.open(batch, cursor);
            while (cursor.next() && cursor.offset() < end) {
                if (cursor.offset() < from) {
                    continue;
                }
                if (scanned >= bounds.records()) {
                    return false;
                }
                scanned++;
                position.oldestMs = Math.min(position.oldestMs, cursor.timestamp());
                boolean tooOld = isFull()
                        && cursor.timestamp() < timestamp(kept.element().record());
                if (!tooOld && query.matches(cursor)) {
                    keep(new Hit(partition, RecordSearch.found(batch, cursor.record())));
                }
            }
        } catch (MalformedMessageException e) {
            throw new SourceException("the batch at offset " + batch.baseOffset() + " of partition " + partition
                    + " cannot be decoded, and older records there were not scanned: " + e.getMessage());
        }
        return true;
    }

    private void keep(Hit hit) {
        if (dropped != null && OLDEST_FIRST.compare(hit, dropped) < 0) {
            return;
        }
        kept.add(hit);
        keptBytes += RecordSearch.shownBytes(hit.record());
        while (kept.size() > query.limit() || (keptBytes > RecordSearch.ANSWER_BYTES && kept.size() > 1)) {
            Hit oldest = kept.remove();
            keptBytes -= RecordSearch.shownBytes(oldest.record());
            dropped = oldest;
        }
    }

    private static long timestamp(Found record) {
        return Objects.requireNonNullElse(record.timestampMs(), -1L);
    }
}
