package io.moldau.log;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Appends what a follower got from its leader, as it is: offsets and epochs are the leader's. What does not follow on
/// the log is refused.
///
/// Takes the log's lock.
final class FollowerAppender {

    private final LogHome home;
    private final LogContent content;
    private final ActiveSegment activeSegment;
    private final BatchWriter writer;
    private final LogTruncation truncation;
    private final LogEnvironment environment;
    private RecordBatches batches = new RecordBatches();

    FollowerAppender(
            LogHome home,
            LogContent content,
            ActiveSegment activeSegment,
            BatchWriter writer,
            LogTruncation truncation,
            LogEnvironment environment) {
        this.home = home;
        this.content = content;
        this.activeSegment = activeSegment;
        this.writer = writer;
        this.truncation = truncation;
        this.environment = environment;
    }

    /// Appends the whole batches up to the first one of a later leader epoch.
    ///
    /// @param verified whether all their base offsets are, and not only the first
    /// @return how many bytes they are
    int append(ByteBuffer records, int leaderEpoch, boolean verified) {
        content.lock();
        try {
            content.ensureOpen();
            return appendFitting(records, leaderEpoch, verified);
        } catch (IOException e) {
            throw home.unlessFull(e);
        } finally {
            // The views would keep an array for each partition. Fetched records are in pooled direct memory.
            if (!records.isDirect()) {
                batches = new RecordBatches();
                writer.forgetBuffer();
            }
            content.unlock();
        }
    }

    private int appendFitting(ByteBuffer records, int leaderEpoch, boolean verified) throws IOException {
        home.checkOnline();
        long nowMs = environment.time().milliseconds();
        long expected = content.state().view().logEndOffset();
        int start = records.position();
        int end = start;
        long firstOffset = -1;
        long next = expected;
        long maxTimestamp = -1;
        boolean gaps = false;
        batches.reset(records);
        while (true) {
            var step = batches.tryNext();
            if (step == RecordBatches.Step.END || step == RecordBatches.Step.TORN) {
                break;
            }
            var batch = batches.batch();
            if (step != RecordBatches.Step.BATCH || !batch.isCrcValid()) {
                throw new ApiException(
                        Errors.CORRUPT_MESSAGE, "The leader of " + home.topicPartition() + " sent a corrupt batch");
            }
            if (batch.partitionLeaderEpoch() > leaderEpoch) {
                break;
            }
            boolean fits = batch.baseOffset() >= next || firstOffset < 0 && holdsLogStart(batch);
            if (!fits || batch.lastOffsetDelta() < 0) {
                throw new ApiException(
                        Errors.OFFSET_OUT_OF_RANGE,
                        "The leader of " + home.topicPartition() + " sent offset " + batch.baseOffset()
                                + ", the next one here is " + next);
            }
            if (batch.baseOffset() > next && firstOffset >= 0 && !verified && !hasSuccessor(records, batch)) {
                break;
            }
            firstOffset = firstOffset < 0 ? batch.baseOffset() : firstOffset;
            gaps |= batch.baseOffset() > next;
            next = batch.nextOffset();
            maxTimestamp = Math.max(maxTimestamp, batch.maxTimestamp());
            end = batches.nextPosition();
        }
        if (end == start) {
            return 0;
        }
        home.beforeChange();
        if (gaps) {
            home.beforeGaps();
        }
        if (firstOffset < expected) {
            truncation.beginBeforeLogStart(firstOffset, nowMs);
        }
        var active = activeSegment.forBatches(end - start, maxTimestamp, firstOffset, next - 1, nowMs);
        writer.write(active, records, start, end - start);
        int position = active.sizeInBytes();
        batches.reset(records);
        while (batches.nextPosition() < end && batches.tryNext() == RecordBatches.Step.BATCH) {
            var batch = batches.batch();
            writer.enter(active, batch, position, batch.partitionLeaderEpoch(), BatchWriter.markerOf(batch));
            position += batch.sizeInBytes();
        }
        writer.finish(active, end - start, next);
        return end - start;
    }

    /// Whether the response shows that the next batch begins after this one.
    private boolean hasSuccessor(ByteBuffer records, RecordBatch batch) {
        int position = batches.nextPosition();
        return records.limit() - position >= Long.BYTES && records.getLong(position) >= batch.nextOffset();
    }

    /// Where records were deleted, a log may begin within a batch. Its leader sends the batch whole, and a replica that
    /// begins there, with nothing of its own, takes it so.
    private boolean holdsLogStart(RecordBatch batch) {
        var view = content.state().view();
        return view.localLogStartOffset() == view.logEndOffset() && batch.lastOffset() >= view.localLogStartOffset();
    }
}
