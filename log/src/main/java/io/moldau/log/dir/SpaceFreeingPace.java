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

    /// A large log can lack space throughout its compaction, and a search may visit every log of the broker.
    private static final long SEARCH_INTERVAL_BYTES = 64 << 20;

    private final LogDirs dirs;
    private final PartitionLog log;
    private final CleaningPace pace;
    private long bytesUntilCheck;

    /// It changes with each replaced segment, after which the disk is checked too.
    private long seenDoomedBytes = -1;

    SpaceFreeingPace(LogDirs dirs, PartitionLog log, CleaningPace pace) {
        this.dirs = dirs;
        this.log = log;
        this.pace = pace;
    }

    @Override
    public boolean spent(long bytes) {
        bytesUntilCheck -= bytes;
        if (bytesUntilCheck <= 0 || log.doomedBytes() != seenDoomedBytes) {
            bytesUntilCheck = CHECK_INTERVAL_BYTES;
            if (lacksSpace()) {
                dirs.watchedLogs().forEach(this::deleteRemovedSegments);
                bytesUntilCheck = lacksSpace() ? SEARCH_INTERVAL_BYTES : CHECK_INTERVAL_BYTES;
            }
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
