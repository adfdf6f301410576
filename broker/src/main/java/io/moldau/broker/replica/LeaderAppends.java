package io.moldau.broker.replica;

import io.moldau.broker.replica.Partition.QueuedAppend;
import io.moldau.broker.replica.Partition.Role;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import io.moldau.log.AppendOutcome;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.Rejection;
import io.moldau.log.producer.TransactionTerms;
import io.moldau.log.producer.VerificationGuard;
import io.moldau.log.storage.StorageException;
import io.moldau.wire.protocol.BufferRecords;
import io.moldau.wire.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Appends to a [Partition] as its leader. Its state is owned by the partition's mailbox.
final class LeaderAppends {

    private final Partition partition;
    private final PartitionLog log;
    private final RefusedProducers refusedProducers;

    LeaderAppends(Partition partition) {
        this.partition = partition;
        this.log = partition.log();
        this.refusedProducers = new RefusedProducers(partition.services.withoutReplica());
    }

    void appendAsLeader(BufferRecords records, AppendTerms terms, AppendCallback callback) {
        if (partition.mailbox.tryEnterToWrite()) {
            AppendOutcome outcome;
            long committed = partition.highWatermark();
            int leaderEpoch = partition.role().leaderEpoch();
            try {
                outcome = append(records.buffer(), terms);
            } finally {
                partition.mailbox.exit();
            }
            afterAppend(outcome, records.sizeInBytes(), committed);
            callback.appended(outcome, leaderEpoch);
            return;
        }
        records.retain();
        partition.mailbox.write(new WaitingAppend(records, terms, callback));
    }

    private enum Stage {
        WAITING,
        RUNNING,
        RESPONDED
    }

    /// The callback is called once: with the outcome, or with an error if the disk hangs before that.
    private final class WaitingAppend implements Mailbox.Write {
        private final BufferRecords records;
        private final AppendTerms terms;
        private final AppendCallback callback;
        private final long producerId;
        private final AtomicReference<Stage> stage = new AtomicReference<>(Stage.WAITING);

        WaitingAppend(BufferRecords records, AppendTerms terms, AppendCallback callback) {
            this.records = records;
            this.terms = terms;
            this.callback = callback;
            this.producerId = producerId(records.buffer());
        }

        @Override
        public void run() {
            if (!stage.compareAndSet(Stage.WAITING, Stage.RUNNING)) {
                return;
            }
            try {
                int size = records.sizeInBytes();
                long before = partition.highWatermark();
                AppendOutcome outcome = append(records.buffer(), terms);
                afterAppend(outcome, size, before);
                if (stage.compareAndSet(Stage.RUNNING, Stage.RESPONDED)) {
                    callback.appended(outcome, partition.role().leaderEpoch());
                }
            } finally {
                // Not before the callback, which may retain them for another try.
                records.release();
            }
        }

        /// A client's records hold request memory that all connections share. A coordinator relies on their order.
        @Override
        public void onBlocked() {
            if (!terms.origin().isClient() || stage.get() == Stage.RESPONDED) {
                return;
            }
            if (producerId != RecordBatch.NO_PRODUCER_ID) {
                // First, or the producer's next batch could pass this one when the disk responds.
                partition
                        .services
                        .withoutReplica()
                        .refused(
                                producerId,
                                Errors.KAFKA_STORAGE_ERROR,
                                partition.services.time().nanoseconds());
            }
            Stage before = stage.getAndSet(Stage.RESPONDED);
            if (before == Stage.RUNNING) {
                // It may still be appended. The connection's later responses must not wait for that.
                callback.appended(
                        rejected(Errors.REQUEST_TIMED_OUT, blocked(partition.topicPartition())),
                        partition.role().leaderEpoch());
            } else if (before == Stage.WAITING) {
                try {
                    partition.traffic().produceFailed();
                    callback.appended(
                            rejected(Errors.KAFKA_STORAGE_ERROR, blocked(partition.topicPartition())),
                            partition.role().leaderEpoch());
                } finally {
                    records.release();
                }
            }
        }
    }

    static String blocked(TopicPartition partition) {
        return "the disk of " + partition + " on this broker does not respond; see 'moldau doctor'";
    }

    AppendOutcome refuse(BufferRecords records, Rejection rejection) {
        partition.traffic().produceFailed();
        AppendOutcome.Rejected refused = partition.isLeader()
                ? AppendOutcome.Rejected.of(rejection)
                : new AppendOutcome.Rejected(
                        Errors.NOT_LEADER_OR_FOLLOWER,
                        "this broker does not lead " + partition.topicPartition(),
                        List.of());
        long producerId = producerId(records.buffer());
        if (producerId != RecordBatch.NO_PRODUCER_ID
                && (refused.error() == Errors.NOT_LEADER_OR_FOLLOWER || refused.error() == Errors.REQUEST_TIMED_OUT)) {
            producerRefused(producerId, refused.error());
        }
        return refused;
    }

    void appendQueued(Supplier<@Nullable QueuedAppend> next) {
        partition.mailbox.write(() -> {
            for (QueuedAppend it = next.get(); it != null; it = next.get()) {
                int size = it.records().sizeInBytes();
                long before = partition.highWatermark();
                AppendOutcome outcome = append(it.records().buffer(), it.terms());
                afterAppend(outcome, size, before);
                try {
                    it.callback().appended(outcome, partition.role().leaderEpoch());
                } catch (RuntimeException e) {
                    // Those behind it have waited too.
                    partition.services.faults().handle("responding to an append to " + partition.topicPartition(), e);
                }
            }
        });
    }

    void producerRefused(long producerId, Errors error) {
        partition.mailbox.submit(() -> refusedProducers.refused(
                producerId, error, partition.services.time().nanoseconds()));
    }

    @Nullable
    VerificationGuard beginVerification(long producerId, short epoch, int sequence, TransactionTerms transaction) {
        if (!partition.isLeader()) {
            throw new ApiException(Errors.NOT_LEADER_OR_FOLLOWER);
        }
        try {
            return log.beginVerification(
                    producerId,
                    epoch,
                    sequence,
                    transaction,
                    partition.services.time().milliseconds());
        } catch (StorageException e) {
            partition.services.onStorageFailure().accept(e);
            throw new ApiException(Errors.KAFKA_STORAGE_ERROR);
        }
    }

    private void afterAppend(AppendOutcome outcome, int bytes, long highWatermarkBefore) {
        if (outcome instanceof AppendOutcome.Appended appended) {
            partition.traffic().produced(bytes, appended.lastOffset() - appended.baseOffset() + 1);
            partition.appended(bytes, highWatermarkBefore);
        } else if (outcome instanceof AppendOutcome.Rejected) {
            partition.traffic().produceFailed();
        }
    }

    /// Inside the mailbox. A gap after refused records is refused as they were, see [RefusedProducers].
    private AppendOutcome append(ByteBuffer batches, AppendTerms terms) {
        if (terms.origin().isClient()
                && (refusedProducers.any()
                        || partition.services.withoutReplica().any())) {
            Errors overtaken = overtakesFirstBatch(batches);
            if (overtaken != Errors.NONE) {
                return refusedBefore(overtaken);
            }
        }
        AppendOutcome outcome = appendIfAllowed(batches, terms);
        if (!(outcome instanceof AppendOutcome.Rejected refused)) {
            return outcome;
        }
        switch (refused.error()) {
            case NOT_LEADER_OR_FOLLOWER, NOT_ENOUGH_REPLICAS, KAFKA_STORAGE_ERROR -> {
                long producerId = producerId(batches);
                if (producerId != RecordBatch.NO_PRODUCER_ID) {
                    refusedProducers.refused(
                            producerId,
                            refused.error(),
                            partition.services.time().nanoseconds());
                }
            }
            case OUT_OF_ORDER_SEQUENCE_NUMBER -> {
                Errors lately = refusedLately(producerId(batches));
                if (lately != Errors.NONE) {
                    return refusedBefore(lately);
                }
            }
            default -> {}
        }
        return outcome;
    }

    /// Why records were refused that may belong before this batch, where it would be the producer's first in the log.
    private Errors overtakesFirstBatch(ByteBuffer batches) {
        long producerId = producerId(batches);
        if (producerId == RecordBatch.NO_PRODUCER_ID
                || batches.getInt(batches.position() + RecordBatch.BASE_SEQUENCE_OFFSET) <= 0
                || !partition.isLeader()) {
            return Errors.NONE;
        }
        Errors lately = refusedLately(producerId);
        try {
            return lately == Errors.NONE || log.mayKnowProducer(producerId) ? Errors.NONE : lately;
        } catch (StorageException e) {
            partition.services.onStorageFailure().accept(e);
            return Errors.KAFKA_STORAGE_ERROR;
        } catch (ApiException e) {
            return e.error();
        }
    }

    private Errors refusedLately(long producerId) {
        long now = partition.services.time().nanoseconds();
        Errors here = refusedProducers.lately(producerId, now);
        return here != Errors.NONE ? here : partition.services.withoutReplica().lately(producerId, now);
    }

    private static AppendOutcome refusedBefore(Errors error) {
        return rejected(error, "earlier records were rejected: send those again first");
    }

    /// Of bytes that nobody has checked yet.
    static long producerId(ByteBuffer batches) {
        int first = batches.position();
        return batches.remaining() >= RecordBatch.HEADER_SIZE
                        && batches.get(first + RecordBatch.MAGIC_OFFSET) == RecordBatch.MAGIC_V2
                ? batches.getLong(first + RecordBatch.PRODUCER_ID_OFFSET)
                : RecordBatch.NO_PRODUCER_ID;
    }

    private AppendOutcome appendIfAllowed(ByteBuffer batches, AppendTerms terms) {
        if (!(partition.role() instanceof Role.Leader(LeaderState state, int epoch, int leader))) {
            return rejected(Errors.NOT_LEADER_OR_FOLLOWER, "this broker does not lead " + partition.topicPartition());
        }
        if (terms.expectedLeaderEpoch() != AppendTerms.ANY_EPOCH && terms.expectedLeaderEpoch() != epoch) {
            return rejected(
                    Errors.NOT_LEADER_OR_FOLLOWER,
                    partition.topicPartition() + " is led in epoch " + epoch + " now, not in "
                            + terms.expectedLeaderEpoch());
        }
        if (terms.allInSync() && !state.hasEnoughInSync()) {
            return rejected(
                    Errors.NOT_ENOUGH_REPLICAS,
                    partition.topicPartition() + " has " + state.isr().size()
                            + " in-sync replicas, min.insync.replicas requires " + state.neededInSync());
        }
        String noSpace = terms.origin().isClient()
                ? log.space().refusal(partition.topicPartition().topic())
                : log.space().refusalOfEssential(batches.remaining());
        if (noSpace != null) {
            return rejected(Errors.KAFKA_STORAGE_ERROR, noSpace);
        }
        AppendOutcome outcome;
        try {
            outcome = log.appendAsLeader(
                    batches,
                    epoch,
                    terms.origin(),
                    terms.transaction(),
                    partition.services.time().milliseconds());
        } catch (StorageException e) {
            partition.services.onStorageFailure().accept(e);
            return rejected(
                    Errors.KAFKA_STORAGE_ERROR, "the log directory of " + partition.topicPartition() + " failed");
        } catch (ApiException e) {
            return rejected(e.error(), String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            partition.services.faults().handle("append to " + partition.topicPartition(), e);
            return rejected(Errors.UNKNOWN_SERVER_ERROR, "append to " + partition.topicPartition() + " failed: " + e);
        }
        if (outcome instanceof AppendOutcome.Appended appended) {
            ByteBuffer stored = appended.rewritten() != null ? appended.rewritten() : batches;
            partition.reads.appended(stored, appended.baseOffset());
            if (partition.flushes.flushIfDue()) {
                state.onDurable(partition.flushes.durableEnd());
            }
            partition.raise(state.onLocalAppend(
                    appended.lastOffset() + 1,
                    state.hasFollowers() ? partition.services.time().nanoseconds() : 0));
            partition.flushes.forceIfWanted();
        }
        return outcome;
    }

    private static AppendOutcome rejected(Errors error, String message) {
        return new AppendOutcome.Rejected(error, message, List.of());
    }
}
