package io.moldau.metadata.quorum.ratis;

import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/// Reports a metadata log whose entries do not reach the disk. Owned by the quorum's watching thread, which never
/// touches that disk.
final class DiskWatch {

    private static final long STALLED_SECONDS = 5;

    private final Hazards hazards;
    private final String subject;
    private boolean waiting;
    private long flushedBefore;
    private long sinceNanos;

    DiskWatch(Hazards hazards, Path directory) {
        this.hazards = hazards;
        this.subject = directory.toString();
    }

    /// @param flushed the last index that is fsynced
    /// @param last the last index in memory
    void observe(long flushed, long last, long nowNanos) {
        if (flushed == last || !waiting || flushed != flushedBefore) {
            waiting = flushed != last;
            flushedBefore = flushed;
            sinceNanos = nowNanos;
            hazards.clear(Hazard.METADATA_DISK_STALLED, subject);
        } else if (nowNanos - sinceNanos >= TimeUnit.SECONDS.toNanos(STALLED_SECONDS)) {
            hazards.raise(
                    Hazard.METADATA_DISK_STALLED,
                    subject,
                    "A write or fsync of the metadata log has not returned for more than " + STALLED_SECONDS
                            + " s, so this controller confirms no metadata change. Check the disk of " + subject
                            + ", and keep the other controllers running.");
        }
    }
}
