package io.moldau.log;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.log.scrub.Damage;
import io.moldau.log.scrub.ReadGuard;
import io.moldau.log.scrub.SegmentCheck;
import io.moldau.log.segment.CheckedRegions;
import io.moldau.log.segment.LogSegment;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds records in a log: by offset for fetches, by time for look-ups. Gives out only what this process wrote or has
/// checked, and takes note of damage ([ReadGuard]).
///
/// Any thread; takes no lock, except where something looks damaged. Works on the [LogState] it finds, and begins again
/// with the next one if a segment goes meanwhile.
final class LogReader {

    private static final Logger LOG = LoggerFactory.getLogger(LogReader.class);
    private static final int SPARE_ABORTS = 8;

    /// A long run of empty batches is skipped in steps of at least this size, however small the fetch is.
    private static final int SKIP_BYTES = 64 << 10;

    private final LogHome home;
    private final LogContent content;
    private final LogEpochs epochs;
    private final ReadGuard guard;
    private final LogEnvironment environment;

    LogReader(LogHome home, LogContent content, LogEpochs epochs, ReadGuard guard, LogEnvironment environment) {
        this.home = home;
        this.content = content;
        this.epochs = epochs;
        this.guard = guard;
        this.environment = environment;
    }

    // ---- by offset

    /// Finds the bytes to send for a fetch. Takes no lock.
    ///
    /// @param maxBytes how much is wanted
    /// @param upToOffset exclusive: the high watermark or the last stable offset for a consumer
    /// @param atLeastOneBatch whether the first batch is returned whole even if it is larger than `maxBytes`;
    ///     else nothing is returned then
    /// @param skipsEmpty whether batches without records are left out at the beginning, unless they reach the end
    /// @param verify whether the batches are checked even if this process wrote or checked them lately
    ReadOutcome read(
            long offset, int maxBytes, long upToOffset, boolean atLeastOneBatch, boolean skipsEmpty, boolean verify) {
        while (true) {
            var current = content.opened();
            var view = current.view();
            if (offset < view.localLogStartOffset() || offset > view.logEndOffset()) {
                return new ReadOutcome.OutOfRange(view.logStartOffset(), view.logEndOffset());
            }
            long bound = Math.min(upToOffset, view.logEndOffset());
            if (offset >= bound) {
                return new ReadOutcome.Slice(LogSlice.empty());
            }
            home.checkOnline();
            try {
                var slice = slice(current, offset, maxBytes, bound, atLeastOneBatch, skipsEmpty, verify);
                // A reader that got nothing has a reason to come again.
                if (!verify && slice != null && slice.sizeInBytes() > 0 && isSuspicious(offset)) {
                    slice.release();
                    slice = slice(current, offset, maxBytes, bound, atLeastOneBatch, skipsEmpty, true);
                }
                if (slice != null) {
                    return new ReadOutcome.Slice(slice);
                }
            } catch (IOException e) {
                if (!content.hasOtherSegments(current, e)) {
                    throw home.readFailed(e);
                }
            }
            // A deleted log keeps its closed segments, so another attempt would find the same.
            if (home.isRetired()) {
                throw home.unreadable();
            }
            // The segment went while we were looking: look again at what is there now.
        }
    }

    boolean continuesAt(LogSlice slice, int bytes, long offset) throws IOException {
        return slice.continuesAt(
                bytes, offset, content.state(), environment.scratch().get());
    }

    private boolean isSuspicious(long offset) {
        return environment
                .repeatedReads()
                .isSuspicious(
                        home.topicPartition().hashCode(),
                        offset,
                        environment.time().nanoseconds());
    }

    private @Nullable LogSlice slice(
            LogState current,
            long from,
            int maxBytes,
            long bound,
            boolean atLeastOneBatch,
            boolean skipsEmpty,
            boolean verify)
            throws IOException {
        long offset = from;
        int checkedBytes = maxBytes;
        boolean skips = skipsEmpty && (atLeastOneBatch || maxBytes > RecordBatch.HEADER_SIZE);
        var segments = current.segments();
        var scratch = environment.scratch().get();
        for (int i = Math.max(current.floor(offset), 0); i < segments.length; i++) {
            var segment = segments[i];
            boolean last = i == segments.length - 1;
            if (segment.baseOffset() >= bound) {
                break;
            }
            if (!atLeastOneBatch && !segment.file().mayHold()) {
                // The response has other records, and ends here as it would at its size limit.
                break;
            }
            if (!segment.tryRetain()) {
                return null;
            }
            boolean handedOut = false;
            try {
                int size = last ? current.activeSize() : segment.sizeInBytes();
                var header = segment.headers(scratch);
                boolean corrupt = guard.awaitsRepair(segment);
                int start = corrupt ? -1 : segment.positionUnlessAfterGap(offset, size, header);
                if (start < 0 && !corrupt && !verify) {
                    // Only the batch after the gap is in doubt, so the others need not be read.
                    var first = admit(current, i, offset, 1);
                    if (first == null) {
                        continue;
                    }
                    start = first.found().isEmpty() ? first.start() : -1;
                }
                int end = size;
                if (verify || start < 0 || !isChecked(segment, start, checkedBytes, size)) {
                    var admission = admit(current, i, offset, checkedBytes);
                    if (admission == null) {
                        continue;
                    }
                    start = admission.start();
                    end = admission.end();
                }
                if (last ? bound < current.view().logEndOffset() : bound < segments[i + 1].baseOffset()) {
                    // In a corrupt segment, neither the index nor the batches after the end may be readable.
                    int boundary =
                            corrupt ? header.find(bound, start, end) : segment.positionOf(bound, start, size, header);
                    end = boundary < 0 ? end : Math.min(end, boundary);
                }
                long afterEmpty = skips ? header.offsetAfterEmptyBatches(start, end, checkedBytes) : -1;
                if (afterEmpty > offset && afterEmpty < bound) {
                    offset = afterEmpty;
                    checkedBytes = Math.max(maxBytes, SKIP_BYTES);
                    i = current.floor(offset) - 1;
                    continue;
                }
                int available = end - start;
                int length = Math.min(available, Math.max(maxBytes, 0));
                if (length < available) {
                    int first = header.moveTo(start, end) ? header.sizeInBytes() : 0;
                    if (first > length) {
                        length = atLeastOneBatch ? first : 0;
                    }
                }
                if (length <= 0) {
                    return LogSlice.empty();
                }
                segment.file().hold();
                handedOut = true;
                return new LogSlice(segment, start, length);
            } finally {
                if (!handedOut) {
                    segment.release();
                }
            }
        }
        return LogSlice.empty();
    }

    long provenEndOfEpoch(int epoch, long end) {
        while (true) {
            var current = content.opened();
            try {
                return EpochEnds.proven(
                        current, epoch, end, environment.scratch().get());
            } catch (IOException e) {
                if (home.isRetired() || !content.hasOtherSegments(current, e)) {
                    throw home.readFailed(e);
                }
            }
        }
    }

    /// The aborted transactions with records from `fromOffset` to `upToOffset`, exclusive.
    List<AbortedTransaction> abortedTransactions(long fromOffset, long upToOffset) {
        return firstAborted(fromOffset, upToOffset, Integer.MAX_VALUE);
    }

    private List<AbortedTransaction> firstAborted(long fromOffset, long upToOffset, int limit) {
        while (true) {
            var current = content.opened();
            try {
                return firstAborted(current, fromOffset, upToOffset, limit);
            } catch (IOException e) {
                if (!content.hasOtherSegments(current, e)) {
                    throw home.readFailed(e);
                }
                if (fromOffset < content.view().localLogStartOffset()) {
                    // The caller has records whose aborts can no longer be listed.
                    throw new ApiException(
                            Errors.KAFKA_STORAGE_ERROR,
                            "Offset " + fromOffset + " of " + home.topicPartition()
                                    + " was deleted while it was read. Fetch again.",
                            e);
                }
            }
        }
    }

    private static List<AbortedTransaction> firstAborted(LogState current, long fromOffset, long upToOffset, int limit)
            throws IOException {
        var segments = current.segments();
        var found = new ArrayList<AbortedTransaction>();
        for (int i = Math.max(current.floor(fromOffset), 0); i < segments.length; i++) {
            var index = segments[i].transactionIndex();
            if (!index.mayOverlap(fromOffset, upToOffset)) {
                continue;
            }
            var entries = index.cursor(fromOffset);
            for (var entry = entries.next(); entry != null; entry = entries.next()) {
                if (entry.firstOffset() < upToOffset) {
                    found.add(new AbortedTransaction(entry.producerId(), entry.firstOffset()));
                }
                if (entry.laterBeginFrom() >= upToOffset || found.size() == limit) {
                    return found;
                }
            }
        }
        return found;
    }

    /// The same for a slice that was read from `fromOffset`: without those that begin far behind its end. A reader that
    /// catches up would else be told of all later ones again with each answer.
    List<AbortedTransaction> abortedTransactions(LogSlice slice, long fromOffset, long upToOffset) {
        var current = content.opened();
        int index = Math.max(current.floor(fromOffset), 0);
        long end = upToOffset;
        try {
            if (!hasAbortedFrom(current, index, fromOffset)) {
                return List.of();
            }
            var segment = current.segments()[index];
            if (slice.isOf(segment)) {
                int position = (int) slice.position() + slice.sizeInBytes();
                long behind =
                        segment.offsetBehind(position, environment.scratch().get());
                end = Math.min(end, behind >= 0 ? behind : current.endOf(index));
            }
            int limit = SPARE_ABORTS + slice.sizeInBytes() / RecordBatch.HEADER_SIZE;
            var found = firstAborted(fromOffset, end, limit);
            if (found.size() < limit) {
                return found;
            }
            // More transactions than batches: the offset index is too sparse to say where the slice ends.
            end = Math.min(end, slice.nextOffset(end, environment.scratch().get()));
        } catch (IOException e) {
            if (!content.hasOtherSegments(current, e)) {
                throw home.readFailed(e);
            }
            // A segment went while we were looking. To tell of more transactions than needed does no harm.
        }
        return abortedTransactions(fromOffset, end);
    }

    private static boolean hasAbortedFrom(LogState current, int index, long offset) throws IOException {
        for (int i = index; i < current.segments().length; i++) {
            if (current.segments()[i].transactionIndex().mayOverlap(offset, Long.MAX_VALUE)) {
                return true;
            }
        }
        return false;
    }

    // ---- by time

    /// What a look-up by time asks of the log in one state of it.
    private interface Search {
        @Nullable
        TimestampAndOffset in(TimeLookup lookup) throws IOException;
    }

    private @Nullable TimestampAndOffset lookUp(Search search) {
        var memory = environment.recordMemory();
        try (var _ = memory.lookups().reserve(TimeLookup.MEMORY_BYTES)) {
            return lookUp(search, new BatchReader(memory.decompression()));
        }
    }

    private @Nullable TimestampAndOffset lookUp(Search search, BatchReader reader) {
        while (true) {
            var current = content.opened();
            var view = current.view();
            var lookup = new TimeLookup(
                    current.segments(),
                    current.activeSize(),
                    view.localLogStartOffset(),
                    (segment, offset, bytes) -> checked(current, segment, offset, bytes),
                    environment.scratch().get(),
                    reader);
            try {
                return search.in(lookup);
            } catch (TimeLookup.SegmentReleasedException _) {
                if (home.isRetired()) {
                    throw home.unreadable();
                }
            } catch (IOException e) {
                if (!content.hasOtherSegments(current, e)) {
                    throw home.readFailed(e);
                }
            }
            // A segment went while we were looking: look again at what is there now.
        }
    }

    private ReadGuard.@Nullable Admission checked(LogState current, int index, long offset, int maxBytes)
            throws IOException {
        var segment = current.segments()[index];
        int size = current.sizeOf(index);
        long from = guard.behindHopeless(segment, offset);
        var header = segment.headers(environment.scratch().get());
        int start = guard.awaitsRepair(segment) ? -1 : segment.positionUnlessAfterGap(from, size, header);
        return start >= 0 && isChecked(segment, start, maxBytes, size)
                ? new ReadGuard.Admission(start, (int) Math.min(size, start + (long) maxBytes), null, List.of())
                : admit(current, index, from, maxBytes);
    }

    /// The first record whose time is at or behind `timestamp`, exact also inside a compressed batch; null if
    /// there is none below `upToOffset`.
    ///
    /// @throws ApiException if records are damaged among which it may be
    @Nullable
    TimestampAndOffset offsetForTimestamp(long timestamp, long upToOffset) {
        var found = lookUp(lookup -> lookup.firstAtOrBehind(timestamp));
        return found != null && found.offset() < upToOffset ? found : null;
    }

    /// The timestamp of the first record at or behind `offset`, -1 if there is none below `upToOffset`. Reads the disk.
    long timestampAt(long offset, long upToOffset) {
        long from = Math.max(offset, content.view().localLogStartOffset());
        var found = from >= upToOffset ? null : lookUp(lookup -> lookup.at(from));
        return found != null && found.offset() < upToOffset ? found.timestamp() : RecordBatch.NO_TIMESTAMP;
    }

    /// The first record with the greatest timestamp in the log, null if no record has one.
    @Nullable
    TimestampAndOffset maxTimestamp() {
        return lookUp(TimeLookup::greatest);
    }

    // ---- what is given out

    private boolean isChecked(LogSegment segment, int start, int maxBytes, int size) {
        int end = (int) Math.min(size, start + Math.max(maxBytes, 1L));
        long nowNanos = environment.time().nanoseconds();
        return segment.checkedRegions().of(start, end, size, nowNanos, environment.checkedForNanos())
                != CheckedRegions.Knowledge.UNKNOWN;
    }

    /// Checks what a reader is to be given; null if the segment has nothing at or behind the offset.
    private ReadGuard.@Nullable Admission admit(LogState current, int index, long offset, int maxBytes)
            throws IOException {
        var segment = current.segments()[index];
        var admission = guard.admit(
                segment,
                bounds(current, index),
                offset,
                maxBytes,
                environment.checking().get());
        if (admission != null && (!admission.found().isEmpty() || admission.start() < 0)) {
            // Not while the log could be cut: what looks like damage may be what came after the cut.
            admission = confirm(segment, offset, maxBytes);
        }
        if (admission != null && admission.start() < 0) {
            var stoppedAt = admission.stoppedAt();
            if (stoppedAt == null) {
                // Nothing is behind what is damaged, and that is below the offset.
                return null;
            }
            throw ReadGuard.refusal(stoppedAt);
        }
        return admission;
    }

    private SegmentCheck.Bounds bounds(LogState current, int index) {
        return new SegmentCheck.Bounds(current.sizeOf(index), current.endOf(index), epochs.history());
    }

    /// Checks again. The log is not locked meanwhile, since a read of a bad sector can take seconds.
    ///
    /// @throws ClosedChannelException if the log was truncated or the segment replaced
    private ReadGuard.@Nullable Admission confirm(LogSegment segment, long offset, int maxBytes) throws IOException {
        int truncations;
        SegmentCheck.Bounds bounds;
        content.lock();
        try {
            var current = content.state();
            int index = current.indexOf(segment);
            if (index < 0) {
                throw new ClosedChannelException();
            }
            truncations = content.truncations();
            bounds = bounds(current, index);
        } finally {
            content.unlock();
        }
        var admission = guard.admit(
                segment, bounds, offset, maxBytes, environment.checking().get());
        if (!damaged(truncations, segment, admission == null ? List.of() : admission.found())) {
            throw new ClosedChannelException();
        }
        return admission;
    }

    private void noteDamage(LogSegment segment, List<Damage> found) {
        long start = content.state().view().localLogStartOffset();
        // What lies below the start may be torn: nobody has seen to it that it was forced.
        var ofUse = found.stream()
                .filter(damage -> !damage.ofRecords() || damage.toOffset() > start)
                .toList();
        for (var damage : found) {
            if (damage.ofRecords() && isChecked(segment, damage.fromPosition(), 1, segment.sizeInBytes())) {
                // Readers skip the check in regions that were written or checked lately. The header of a deleted batch
                // can mislead them too.
                segment.checkedRegions().forget(segment.sizeInBytes());
            }
        }
        for (var damage : guard.found(ofUse)) {
            if (damage.ofRecords()) {
                // Readers skip the check, and with it the known damage, in regions that were written or checked lately.
                segment.checkedRegions().forget(segment.sizeInBytes());
                LOG.error(
                        "A segment is corrupt; the affected records are not served partition={} offsets={}-{}"
                                + " file={}",
                        home.topicPartition(),
                        damage.fromOffset(),
                        damage.toOffset(),
                        damage.what());
            } else {
                LOG.warn(
                        "A segment has a corrupt index, a corrupt deleted batch or a read error, and is rewritten"
                                + " partition={} file={}",
                        home.topicPartition(),
                        damage.what());
            }
            environment.metrics().damaged(home.topicPartition(), damage);
            environment.watchList().add(home.topicPartition());
        }
    }

    /// Takes note of what a check of a segment found, unless the log was cut or the segment replaced since.
    ///
    /// @return false if it was
    boolean damaged(int seenTruncations, LogSegment segment, List<Damage> found) {
        content.lock();
        try {
            boolean unchanged =
                    content.isUnchanged(seenTruncations) && content.state().indexOf(segment) >= 0;
            if (unchanged) {
                noteDamage(segment, found);
            }
            return unchanged;
        } finally {
            content.unlock();
        }
    }

    /// The next reader of that segment, or its repair, finds out which records are affected.
    void reportCorruptSegment(Damage damage) {
        content.lock();
        try {
            for (var segment : content.state().segments()) {
                if (segment.baseOffset() == damage.segment()) {
                    noteDamage(segment, List.of(damage));
                }
            }
        } finally {
            content.unlock();
        }
    }

    void forget(Damage damage) {
        content.lock();
        try {
            guard.forget(damage);
        } finally {
            content.unlock();
        }
    }

    /// Whether nobody was found who has damaged records sound.
    void hopeless(Damage damage, boolean isHopeless) {
        content.lock();
        try {
            guard.hopeless(damage, isHopeless);
        } finally {
            content.unlock();
        }
    }

    /// What is known to be damaged in the log's files, and not mended yet.
    List<Damage> damages() {
        return guard.damages();
    }
}
