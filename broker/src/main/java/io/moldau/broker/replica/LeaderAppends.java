package io.moldau.broker.replica;

import io.moldau.broker.replica.BatchOrder.Sent;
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
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Appends to a [Partition] as its leader. Its state is owned by the partition's mailbox.
final class LeaderAppends {

    private final Partition partition;
    private final PartitionLog log;
    final BatchOrder order;

    LeaderAppends(Partition partition) {
        this.partition = partition;
        this.log = partition.log();
        this.order = new BatchOrder(partition);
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
        private final Sent batch;
        private final AtomicReference<Stage> stage = new AtomicReference<>(Stage.WAITING);

        WaitingAppend(BufferRecords records, AppendTerms terms, AppendCallback callback) {
            this.records = records;
            this.terms = terms;
            this.callback = callback;
            this.batch = Sent.of(records.buffer());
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
            // First, or the producer's next batch could pass this one when the disk responds.
            order.rejectedByHungDisk(batch);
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
        producerRefused(records.buffer(), refused.error());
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

    void producerRefused(ByteBuffer batches, Errors error) {
        Sent batch = Sent.of(batches);
        if (batch.isIdempotent()) {
            partition.mailbox.submit(() -> order.rejected(batch, error));
        }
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

    /// Inside the mailbox. A gap after rejected records is rejected with a retriable error, see [BatchOrder].
    private AppendOutcome append(ByteBuffer batches, AppendTerms terms) {
        if (terms.origin().isClient()) {
            Errors overtaking = order.check(batches, terms.sendsAhead());
            if (overtaking != Errors.NONE) {
                return refusedBefore(overtaking);
            }
        }
        AppendOutcome outcome = appendIfAllowed(batches, terms);
        if (!(outcome instanceof AppendOutcome.Rejected refused)) {
            return outcome;
        }
        Sent batch = Sent.of(batches);
        order.rejected(batch, refused.error());
        Errors recent = refused.error() == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER ? order.recentError(batch) : Errors.NONE;
        return recent == Errors.NONE ? outcome : refusedBefore(recent);
    }

    private static AppendOutcome refusedBefore(Errors error) {
        return rejected(error, "earlier records were rejected: send those again first");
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
