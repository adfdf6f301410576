package io.moldau.log;

import io.moldau.log.epoch.LeaderEpochCheckpoint;
import io.moldau.log.epoch.LeaderEpochHistory;
import java.io.IOException;

/// The leader epochs of a log, and the file beside its segments that remembers them.
///
/// Changed under the log's lock. Any thread may read the history.
final class LogEpochs {

    private final LogHome home;
    private volatile LeaderEpochHistory history = LeaderEpochHistory.EMPTY;
    // What the file does not say yet.
    private boolean changed;
    private int pending = -1;

    LogEpochs(LogHome home) {
        this.home = home;
    }

    LeaderEpochHistory history() {
        return history;
    }

    /// Remembers an epoch that begins at the log's end for when the files are opened.
    void beginOnceOpen(int epoch) {
        pending = epoch;
    }

    /// The files were opened.
    ///
    /// @param differs whether the file says something else
    void loaded(LeaderEpochHistory loaded, boolean differs, long logEndOffset) {
        history = loaded;
        changed = differs;
        if (pending >= 0) {
            assign(pending, logEndOffset);
            pending = -1;
        }
    }

    /// The epoch begins at that offset.
    void assign(int epoch, long startOffset) {
        change(history.assign(epoch, startOffset));
    }

    /// The log ends there; epochs that begin there or behind are forgotten.
    ///
    /// @return whether there were any
    boolean cut(long endOffset) {
        return change(history.truncateFromEnd(endOffset));
    }

    /// The log begins there.
    void beginAt(long startOffset) {
        change(history.truncateFromStart(startOffset));
    }

    /// Batches that compaction had removed are back, and can show that epochs began earlier.
    void include(LeaderEpochHistory shown, long logStartOffset) {
        change(history.withEarlierStarts(shown.truncateFromStart(logStartOffset)));
    }

    void clear() {
        change(LeaderEpochHistory.EMPTY);
    }

    private boolean change(LeaderEpochHistory next) {
        if (next == history) {
            return false;
        }
        history = next;
        changed = true;
        return true;
    }

    /// Writes the file if it says something else. It is forced with the next flush.
    void save() throws IOException {
        if (changed && home.hasDirectory()) {
            home.write(
                    home.directory().resolve(LeaderEpochCheckpoint.FILE_NAME), LeaderEpochCheckpoint.format(history));
            changed = false;
        }
    }

    /// The log is in another directory, whose file says the same.
    void moved() {
        changed = false;
    }
}
