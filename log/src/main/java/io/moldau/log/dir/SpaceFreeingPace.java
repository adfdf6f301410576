package io.moldau.log.dir;

import io.moldau.log.PartitionLog;
import io.moldau.log.clean.CleaningPace;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets a directory's removed segments skip `file.delete.delay.ms` if a compaction could make the disk short, which
/// would purge the trash. For one compaction.
final class SpaceFreeingPace implements CleaningPace {

    private static final Logger LOG = LoggerFactory.getLogger(SpaceFreeingPace.class);

    private final LogDirs dirs;
    private final PartitionLog log;
    private final CleaningPace pace;

    /// It changes with each replaced segment, so the disk is checked only then and at the start.
    private long seenDoomedBytes = -1;

    SpaceFreeingPace(LogDirs dirs, PartitionLog log, CleaningPace pace) {
        this.dirs = dirs;
        this.log = log;
        this.pace = pace;
    }

    @Override
    public boolean spent(long bytes) {
        if (log.doomedBytes() != seenDoomedBytes && lacksSpace()) {
            for (PartitionLog other : dirs.watchedLogs()) {
                if (other.doomedBytes() > 0 && other.logDir().equals(log.logDir())) {
                    other.deleteDoomedFiles(Long.MAX_VALUE);
                }
            }
        }
        seenDoomedBytes = log.doomedBytes();
        return pace.spent(bytes);
    }

    private boolean lacksSpace() {
        try {
            return log.space().spareBytes() / 2 < log.view().sizeInBytes();
        } catch (IOException e) {
            LOG.warn("Could not read the free disk space path={}", log.logDir(), e);
            return false;
        }
    }
}
