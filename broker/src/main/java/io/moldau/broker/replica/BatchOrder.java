package io.moldau.broker.replica;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.log.storage.StorageException;
import io.moldau.wire.record.RecordBatch;
import java.nio.ByteBuffer;

/// Keeps the batches that an idempotent producer has in flight to one partition in order when one is rejected.
/// Owned by the partition's mailbox.
final class BatchOrder {

    /// The producer and first sequence of a batch that has not been validated.
    record Sent(long producerId, int epoch, int sequence) {
        private static final Sent NOT_IDEMPOTENT = new Sent(RecordBatch.NO_PRODUCER_ID, -1, -1);

        static Sent of(ByteBuffer batches) {
            int at = batches.position();
            return batches.remaining() >= RecordBatch.HEADER_SIZE
                            && batches.get(at + RecordBatch.MAGIC_OFFSET) == RecordBatch.MAGIC_V2
                    ? new Sent(
                            batches.getLong(at + RecordBatch.PRODUCER_ID_OFFSET),
                            batches.getShort(at + RecordBatch.PRODUCER_EPOCH_OFFSET),
                            batches.getInt(at + RecordBatch.BASE_SEQUENCE_OFFSET))
                    : NOT_IDEMPOTENT;
        }

        boolean isIdempotent() {
            return producerId != RecordBatch.NO_PRODUCER_ID;
        }
    }

    private final Partition partition;
    private final RefusedProducers ofNode;
    private final RefusedProducers ofPartition;
    private final RejectedSequences sequences;

    private boolean followsAnotherLeader;
    private long electedNanos;

    BatchOrder(Partition partition) {
        this.partition = partition;
        this.ofNode = partition.services.withoutReplica();
        this.ofPartition = new RefusedProducers(ofNode);
        this.sequences = partition.services.rejectedSequences();
    }

    /// Producers may still have batches in flight to the previous leader, of which this one knows nothing.
    void leadsAfterAnotherBroker() {
        followsAnotherLeader = true;
        electedNanos = now();
    }

    private boolean isNewLeader() {
        if (followsAnotherLeader && now() - electedNanos >= RejectedSequences.KEPT_NANOS) {
            followsAnotherLeader = false;
        }
        return followsAnotherLeader;
    }

    /// The error for a batch that would be its producer's first in the log, but may belong behind a rejected one.
    ///
    /// @param sendsAhead see [AppendTerms#sendsAhead]
    Errors check(ByteBuffer batches, boolean sendsAhead) {
        boolean mayBeAhead = sendsAhead && isNewLeader();
        if (!ofPartition.any() && !ofNode.any() && !mayBeAhead && (sequences.size() == 0 || !sequences.any(now()))) {
            return Errors.NONE;
        }
        Sent batch = Sent.of(batches);
        if (!batch.isIdempotent() || !partition.isLeader()) {
            return Errors.NONE;
        }
        Errors error = checkFirst(batch, mayBeAhead);
        if (error != Errors.NONE) {
            // Not in the other tables, which would hold up the producer in all partitions.
            rememberSequence(batch);
        }
        return error;
    }

    private Errors checkFirst(Sent batch, boolean mayBeAhead) {
        Errors recent = recentError(batch);
        try {
            if (partition.log().mayKnowProducer(batch.producerId())) {
                return Errors.NONE;
            }
        } catch (StorageException e) {
            partition.services.onStorageFailure().accept(e);
            return Errors.KAFKA_STORAGE_ERROR;
        } catch (ApiException e) {
            return e.error();
        }
        boolean mayOvertake = switch (sequences.placeOf(
                batch.producerId(), batch.epoch(), partition.id, batch.sequence(), now())) {
            case BEHIND_REJECTED -> true;
            case RETRY -> false;
            // A producer retries only from its earliest batch, so one rejection shows whether this is that.
            case UNKNOWN -> batch.sequence() > 0 && (recent != Errors.NONE || (mayBeAhead && sequences.hasSpace()));
        };
        if (!mayOvertake) {
            return Errors.NONE;
        }
        // Every client retries this error, which is not so for all causes of the earlier rejection.
        return recent == Errors.NONE ? Errors.NOT_LEADER_OR_FOLLOWER : recent;
    }

    /// The retriable error that the producer got within the last seconds, or [Errors#NONE].
    Errors recentError(Sent batch) {
        long now = now();
        Errors here = ofPartition.any() ? ofPartition.lately(batch.producerId(), now) : Errors.NONE;
        return here != Errors.NONE || !ofNode.any() ? here : ofNode.lately(batch.producerId(), now);
    }

    void rejected(Sent batch, Errors error) {
        if (!batch.isIdempotent()) {
            return;
        }
        switch (error) {
            case NOT_LEADER_OR_FOLLOWER,
                    NOT_ENOUGH_REPLICAS,
                    KAFKA_STORAGE_ERROR,
                    REQUEST_TIMED_OUT,
                    CONCURRENT_TRANSACTIONS -> {
                ofPartition.refused(batch.producerId(), error, now());
                rememberSequence(batch);
            }
            // The Java producer sends these again, a large one in parts. Others fail only the rejected batch.
            case MESSAGE_TOO_LARGE, CORRUPT_MESSAGE -> rememberSequence(batch);
            default -> {}
        }
    }

    /// May be called outside the mailbox, which the disk blocks.
    void rejectedByHungDisk(Sent batch) {
        if (batch.isIdempotent()) {
            ofNode.refused(batch.producerId(), Errors.KAFKA_STORAGE_ERROR, now());
            rememberSequence(batch);
        }
    }

    private void rememberSequence(Sent batch) {
        sequences.rejected(batch.producerId(), batch.epoch(), partition.topicPartition(), batch.sequence(), now());
    }

    private long now() {
        return partition.services.time().nanoseconds();
    }
}
