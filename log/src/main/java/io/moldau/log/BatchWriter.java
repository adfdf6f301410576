package io.moldau.log;

import io.moldau.log.producer.CompletedTransaction;
import io.moldau.log.producer.EndTransactionMarker;
import io.moldau.log.recovery.ControlBatches;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.storage.DescriptorReserve;
import io.moldau.log.storage.DiskException;
import io.moldau.log.storage.OutOfDescriptorsException;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Puts batches that were accepted at the end of a log: [#write] all their bytes, [#enter] each batch where it counts
/// (index, leader epochs, producers), and [#finish], which lets readers see them.
///
/// Used under the log's lock.
final class BatchWriter {

    private final LogHome home;
    private final LogContent content;
    private final LogSettings settings;
    private final LogEpochs epochs;
    private final LogProducers producers;
    private final LogSaver saver;
    private final LogEnvironment environment;
    private RecordBatch cursor = new RecordBatch();

    BatchWriter(
            LogHome home,
            LogContent content,
            LogSettings settings,
            LogEpochs epochs,
            LogProducers producers,
            LogSaver saver,
            LogEnvironment environment) {
        this.home = home;
        this.content = content;
        this.settings = settings;
        this.epochs = epochs;
        this.producers = producers;
        this.saver = saver;
        this.environment = environment;
    }

    /// What a control batch says of a producer's transaction, null for every other batch.
    static @Nullable EndTransactionMarker markerOf(RecordBatch batch) {
        return batch.hasProducerId() && batch.isControl() ? ControlBatches.marker(batch) : null;
    }

    /// Writes a region of the buffer, whose position and limit stay as they are.
    void write(LogSegment active, ByteBuffer buffer, int position, int size) throws IOException {
        prepareAbortIndex(active, buffer, position, size);
        int savedPosition = buffer.position();
        int savedLimit = buffer.limit();
        buffer.limit(position + size).position(position);
        try {
            active.write(buffer);
        } finally {
            buffer.limit(savedLimit).position(savedPosition);
        }
    }

    /// Drops the reference to the buffer of the last write.
    void forgetBuffer() {
        cursor = new RecordBatch();
    }

    /// An abort marker is followed by a write to the transaction index, which must not find that it has no descriptor.
    private void prepareAbortIndex(LogSegment active, ByteBuffer buffer, int position, int size) throws IOException {
        for (int at = position; at < position + size; at += cursor.sizeInBytes()) {
            EndTransactionMarker marker = markerOf(cursor.wrap(buffer, at));
            if (marker != null && !marker.commit()) {
                home.space().withRoom(() -> {
                    active.transactionIndex().prepareAppend();
                    return active;
                });
                return;
            }
        }
    }

    /// @param position in the segment's file
    void enter(
            LogSegment active, RecordBatch batch, int position, int leaderEpoch, @Nullable EndTransactionMarker marker)
            throws IOException {
        active.index(batch, position, settings.config().indexIntervalBytes());
        epochs.recordsChanged();
        if (leaderEpoch > epochs.history().latestEpoch()) {
            epochs.assign(leaderEpoch, batch.baseOffset());
        }
        if (batch.hasProducerId() && (!batch.isControl() || marker != null)) {
            var completed = producers
                    .states()
                    .append(
                            batch,
                            marker,
                            environment.producerMemory().coarseNowMs(),
                            !environment.producerMemory().isShort());
            if (completed != null && completed.aborted()) {
                addAborted(active, completed);
                // It may be the segment's first, whose file has a name that the disk does not know yet.
                home.namesChanged();
            }
            if (batch.isTransactional()) {
                producers.noteTransactions(content.state().view().logStartOffset());
            } else {
                producers.noteCount();
            }
        }
    }

    private void addAborted(LogSegment active, CompletedTransaction aborted) throws IOException {
        long lastStableOffset = producers.states().lastStableOffsetAfter(aborted);
        try {
            home.space().withRoom(() -> {
                DescriptorReserve.runWith(() -> active.addAborted(aborted, lastStableOffset));
                return active;
            });
        } catch (IOException e) {
            if (e instanceof OutOfDescriptorsException) {
                // The batch is half entered, and to undo that would need descriptors too.
                throw new IOException("An abort marker was written and cannot be indexed", e);
            }
            if (DiskException.isFull(e)) {
                undo(active);
            }
            throw e;
        }
    }

    /// The batches that are being appended were written and entered, at least in part, and cannot be completed.
    private void undo(LogSegment active) throws IOException {
        var state = content.state();
        var view = state.view();
        active.rewind(view.logEndOffset(), environment.scratch().get());
        producers.reload(List.of(state.segments()), view, view.logEndOffset(), content.highWatermark());
    }

    /// @param size of all that was written
    void finish(LogSegment active, int size, long newEnd) throws IOException {
        active.publish(active.sizeInBytes() + size);
        producers.appended(size);
        content.publishAppended(size, newEnd);
        environment.metrics().appended(size);
        active.limitUnsavedEntries();
        if (newEnd - content.state().view().recoveryPoint() >= settings.flushMessagesInAppend()) {
            saver.flushUnderLock();
        }
    }
}
