package io.moldau.log;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The end of a log in this process: closed in order, given up, or deleted. Nothing can be appended after any of them.
///
/// Takes the log's lock.
final class LogClosing {

    private static final Logger LOG = LoggerFactory.getLogger(LogClosing.class);

    private final LogHome home;
    private final LogContent content;
    private final LogEpochs epochs;
    private final LogProducers producers;
    private final LogFlush flush;
    private final DoomedSegments doomed;
    private final LogSaver saver;

    LogClosing(
            LogHome home,
            LogContent content,
            LogEpochs epochs,
            LogProducers producers,
            LogFlush flush,
            DoomedSegments doomed,
            LogSaver saver) {
        this.home = home;
        this.content = content;
        this.epochs = epochs;
        this.producers = producers;
        this.flush = flush;
        this.doomed = doomed;
        this.saver = saver;
    }

    /// Flushes and closes the files so that the next start finds nothing in doubt.
    ///
    /// @return what the directory should remember, null if there is nothing on disk
    @Nullable
    LogSummary close() {
        return close(home::failed);
    }

    /// As [#close()], but a full disk fails only this call.
    @Nullable
    LogSummary closeUnlessFull() {
        return close(home::unlessFull);
    }

    private @Nullable LogSummary close(Function<IOException, RuntimeException> failure) {
        saver.flush();
        content.lock();
        try {
            if (home.isRetired() || !home.hasDirectory()) {
                return null;
            }
            var summary = content.state().open() ? closeFiles() : saver.summary();
            home.retire();
            producers.noteCount();
            content.countSegments();
            return summary;
        } catch (IOException e) {
            throw failure.apply(e);
        } finally {
            content.unlock();
        }
    }

    private LogSummary closeFiles() throws IOException {
        doomed.work(Long.MAX_VALUE, () -> true);
        epochs.save();
        var state = content.state();
        var segments = state.segments();
        if (segments.length > 0) {
            producers.takeSnapshot(state.view().logEndOffset(), state);
        }
        var summary = saver.summary();
        // Other segments were closed for writing when they were rolled.
        for (int i = 0; i < segments.length; i++) {
            if (i == segments.length - 1) {
                segments[i].finish();
            }
            segments[i].release();
        }
        flush.forceRest(home.directory());
        return summary;
    }

    /// Lets go of the files without a word, as after a failure of the directory.
    void abandon() {
        content.lock();
        try {
            if (!home.isRetired()) {
                retire();
                doomed.close();
            }
        } finally {
            content.unlock();
        }
    }

    private void retire() {
        home.retire();
        producers.noteCount();
        content.countSegments();
        for (var segment : content.state().segments()) {
            segment.release();
        }
    }

    /// Renames the partition's directory. The caller deletes it later.
    ///
    /// @return the new name, null if there never was a directory
    @Nullable
    Path renameForDeletion(String newName) {
        content.lock();
        try {
            if (home.isRetired()) {
                return null;
            }
            // Were the rename durable and this not, the next start would look for records that are gone.
            home.prepare(home::beforeDeletion);
            doomed.close();
            var target = home.renameForDeletion(newName);
            if (target != null) {
                for (var segment : content.state().segments()) {
                    segment.movedTo(target);
                }
            }
            retire();
            LOG.debug("Deleted log partition={}", home.topicPartition());
            return target;
        } catch (IOException e) {
            throw home.failed(e);
        } finally {
            content.unlock();
        }
    }

    /// Renames the directory of a log that was closed or abandoned. Readers that are still in it fail as after a
    /// deletion.
    void renameClosed(String newName) throws IOException {
        content.lock();
        try {
            var target = home.renameForDeletion(newName);
            if (target != null) {
                for (var segment : content.state().segments()) {
                    segment.movedTo(target);
                }
            }
        } finally {
            content.unlock();
        }
    }
}
