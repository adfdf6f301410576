package io.moldau.metadata.quorum.ratis;

import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// The time in which a voter's log is closed because its disk is full. Ratis never writes again after a failed
/// write, so it is stopped, and started when there is space. Owned by the quorum's maintenance thread.
final class FullDiskPause {

    /// Ratis preallocates 1 MiB of the log at a time.
    static final long NEEDED_BYTES = 2 << 20;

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
        return usableBytes.getAsLong() < NEEDED_BYTES;
    }

    void writeFailed(long nowNanos) {
        failedNanos = nowNanos;
        hazards.raiseForController(
                Hazard.METADATA_DISK_STALLED,
                subject(),
                "The disk of the metadata log is full, so this controller neither votes nor stores metadata changes."
                        + " Free disk space in " + directory + ": it then continues by itself, and nothing that was"
                        + " acknowledged is lost. Keep the other controllers running. If this is the only one, a restart"
                        + " releases its last reserve, so that topics can be deleted.");
    }

    boolean isRetryDue(long nowNanos) {
        return nowNanos - failedNanos >= RETRY_NANOS && !lacksSpace();
    }

    void ended() {
        hazards.clear(Hazard.METADATA_DISK_STALLED, subject());
    }

    /// Not that of [DiskWatch], which clears its own.
    private String subject() {
        return "space in " + directory;
    }
}
