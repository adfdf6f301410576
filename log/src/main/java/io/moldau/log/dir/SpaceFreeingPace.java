package io.moldau.log.dir;

import io.moldau.common.ApiException;
import io.moldau.log.PartitionLog;
import io.moldau.log.clean.CleaningPace;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets a directory's removed segments skip `file.delete.delay.ms` if a compaction could make the disk short, which
/// would purge the trash. For one compaction.
final class SpaceFreeingPace implements CleaningPace {

    private static final Logger LOG = LoggerFactory.getLogger(SpaceFreeingPace.class);

    /// Producers and other compactions use the same space meanwhile.
    private static final long CHECK_INTERVAL_BYTES = 1 << 20;

    private final LogDirs dirs;
    private final PartitionLog log;
    private final CleaningPace pace;
    private long uncheckedBytes;

    /// It changes with each replaced segment, after which the disk is checked too.
    private long seenDoomedBytes = -1;

    SpaceFreeingPace(LogDirs dirs, PartitionLog log, CleaningPace pace) {
        this.dirs = dirs;
        this.log = log;
        this.pace = pace;
    }

    @Override
    public boolean spent(long bytes) {
        uncheckedBytes += bytes;
        if (uncheckedBytes >= CHECK_INTERVAL_BYTES || log.doomedBytes() != seenDoomedBytes) {
            if (lacksSpace()) {
                dirs.watchedLogs().forEach(this::deleteRemovedSegments);
            }
            uncheckedBytes = 0;
            seenDoomedBytes = log.doomedBytes();
        }
        return pace.spent(bytes);
    }

    private void deleteRemovedSegments(PartitionLog other) {
        if (other.doomedBytes() == 0 || !other.logDir().equals(log.logDir())) {
            return;
        }
        try {
            // Files that retention has not renamed yet are left to maintenance, which saves the log's digest first.
            other.deleteDoomedFiles(Long.MAX_VALUE, () -> pace.spent(0) && !other.hasDoomedFiles(Long.MIN_VALUE));
        } catch (ApiException e) {
            LOG.debug("A deletion is left to maintenance partition={}", other.topicPartition(), e);
        }
    }

    private boolean lacksSpace() {
        try {
            return log.space().spareBytes() / 2 < log.view().sizeInBytes();
        } catch (IOException e) {
            LOG.debug("Could not read the free disk space path={}", log.logDir(), e);
            return false;
        }
    }
}
