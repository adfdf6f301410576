package io.moldau.log;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.append.BatchValidator;
import io.moldau.log.append.Recompression;
import io.moldau.log.append.Rejection;
import io.moldau.log.producer.EndTransactionMarker;
import io.moldau.log.producer.Rename;
import io.moldau.log.producer.SequenceCheck;
import io.moldau.log.producer.TransactionTerms;
import io.moldau.log.producer.VerificationGuard;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordBatches;
import io.moldau.wire.record.TimestampType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Appends what a client, or a coordinator of this node, hands to the leader: decides whether the batches may come into
/// the log, gives them offsets, leader epoch and codec, and has them written.
///
/// One batch, which is what clients send, goes to the file out of the buffer it came in. Several at a time, or one that
/// gets another codec, are copied.
///
/// Takes the log's lock.
final class LeaderAppender {

    /// What one append is done under.
    private record AppendContext(int leaderEpoch, AppendOrigin origin, TransactionTerms transaction, long nowMs) {}

    private final LogHome home;
    private final LogContent content;
    private final LogSettings settings;
    private final LogProducers producers;
    private final ActiveSegment activeSegment;
    private final BatchWriter writer;
    private final BatchValidator validator = new BatchValidator();
    private final RecordBatches batches = new RecordBatches();
    private @Nullable Supplier<Rename> findRename;
    private Rename rename = Rename.NONE;

    LeaderAppender(
            LogHome home,
            LogContent content,
            LogSettings settings,
            LogProducers producers,
            ActiveSegment activeSegment,
            BatchWriter writer) {
        this.home = home;
        this.content = content;
        this.settings = settings;
        this.producers = producers;
        this.activeSegment = activeSegment;
        this.writer = writer;
    }

    /// Base offset and leader epoch are stamped in the given buffer, whose position and limit stay as they are.
    AppendOutcome append(
            ByteBuffer records, int leaderEpoch, AppendOrigin origin, TransactionTerms transaction, long nowMs) {
        content.lock();
        try {
            content.ensureOpen();
            return append(records, new AppendContext(leaderEpoch, origin, transaction, nowMs));
        } catch (IOException e) {
            throw home.unlessFull(e);
        } finally {
            content.unlock();
        }
    }

    /// @param find called at the next append of a producer, because it loads the log
    void renamed(Supplier<Rename> find) {
        content.lock();
        try {
            findRename = find;
        } finally {
            content.unlock();
        }
    }

    boolean mayKnowProducer(long producerId) {
        content.lock();
        try {
            content.opened();
            return producers.states().knowsSince(producerId, rename().offset(), logStart());
        } finally {
            content.unlock();
        }
    }

    private long logStart() {
        return content.state().view().logStartOffset();
    }

    private Rename rename() {
        if (findRename != null) {
            rename = findRename.get();
            findRename = null;
        }
        return rename;
    }

    private TopicPartition partition() {
        return home.topicPartition();
    }

    private AppendOutcome append(ByteBuffer records, AppendContext context) throws IOException {
        var step = batches.reset(records).tryNext();
        if (step != RecordBatches.Step.BATCH) {
            return refuse(step);
        }
        var batch = batches.batch();
        if (context.origin() == AppendOrigin.VALIDATED_CLIENT) {
            return appendOne(batch, null, context);
        }
        var rejection = validator.validate(batch, settings.rules(), context.origin(), context.nowMs(), partition());
        if (rejection != null) {
            return rejected(rejection);
        }
        int end = batches.nextPosition();
        boolean single = records.limit() - end <= RecordBatch.LOG_OVERHEAD;
        if (single && !mustRecompress(batch)) {
            return appendOne(batch, null, context);
        }
        return appendSeveral(records, context);
    }

    private AppendOutcome refuse(RecordBatches.Step step) {
        return switch (step) {
            case BATCH, END, TORN ->
                reject(Errors.INVALID_RECORD, "No complete record batch was sent to " + partition());
            case OTHER_MAGIC ->
                reject(
                        Errors.INVALID_RECORD,
                        "A batch for " + partition()
                                + " has another message format than magic 2, the one since Kafka 0.11");
            case BAD_LENGTH ->
                reject(
                        Errors.CORRUPT_MESSAGE,
                        "A batch for " + partition() + " has a length smaller than a batch's header");
        };
    }

    private static AppendOutcome.Rejected reject(Errors error, String message) {
        return new AppendOutcome.Rejected(error, message, List.of());
    }

    private static AppendOutcome.Rejected rejected(Rejection rejection) {
        return AppendOutcome.Rejected.of(rejection);
    }

    private boolean mustRecompress(RecordBatch batch) {
        var wanted = settings.config().compression();
        return wanted != null && !batch.isControl() && batch.compressionId() != wanted.id();
    }

    private AppendOutcome appendOne(RecordBatch batch, @Nullable ByteBuffer rewritten, AppendContext context)
            throws IOException {
        var marker = BatchWriter.markerOf(batch);
        if (batch.hasProducerId()) {
            var check = producers
                    .states()
                    .check(batch, context.origin().isClient(), marker, context.transaction(), rename(), logStart());
            if (check instanceof SequenceCheck.Duplicate(long first, long last, long timestamp)) {
                long appendTime = settings.rules().logAppendTime() ? timestamp : -1;
                return new AppendOutcome.Duplicate(
                        first,
                        last,
                        appendTime,
                        content.state().view().logStartOffset(),
                        appendTime >= 0 || timestamp != batch.maxTimestamp() ? timestamp : -1);
            }
            if (check instanceof SequenceCheck.Refused(Errors error, String message)) {
                return reject(error, message + " (" + partition() + ")");
            }
            String noMemory = context.origin().isClient() ? producers.refusalOf(batch.producerId()) : null;
            if (noMemory != null) {
                // As for a full disk: every client retries this error, and keeps the order of its batches.
                return reject(Errors.KAFKA_STORAGE_ERROR, noMemory);
            }
            if (check instanceof SequenceCheck.Unverified) {
                return new AppendOutcome.Unverified(producers.beginVerification(
                        batch.producerId(),
                        batch.producerEpoch(),
                        batch.baseSequence(),
                        context.transaction(),
                        context.nowMs()));
            }
        }
        int size = batch.sizeInBytes();
        if (size > settings.config().segmentBytes()) {
            return tooLargeForSegment(size);
        }
        long offset = content.state().view().logEndOffset();
        batch.setBaseOffset(offset);
        batch.setPartitionLeaderEpoch(context.leaderEpoch());
        stampTime(batch, context.nowMs());
        long lastOffset = batch.lastOffset();
        long maxTimestamp = batch.maxTimestamp();
        home.beforeChange();
        var active = activeSegment.forBatches(size, maxTimestamp, offset, lastOffset, context.nowMs());
        writer.write(active, batch.buffer(), batch.position(), size);
        writer.enter(active, batch, active.sizeInBytes(), context.leaderEpoch(), marker);
        writer.finish(active, size, lastOffset + 1);
        return new AppendOutcome.Appended(
                offset,
                lastOffset,
                settings.rules().logAppendTime() ? context.nowMs() : -1,
                content.state().view().logStartOffset(),
                maxTimestamp,
                rewritten);
    }

    private AppendOutcome.Rejected tooLargeForSegment(int size) {
        return reject(
                Errors.RECORD_LIST_TOO_LARGE,
                "Batches of " + size + " bytes for " + partition() + " exceed segment.bytes, which is "
                        + settings.config().segmentBytes());
    }

    private void stampTime(RecordBatch batch, long nowMs) {
        if (settings.rules().logAppendTime()) {
            batch.setMaxTimestampAndType(nowMs, TimestampType.LOG_APPEND_TIME);
        } else {
            batch.setMaxTimestampAndType(batch.maxTimestamp(), TimestampType.CREATE_TIME);
        }
    }

    /// The slow way: several batches in one append, or one that gets another codec.
    private AppendOutcome appendSeveral(ByteBuffer records, AppendContext context) throws IOException {
        var parts = new ArrayList<ByteBuffer>();
        boolean rewrite = false;
        batches.reset(records);
        while (true) {
            var step = batches.tryNext();
            if (step == RecordBatches.Step.END || step == RecordBatches.Step.TORN) {
                break;
            }
            if (step != RecordBatches.Step.BATCH) {
                return refuse(step);
            }
            var batch = batches.batch();
            var rejection = parts.isEmpty()
                    ? null
                    : validator.validate(batch, settings.rules(), context.origin(), context.nowMs(), partition());
            if (rejection != null) {
                return rejected(rejection);
            }
            var wanted = settings.config().compression();
            if (wanted != null && mustRecompress(batch)) {
                try {
                    var part = Recompression.apply(
                            batch,
                            wanted,
                            settings.config().levelOf(wanted),
                            settings.rules().limits(),
                            settings.rules().maxMessageBytes());
                    if (part == null) {
                        rejection = BatchValidator.tooLargeAfterRecompression(wanted, settings.rules(), partition());
                    } else {
                        parts.add(part);
                    }
                } catch (MalformedMessageException e) {
                    rejection = BatchValidator.unreadable(e, partition());
                }
                if (rejection != null) {
                    return rejected(rejection);
                }
                rewrite = true;
            } else {
                parts.add(batch.slice());
            }
        }
        if (context.origin().isClient() && parts.size() > 1) {
            return reject(
                    Errors.INVALID_RECORD,
                    "A produce request may hold one batch for each partition, it has " + parts.size() + " for "
                            + partition());
        }
        if (parts.size() == 1) {
            var part = parts.getFirst();
            return appendOne(RecordBatch.at(part), rewrite ? part : null, context);
        }
        return appendAll(parts, rewrite, context);
    }

    private AppendOutcome appendAll(List<ByteBuffer> parts, boolean rewrite, AppendContext context) throws IOException {
        int size = 0;
        long firstOffset = content.state().view().logEndOffset();
        long next = firstOffset;
        long maxTimestamp = -1;
        var markers = new ArrayList<@Nullable EndTransactionMarker>();
        for (var part : parts) {
            var batch = RecordBatch.at(part);
            var marker = BatchWriter.markerOf(batch);
            markers.add(marker);
            if (batch.hasProducerId()
                    && producers.states().check(batch, context.origin().isClient(), marker, context.transaction())
                            instanceof SequenceCheck.Refused(Errors error, String message)) {
                return reject(error, message + " (" + partition() + ")");
            }
            size += batch.sizeInBytes();
        }
        if (size > settings.config().segmentBytes()) {
            return tooLargeForSegment(size);
        }
        for (var part : parts) {
            var batch = RecordBatch.at(part);
            batch.setBaseOffset(next);
            batch.setPartitionLeaderEpoch(context.leaderEpoch());
            stampTime(batch, context.nowMs());
            next = batch.nextOffset();
            maxTimestamp = Math.max(maxTimestamp, batch.maxTimestamp());
        }
        home.beforeChange();
        var active = activeSegment.forBatches(size, maxTimestamp, firstOffset, next - 1, context.nowMs());
        var whole = ByteBuffer.allocate(size);
        for (var part : parts) {
            whole.put(part.duplicate());
        }
        whole.flip();
        writer.write(active, whole, 0, size);
        int position = active.sizeInBytes();
        for (int i = 0; i < parts.size(); i++) {
            var batch = RecordBatch.at(parts.get(i));
            writer.enter(active, batch, position, context.leaderEpoch(), markers.get(i));
            position += batch.sizeInBytes();
        }
        writer.finish(active, size, next);
        return new AppendOutcome.Appended(
                firstOffset,
                next - 1,
                settings.rules().logAppendTime() ? context.nowMs() : -1,
                content.state().view().logStartOffset(),
                maxTimestamp,
                rewrite ? whole : null);
    }

    /// Says that the transaction coordinator is going to be asked about a transaction of the producer; null if that is
    /// not needed, because the transaction is open here.
    ///
    /// @param sequence the first one of the batch that is to come, -1 if it has none
    /// @throws ApiException if the log has seen a later epoch of the producer
    @Nullable
    VerificationGuard beginVerification(
            long producerId, short epoch, int sequence, TransactionTerms transaction, long nowMs) {
        content.lock();
        try {
            content.ensureOpen();
            var states = producers.states();
            if (epoch < states.epochOf(producerId)) {
                throw new ApiException(
                        Errors.INVALID_PRODUCER_EPOCH,
                        "Epoch " + epoch + " of producer " + producerId + " is over in " + partition());
            }
            return states.hasOpenTransaction(producerId, epoch)
                    ? null
                    : producers.beginVerification(producerId, epoch, sequence, transaction, nowMs);
        } catch (IOException e) {
            throw home.unlessOutOfDescriptors(e);
        } finally {
            content.unlock();
        }
    }
}
