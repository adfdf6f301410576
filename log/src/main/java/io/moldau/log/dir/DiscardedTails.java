package io.moldau.log.dir;

import io.moldau.log.recovery.DiscardedTail;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.storage.LogStorage;
import io.moldau.log.storage.OutOfDescriptorsException;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps what a recovery removes from a log in a folder of its own. Best effort: a log must open on a full disk too.
final class DiscardedTails {

    private static final Logger LOG = LoggerFactory.getLogger(DiscardedTails.class);

    private DiscardedTails() {}

    /// @return whether the folder may exist now
    /// @throws OutOfDescriptorsException so that the recovery is repeated
    static boolean keep(LogStorage storage, DiscardedTail tail, Path folder) throws OutOfDescriptorsException {
        Path logDir = LogStorage.parent(folder);
        try {
            if (!tail.mayHaveRecords()) {
                return false;
            }
            if (tail.bytesToCopy() > storage.usableBytes(logDir) / 2) {
                throw new IOException("the copy would take more than half of the free space");
            }
            storage.createDirectories(folder);
            storage.syncDirectory(logDir);
            if (tail.bytesToCopy() > 0) {
                TruncatedCopies.copy(storage, tail.segment(), tail.position(), folder);
            }
            // Newest first, so that a kill leaves no gap in the log.
            for (LogSegment segment : tail.later().reversed()) {
                storage.rename(segment.path(), folder.resolve(segment.path().getFileName()));
            }
            storage.syncDirectory(folder);
            LOG.warn("The truncated bytes are kept for a week offset={} folder={}", tail.offset(), folder);
            return true;
        } catch (OutOfDescriptorsException e) {
            throw e;
        } catch (IOException e) {
            LOG.warn(
                    "The truncated bytes cannot be kept file={} reason={}",
                    tail.segment().path(),
                    e.getMessage());
            return storage.exists(folder);
        }
    }
}
