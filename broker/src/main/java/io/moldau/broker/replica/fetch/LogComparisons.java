package io.moldau.broker.replica.fetch;

import io.moldau.broker.replica.FollowerCallback;
import io.moldau.broker.replica.FollowerOutcome;
import io.moldau.broker.replica.FollowerTerm;
import io.moldau.broker.replica.Partition;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.log.LogSlice;
import io.moldau.log.LogView;
import io.moldau.log.ReadOutcome;
import io.moldau.log.storage.StorageException;
import io.moldau.metadata.image.TierPointer;
import io.moldau.wire.message.FetchRequestData;
import io.moldau.wire.message.FetchRequestData.FetchPartition;
import io.moldau.wire.message.FetchRequestData.FetchTopic;
import io.moldau.wire.message.FetchRequestData.ReplicaState;
import io.moldau.wire.message.FetchResponseData;
import io.moldau.wire.message.FetchResponseData.PartitionData;
import io.moldau.wire.protocol.BufferRecords;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Compares a follower's batches with its leader's where leader epochs prove nothing
/// ([io.moldau.metadata.partition.EpochGenerations]), and truncates the log to what both have.
///
/// Has a connection of its own, so that a comparison does not wait behind a fetch that waits for records. Compaction
/// can make equal logs look different, which costs a larger copy. One comparison at a time.
final class LogComparisons implements AutoCloseable {

    /// The checksum covers the records, their timestamps and their producer.
    private record BatchId(long baseOffset, int leaderEpoch, int crc) {

        static @Nullable BatchId ofFirst(ByteBuffer batches) {
            int at = batches.position();
            return batches.remaining() < RecordBatch.HEADER_SIZE
                    ? null
                    : new BatchId(
                            batches.getLong(at + RecordBatch.BASE_OFFSET_OFFSET),
                            batches.getInt(at + RecordBatch.PARTITION_LEADER_EPOCH_OFFSET),
                            batches.getInt(at + RecordBatch.CRC_OFFSET));
        }
    }

    private record Job(Partition partition, FollowerTerm term, FollowerCallback callback) {}

    private final LeaderEndpoint leader;
    private final ReplicaFetcher.Services services;

    /// @param leader is closed with this
    LogComparisons(LeaderEndpoint leader, ReplicaFetcher.Services services) {
        this.leader = leader;
        this.services = services;
    }

    /// The callback gets the position of the log when it is a prefix of the leader's, or the reason to try again.
    void compare(Partition partition, FollowerTerm term, FollowerCallback callback) {
        LogView view = partition.log().view();
        proceed(new Job(partition, term, callback), CommonPrefix.within(view.logStartOffset(), view.logEndOffset()));
    }

    private void proceed(Job job, CommonPrefix search) {
        services.background().execute(() -> {
            if (search.isFound()) {
                truncate(job, search.provenBelow());
                return;
            }
            BatchId own;
            try {
                own = ownBatch(job.partition(), search.next());
            } catch (ApiException e) {
                fail(job, e.error(), e);
                return;
            } catch (IOException | StorageException e) {
                fail(job, Errors.KAFKA_STORAGE_ERROR, e);
                return;
            }
            fetch(job, search.next(), data -> proceed(job, search.after(compare(own, data, search.next()))));
        });
    }

    /// A log that shares no batch with the leader's proves nothing by its start either. It would join the ISR
    /// without the leader's earlier records and their transactions, so it starts where the partition does.
    private void truncate(Job job, long offset) {
        Partition partition = job.partition();
        if (offset > partition.log().view().logStartOffset()) {
            partition.truncateOtherHistory(job.term(), offset, job.callback());
            return;
        }
        TierPointer tier = partition.tier().pointer();
        boolean inTier = offset <= tier.endOffset();
        fetch(job, inTier ? offset : offset - 1, data -> {
            Errors error = Errors.forCode(data.errorCode());
            // With no transaction open below it, a log in the tier keeps its place, which needs no store.
            boolean stays = inTier && error == Errors.NONE && data.lastStableOffset() >= offset;
            long start = switch (error) {
                case NONE, OFFSET_OUT_OF_RANGE -> stays ? offset : Math.clamp(data.logStartOffset(), 0, offset);
                case OFFSET_MOVED_TO_TIERED_STORAGE -> Math.min(offset, tier.startOffset());
                default -> {
                    // The tier replaces a batch that is corrupt at the leader, but only for an ordinary fetch.
                    if (inTier && error == Errors.CORRUPT_MESSAGE) {
                        yield offset;
                    }
                    throw new ApiException(error);
                }
            };
            services.background().execute(() -> partition.truncateOtherHistory(job.term(), start, job.callback()));
        });
    }

    /// @param next throws an [ApiException] if the response does not say
    private void fetch(Job job, long offset, Consumer<PartitionData> next) {
        var _ = leader.fetch(request(job, offset), services.settings().timeoutMs())
                .whenComplete((answer, failure) -> {
                    if (answer == null) {
                        fail(job, Errors.NETWORK_EXCEPTION, failure);
                        return;
                    }
                    try (answer) {
                        FetchResponseData response = answer.response();
                        next.accept(response.responses().stream()
                                .flatMap(topic -> topic.partitions().stream())
                                .findFirst()
                                .orElseThrow(() -> new ApiException(Errors.forCode(response.errorCode()))));
                    } catch (ApiException e) {
                        fail(job, e.error(), e);
                    }
                });
    }

    private static @Nullable BatchId ownBatch(Partition partition, long offset) throws IOException {
        if (!(partition.log().read(offset, 1, partition.logEndOffset(), true)
                instanceof ReadOutcome.Slice(LogSlice slice))) {
            throw new ApiException(Errors.OFFSET_OUT_OF_RANGE, "offset " + offset + " was deleted meanwhile");
        }
        try {
            var header = ByteBuffer.allocate(RecordBatch.HEADER_SIZE);
            slice.read(header);
            return BatchId.ofFirst(header.flip());
        } finally {
            slice.release();
        }
    }

    private FetchRequestData request(Job job, long offset) {
        var wanted = new FetchPartition()
                .setPartition(job.partition().topicPartition().partition())
                .setCurrentLeaderEpoch(job.term().leaderEpoch())
                .setLastFetchedEpoch(Partition.FollowerFetch.COMPARING)
                .setFetchOffset(offset)
                .setPartitionMaxBytes(1);
        return new FetchRequestData()
                .setReplicaState(new ReplicaState()
                        .setReplicaId(services.localId())
                        .setReplicaEpoch(services.brokerEpoch().getAsLong()))
                .setMaxBytes(1)
                .setTopics(List.of(
                        new FetchTopic().setTopicId(job.partition().topicId()).setPartitions(List.of(wanted))));
    }

    private static CommonPrefix.Result compare(@Nullable BatchId own, PartitionData data, long offset) {
        Errors error = Errors.forCode(data.errorCode());
        return switch (error) {
            case NONE ->
                own != null
                                && data.records() instanceof BufferRecords records
                                && own.equals(BatchId.ofFirst(records.buffer()))
                        ? CommonPrefix.Result.SAME
                        : CommonPrefix.Result.DIFFERENT;
            case OFFSET_OUT_OF_RANGE ->
                offset < data.logStartOffset() ? CommonPrefix.Result.DELETED : CommonPrefix.Result.DIFFERENT;
            case OFFSET_MOVED_TO_TIERED_STORAGE -> CommonPrefix.Result.DELETED;
            default -> throw new ApiException(error);
        };
    }

    private static void fail(Job job, Errors error, @Nullable Throwable cause) {
        // KAFKA_STORAGE_ERROR would stop following for good, which is for the replica's own writes to decide.
        job.callback()
                .done(new FollowerOutcome.Failed(
                        error == Errors.KAFKA_STORAGE_ERROR ? Errors.UNKNOWN_SERVER_ERROR : error,
                        "comparing the log with the leader's failed: " + cause));
    }

    @Override
    public void close() {
        leader.close();
    }
}
