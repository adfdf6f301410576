package io.moldau.log;

import io.moldau.log.epoch.LeaderEpochCheckpoint;
import io.moldau.log.epoch.LeaderEpochHistory;
import io.moldau.log.recovery.LogDigest;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The leader epochs of a log, and the file beside its segments that remembers them.
///
/// Changed under the log's lock. Any thread may read the history.
final class LogEpochs {

    private final LogHome home;
    private volatile LeaderEpochHistory history = LeaderEpochHistory.EMPTY;
    private volatile @Nullable LeaderEpochHistory preloaded;
    /// An epoch without records whose leader began with the records that this log has now. It stays in the file
    /// until they change, also when the history drops it at a start or for another leader.
    private volatile LeaderEpochHistory.@Nullable Entry led;
    // What the file does not say yet.
    private boolean changed;
    private int pending = -1;

    LogEpochs(LogHome home) {
        this.home = home;
    }

    LeaderEpochHistory history() {
        return history;
    }

    /// The history as the file is to have it.
    LeaderEpochHistory stored() {
        var entry = led;
        return entry == null || entry.epoch() <= history.latestEpoch()
                ? history
                : history.assign(entry.epoch(), entry.startOffset());
    }

    /// -1 if none is kept.
    int ledEpoch() {
        var entry = led;
        return entry == null ? -1 : entry.epoch();
    }

    /// Keeps an epoch that begins at the log's end until the records change.
    void keep(int epoch, long logEndOffset) {
        led = new LeaderEpochHistory.Entry(epoch, logEndOffset);
        changed = true;
    }

    /// The log has other records than those with which that leader began.
    void recordsChanged() {
        var entry = led;
        if (entry != null) {
            changed |= entry.epoch() > history.latestEpoch();
            led = null;
        }
    }

    /// Remembers an epoch that begins at the log's end for when the files are opened.
    void beginOnceOpen(int epoch) {
        pending = epoch;
    }

    /// Takes the history of a cleanly closed log from its file. Needs no lock.
    ///
    /// @return false if the file is missing, corrupt or does not match the log
    boolean preload(LogDigest digest, long logEndOffset) throws IOException {
        try {
            preloaded = LeaderEpochCheckpoint.parse(
                            home.readDerived(home.directory().resolve(LeaderEpochCheckpoint.FILE_NAME)))
                    .filter(inFile -> digest.matches(inFile, logEndOffset))
                    .orElse(null);
            return isPreloaded();
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    boolean isPreloaded() {
        return preloaded != null;
    }

    /// What [#preload] has read, or nothing. Outdated once the files are opened.
    LeaderEpochHistory preloaded() {
        return Objects.requireNonNullElse(preloaded, LeaderEpochHistory.EMPTY);
    }

    /// The files were opened.
    ///
    /// @param ledEpoch -1 if there is none
    /// @param differs whether the file says something else
    void loaded(LeaderEpochHistory loaded, int ledEpoch, boolean differs, long logEndOffset) {
        history = loaded;
        led = ledEpoch < 0 ? null : new LeaderEpochHistory.Entry(ledEpoch, logEndOffset);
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

    /// See [LeaderEpochHistory#withLatestAtMost].
    void correctLatest(int leaderEpoch) {
        change(history.withLatestAtMost(leaderEpoch));
    }

    /// The log ends there; epochs that begin there or behind are forgotten.
    ///
    /// @return whether there were any
    boolean cut(long endOffset) {
        var entry = led;
        if (entry != null && endOffset < entry.startOffset()) {
            recordsChanged();
        }
        var before = stored();
        boolean wasChanged = changed;
        boolean dropped = change(history.truncateFromEnd(endOffset));
        // Writing the led epoch again would put it at the risk of a power cut.
        changed = wasChanged || !stored().equals(before);
        return dropped;
    }

    /// The records from there on were truncated. A log that is again the one with which a leader began keeps that
    /// epoch: the truncated records may have been the only evidence that its earlier ones are committed.
    void truncated(long endOffset) {
        var untilEnd = history.truncateFromEnd(endOffset + 1);
        cut(endOffset);
        if (untilEnd.endsWithEmptyEpochAfterGap(endOffset)) {
            keep(untilEnd.latestEpoch(), endOffset);
        }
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
        recordsChanged();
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
            var file = home.directory().resolve(LeaderEpochCheckpoint.FILE_NAME);
            home.write(file, LeaderEpochCheckpoint.format(stored()));
            changed = false;
        }
    }

    /// The log is in another directory, whose file says the same.
    void moved() {
        changed = false;
    }
}
