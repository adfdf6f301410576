package io.moldau.metadata.quorum.ratis;

import io.moldau.metadata.quorum.AppliedMetadata;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads entries of the Raft log. An applied entry that cannot be read counts as purged, together with all earlier
/// ones: the metadata in memory includes it, so a snapshot can replace it. Thread-safe.
final class LogEntries {

    private static final Logger LOG = LoggerFactory.getLogger(RatisQuorum.class);

    private final AppliedMetadata applied;
    private final Path directory;
    private final AtomicLong lastUnreadable = new AtomicLong(-1);

    LogEntries(AppliedMetadata applied, Path directory) {
        this.applied = applied;
        this.directory = directory;
    }

    /// The index that a snapshot has to cover; -1 if every read has succeeded.
    long lastUnreadable() {
        return lastUnreadable.get();
    }

    /// Null if the log does not hold the entry, or if it counts as purged.
    @Nullable
    LogEntryProto read(RaftLog log, long index) throws IOException {
        if (index <= lastUnreadable.get()) {
            return null;
        }
        try {
            return log.get(index);
        } catch (RaftLogIOException e) {
            // A concurrent purge shows as an exception too.
            if (index < log.getStartIndex()) {
                return null;
            }
            if (index > applied.position().index() || Thread.currentThread().isInterrupted()) {
                throw e;
            }
            lastUnreadable.accumulateAndGet(index, Math::max);
            LOG.error(
                    "Entry {} of the metadata log is corrupt or missing. A snapshot replaces it, so no metadata is"
                            + " lost. Check the disk of {}: {}",
                    index,
                    directory,
                    e.getMessage());
            return null;
        }
    }

    /// Reads the applied entries from that index on into Ratis' cache, until they exceed `maxBytes` or one is
    /// unreadable.
    void load(RaftLog log, long from, int maxBytes) throws IOException {
        long last = applied.position().index();
        long bytes = 0;
        for (long index = from; index <= last && bytes <= maxBytes; index++) {
            LogEntryProto entry = read(log, index);
            if (entry == null) {
                return;
            }
            bytes += entry.getSerializedSize();
        }
    }
}
