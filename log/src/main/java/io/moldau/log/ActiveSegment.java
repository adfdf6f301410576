package io.moldau.log;

import io.moldau.log.recovery.SegmentGaps;
import io.moldau.log.segment.LogSegment;
import java.io.IOException;
import java.util.Arrays;

/// The segment batches are written to. The first batch makes it; a new one follows when it is full or old.
///
/// Used under the log's lock.
final class ActiveSegment {

    private final LogHome home;
    private final LogContent content;
    private final LogSettings settings;
    private final LogProducers producers;
    private final LogEnvironment environment;

    ActiveSegment(
            LogHome home,
            LogContent content,
            LogSettings settings,
            LogProducers producers,
            LogEnvironment environment) {
        this.home = home;
        this.content = content;
        this.settings = settings;
        this.producers = producers;
        this.environment = environment;
    }

    /// The segment that such batches are to be written to.
    ///
    /// @param size of all of them
    /// @param maxTimestamp the greatest of them
    LogSegment forBatches(int size, long maxTimestamp, long firstOffset, long lastOffset, long nowMs)
            throws IOException {
        var active = current();
        long start = content.state().view().localLogStartOffset();
        if (active.sizeInBytes() == 0 && active.baseOffset() < start && firstOffset >= start) {
            // It was created for a batch that begins below the log start and was not written. Recovery would take
            // any other first batch for a torn one.
            active = roll(start, nowMs);
        }
        if (settings.rollPolicy().mustRoll(active, size, maxTimestamp, lastOffset, nowMs)
                && !(active.canHold(lastOffset)
                        && size <= Integer.MAX_VALUE - active.sizeInBytes()
                        && environment.segmentMemory().defersRoll(active))) {
            // A follower may be given offsets far beyond its end; the new segment must be able to hold them.
            long end = content.state().view().logEndOffset();
            return roll(active.canHold(lastOffset) ? end : firstOffset, nowMs);
        }
        return active;
    }

    private LogSegment current() throws IOException {
        var state = content.state();
        var segments = state.segments();
        if (segments.length > 0) {
            return segments[segments.length - 1];
        }
        var segment = home.createSegment(
                state.view().logEndOffset(), environment.time().milliseconds());
        content.publishSegments(new LogSegment[] {segment});
        return segment;
    }

    /// Begins a new segment, unless nothing has been written to the active one.
    void rollWritten() throws IOException {
        var segments = content.state().segments();
        if (segments.length > 0 && segments[segments.length - 1].sizeInBytes() > 0) {
            home.beforeChange();
            roll(content.state().view().logEndOffset(), environment.time().milliseconds());
        }
    }

    /// Begins a new segment at that offset.
    LogSegment roll(long baseOffset, long nowMs) throws IOException {
        var state = content.state();
        var view = state.view();
        var segments = state.segments();
        var old = segments[segments.length - 1];
        if (old.sizeInBytes() == 0 && old.baseOffset() == baseOffset) {
            return old;
        }
        if (SegmentGaps.allowsBefore(environment.storage(), home.directory(), baseOffset)) {
            // The log was truncated below its gaps. A power loss could now leave one here.
            SegmentGaps.allowUpTo(environment.storage(), home.directory(), old.baseOffset());
        }
        home.beforeRoll(old);
        // An empty segment stays too: the journal may name it, and the log may start in it.
        old.becomeInactive();
        producers.takeSnapshot(baseOffset, state);
        var segment = home.createSegment(baseOffset, nowMs);
        var after = Arrays.copyOf(segments, segments.length + 1);
        after[segments.length] = segment;
        content.publish(after, view.logStartOffset(), Math.max(view.logEndOffset(), baseOffset), view.recoveryPoint());
        settings.renewJitter();
        environment.metrics().segmentRolled(home.topicPartition());
        home.rolled();
        return segment;
    }
}
