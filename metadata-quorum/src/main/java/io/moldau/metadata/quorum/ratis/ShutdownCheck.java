package io.moldau.metadata.quorum.ratis;

import io.moldau.metadata.quorum.AppliedMetadata;
import io.moldau.metadata.quorum.SnapshotSource;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Verifies a voter's files when it stops, and repairs them from the metadata in memory. A single node has no other
/// copy, so the next start would be too late. Used by one thread, after Ratis has stopped.
final class ShutdownCheck {

    private static final Logger LOG = LoggerFactory.getLogger(RatisQuorum.class);

    private final RaftFiles files;
    private final RatisSnapshots snapshots;
    private final AppliedMetadata applied;

    ShutdownCheck(RaftFiles files, RatisSnapshots snapshots, AppliedMetadata applied) {
        this.files = files;
        this.snapshots = snapshots;
        this.applied = applied;
    }

    /// Seals the files if the next start will accept them.
    ///
    /// @param committed its end is the last entry that this voter may have acknowledged
    /// @return false if they need [#repair]
    boolean sealIfIntact(CommitMark.Mark committed) throws IOException {
        RaftLogFiles.Contents log;
        try {
            snapshots.verifyLatest();
            log = files.verify(committed, snapshotIndex());
        } catch (IOException e) {
            LOG.error("A metadata file is corrupt or missing. Check the disk: {}", e.toString());
            return false;
        }
        seal(committed, log);
        return true;
    }

    /// Writes a snapshot, and deletes the log if it cannot be read and the snapshot covers it. No other thread may
    /// write snapshots.
    ///
    /// @throws IOException if the files stay corrupt
    void repair(CommitMark.Mark committed) throws IOException {
        files.mark(committed);
        AppliedMetadata.Position position = applied.position();
        // Before a leader is heard only the snapshot is applied, and the log has the rest.
        if (position.index() < 0 || position.index() > committed.index()) {
            throw new IOException("the metadata in memory is at offset " + position.index() + ", not at "
                    + committed.index() + ", so no snapshot can replace the files");
        }
        snapshots.createDirectory();
        snapshots.prepare(position);
        snapshots.register(position);
        snapshots.verifyLatest();
        LOG.warn("A metadata snapshot at offset {} replaces the corrupt or missing file", position.index());
        // The leader may have committed later entries with this voter's acknowledgement.
        if (committed.end() <= position.index() && !isReadable(committed)) {
            files.deleteLog();
        }
        seal(committed, files.verify(committed, position.index()));
    }

    private void seal(CommitMark.Mark committed, RaftLogFiles.Contents log) throws IOException {
        // Not left to the next start, which may be that of an earlier release.
        files.deleteCovered(log.obsolete());
        files.seal(committed, log);
    }

    private boolean isReadable(CommitMark.Mark committed) {
        try {
            files.verify(committed, committed.index());
            return true;
        } catch (IOException e) {
            LOG.warn("The metadata log cannot be read to its end: {}", e.toString());
            return false;
        }
    }

    private long snapshotIndex() {
        SnapshotSource.Snapshot latest = snapshots.latest();
        return latest == null ? -1 : latest.index();
    }
}
