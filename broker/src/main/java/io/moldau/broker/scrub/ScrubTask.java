package io.moldau.broker.scrub;

import io.moldau.broker.task.Task;
import io.moldau.common.time.Time;
import io.moldau.log.clean.CleaningPace;
import io.moldau.log.dir.LogScrubber;
import io.moldau.log.scrub.SoundRecords;
import java.util.concurrent.TimeUnit;

/// Reads a node's logs at a bounded rate to find corrupt records, and repairs what is found. Repair comes first, also
/// in the middle of a large log. Owned by its worker.
public final class ScrubTask implements Task {
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// @param bytesPerSecond read at most; 0 if only damage that readers find is to be mended
    /// @param intervalMs between the beginnings of two passes over all logs
    public record Settings(long bytesPerSecond, long intervalMs) {}

    private final LogScrubber scrubber;
    private final SoundRecords source;
    private final Settings settings;
    private final Time time;
    private long nextLookNanos;

    public ScrubTask(LogScrubber scrubber, SoundRecords source, Settings settings, Time time) {
        this.time = time;
        this.nextLookNanos = time.nanoseconds();
        this.scrubber = scrubber;
        this.source = source;
        this.settings = settings;
    }

    @Override
    public long step(Pace pace) {
        boolean worked = mendNext(pace)
                || (settings.bytesPerSecond() > 0 && scrubber.scrubNext(paced(pace), settings.intervalMs()));
        return worked ? 0 : IDLE_NANOS;
    }

    /// Any number of logs may be watched. A look at them before each log and each chunk would make a pass quadratic.
    private boolean mendNext(Pace pace) {
        long now = time.nanoseconds();
        if (now - nextLookNanos < 0) {
            return false;
        }
        boolean found = scrubber.mendNext(source, bytes -> pace.pause(0));
        nextLookNanos = found ? now : now + IDLE_NANOS;
        return found;
    }

    private CleaningPace paced(Pace pace) {
        return bytes -> {
            mendNext(pace);
            return pace.pause(bytes * TimeUnit.SECONDS.toNanos(1) / settings.bytesPerSecond());
        };
    }
}
