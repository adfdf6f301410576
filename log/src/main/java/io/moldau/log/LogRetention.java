package io.moldau.log;

import io.moldau.log.scrub.ReadGuard;
import io.moldau.log.space.SpaceLevel;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/// Lets go of a log's oldest segments when they are too old, too many or below the log start.
///
/// Thread-safe, since a log can move to another directory's maintenance during a pass. Looks at the files without the
/// log's lock, and takes it to publish what is left.
final class LogRetention {

    private final LogHome home;
    private final LogContent content;
    private final LogSettings settings;
    private final LogSaver saver;
    private final ReadGuard guard;
    private final ActiveSegment activeSegment;
    private final DoomedSegments doomed;
    private final LogMetrics metrics;
    private final RetentionScan scan;

    LogRetention(
            LogHome home,
            LogContent content,
            LogSettings settings,
            LogSaver saver,
            ReadGuard guard,
            ActiveSegment activeSegment,
            DoomedSegments doomed,
            LogEnvironment environment) {
        this.home = home;
        this.content = content;
        this.settings = settings;
        this.saver = saver;
        this.guard = guard;
        this.activeSegment = activeSegment;
        this.doomed = doomed;
        this.metrics = environment.metrics();
        this.scan = new RetentionScan(environment.storage(), home.topicPartition());
    }

    /// What keeps old segments, as the last [#deleteOldSegments] found; null if nothing does.
    @Nullable
    HeldRetention held() {
        return scan.held();
    }

    /// Holds the lock for no file but that of a new active segment.
    ///
    /// @param permittedEnd as [RemovalGate#permittedEnd]
    /// @return how many segments nobody reads from now on
    synchronized int deleteOldSegments(long nowMs, LongUnaryOperator permittedEnd) {
        if (home.isRetired() || !home.hasDirectory() || !content.isKnown()) {
            return 0;
        }
        var config = settings.config();
        var seen = content.state();
        var place = home.place();
        boolean scanned = false;
        try {
            if (!seen.open() && !scan.mayHaveOld(home.directory(), seen.view(), config, nowMs)) {
                return 0;
            }
            seen = content.opened();
            int count = permitted(seen, scan.deletable(seen, config, content.highWatermark(), nowMs), permittedEnd);
            scanned = true;
            if (count == seen.segments().length - 1 && isAllDeleted(seen)) {
                count++;
            }
            return count == 0 ? 0 : letGo(seen, count, nowMs);
        } catch (IOException e) {
            if (content.hasOtherSegments(seen, e) || home.isRetired() || content.isCausedByRename(e, place)) {
                // Its files went while they were looked at. The next round sees what is there then.
                return 0;
            }
            throw scanned ? home.unlessFull(e) : home.readFailed(e);
        }
    }

    /// How many of the expired segments may be deleted.
    private static int permitted(LogState seen, int expired, LongUnaryOperator permittedEnd) {
        long start = seen.view().logStartOffset();
        long wanted = expired > 0 && seen.endOf(expired - 1) > start ? seen.endOf(expired - 1) : RemovalGate.NOTHING;
        long limit = Math.max(start, permittedEnd.applyAsLong(wanted));
        int count = expired;
        while (count > 0 && seen.endOf(count - 1) > limit) {
            count--;
        }
        return count;
    }

    /// Whether the newest segment is worth nothing either, and space is short.
    private boolean isAllDeleted(LogState seen) {
        var view = seen.view();
        return home.space().level() != SpaceLevel.AMPLE
                && view.localLogStartOffset() == view.logEndOffset()
                && seen.activeSize() > 0;
    }

    private int letGo(LogState seen, int wanted, long nowMs) throws IOException {
        synchronized (content.startLock) {
            int count = wanted;
            int all = seen.segments().length;
            if (count == all && !rollUnchanged(seen, nowMs)) {
                count--;
            } else if (count == all || (count == all - 1 && seen.activeSize() == 0)) {
                // An empty last segment may be one whose fsync was refused in an earlier round.
                syncNewSegment();
            }
            if (count == 0) {
                return 0;
            }
            // The new log start is not durable at once. If a power loss brought these segments back torn, recovery
            // would truncate the log there, with all that was flushed after them.
            saver.flushRecordsBelow(
                    count < all
                            ? seen.segments()[count].baseOffset()
                            : seen.view().logEndOffset());
            return publishWithout(seen, count, nowMs);
        }
    }

    /// Begins a new segment unless the log has changed.
    private boolean rollUnchanged(LogState seen, long nowMs) throws IOException {
        content.lock();
        try {
            var state = content.state();
            long end = state.view().logEndOffset();
            if (home.isRetired()
                    || !Arrays.equals(state.segments(), seen.segments())
                    || end != seen.view().logEndOffset()) {
                return false;
            }
            home.beforeChange();
            activeSegment.roll(end, nowMs);
            return true;
        } finally {
            content.unlock();
        }
    }

    /// The log must not look as if it had been lost, so what is left of it is durable before the rest goes.
    private void syncNewSegment() {
        if (home.isRetired()) {
            return;
        }
        var place = home.place();
        try {
            home.sync();
        } catch (IOException e) {
            // After a move the log has other segments, so none of those that were seen is deleted.
            if (!content.isCausedByRename(e, place)) {
                throw home.unlessFull(e);
            }
        }
    }

    private int publishWithout(LogState seen, int count, long nowMs) throws IOException {
        content.lock();
        try {
            var state = content.state();
            var view = state.view();
            var segments = state.segments();
            if (home.isRetired()
                    || segments.length <= count
                    || !Arrays.equals(segments, 0, count, seen.segments(), 0, count)) {
                return 0;
            }
            home.beforeChange();
            long start = Math.max(view.localLogStartOffset(), segments[count].baseOffset());
            long word = home.logStartMoved(start);
            content.beginAt(start, Arrays.copyOfRange(segments, count, segments.length));
            guard.gone(List.of(segments).subList(0, count));
            for (int i = 0; i < count; i++) {
                metrics.segmentDeleted(home.topicPartition(), segments[i].sizeInBytes());
                doomed.addLater(segments[i], nowMs, word);
            }
            return count;
        } finally {
            content.unlock();
        }
    }
}
