package io.moldau.metadata.quorum.ratis;

import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// The time in which a voter's log is closed because its disk is full. Ratis never writes again after a failed
/// write, so it is stopped, and started when there is space. Owned by the quorum's maintenance thread.
final class FullDiskPause {

    /// With less free space, a failure without a known cause counts as a full disk.
    private static final long LOW_BYTES = 2 << 20;

    /// Ratis preallocates 1 MiB of the log at a time. The last part of the default reserve, 2 MiB, must be enough.
    static final long RETRY_BYTES = 3 << 19;

    /// A quota, or one large entry, can make writes fail although there seems to be space.
    static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Hazards hazards;
    private final Path directory;
    private final LongSupplier usableBytes;
    private long failedNanos;

    FullDiskPause(Hazards hazards, Path directory, LongSupplier usableBytes) {
        this.hazards = hazards;
        this.directory = directory;
        this.usableBytes = usableBytes;
    }

    boolean lacksSpace() {
        return usableBytes.getAsLong() < LOW_BYTES;
    }

    void writeFailed(long nowNanos) {
        failedNanos = nowNanos;
        hazards.raiseForController(
                Hazard.METADATA_DISK_STALLED,
                subject(),
                "The disk of the metadata log is full, so this controller neither votes nor stores metadata changes."
                        + " Free disk space in " + directory + ": it then continues by itself, and nothing that was"
                        + " acknowledged is lost. Keep the other controllers running. If this is the only one, do not restart"
                        + " it: no broker can start without a quorum. To gain the space for deleting topics, remove"
                        + " the file .moldau-reserve-last from each data directory on that disk.");
    }

    boolean isRetryDue(long nowNanos) {
        return nowNanos - failedNanos >= RETRY_NANOS && usableBytes.getAsLong() >= RETRY_BYTES;
    }

    void ended() {
        hazards.clear(Hazard.METADATA_DISK_STALLED, subject());
    }

    /// Not that of [DiskWatch], which clears its own.
    private String subject() {
        return "space in " + directory;
    }
}
