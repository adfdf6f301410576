package io.moldau.broker.share;

import com.google.protobuf.ByteString;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.wire.message.DeleteShareGroupStateRequestData;
import io.moldau.wire.message.DeleteShareGroupStateResponseData;
import io.moldau.wire.message.InitializeShareGroupStateRequestData;
import io.moldau.wire.message.InitializeShareGroupStateResponseData;
import io.moldau.wire.message.ReadShareGroupStateRequestData;
import io.moldau.wire.message.ReadShareGroupStateResponseData;
import io.moldau.wire.message.ReadShareGroupStateSummaryRequestData;
import io.moldau.wire.message.ReadShareGroupStateSummaryResponseData;
import io.moldau.wire.message.WriteShareGroupStateRequestData;
import io.moldau.wire.message.WriteShareGroupStateResponseData;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// A share coordinator that keeps its state in memory, record by record, and answers on another thread.
public final class MemoryShareState implements ShareGroupState {

    private record Key(String group, Uuid topic, int partition) {}

    private static final class Kept {
        long start = -1;
        int leaderEpoch = -1;
        ByteString queue = ByteString.EMPTY;
        final TreeMap<Long, WriteShareGroupStateRequestData.StateBatch> records = new TreeMap<>();
    }

    private final Map<Key, Kept> all = new HashMap<>();
    private Errors failure = Errors.NONE;
    private Errors writeFailure = Errors.NONE;
    private int failedWrites;

    /// All requests fail that way from now on; NONE ends it.
    public synchronized void fail(Errors error) {
        failure = error;
    }

    /// As [#fail], for writes alone.
    public synchronized void failWrites(Errors error) {
        writeFailure = error;
    }

    /// How many writes have failed by [#failWrites].
    public synchronized int failedWrites() {
        return failedWrites;
    }

    /// What is stored of a record in the only partition of a topic; 0 if nothing.
    public synchronized int deliveryCount(String group, Uuid topic, long offset) {
        Kept kept = all.get(new Key(group, topic, 0));
        var batch = kept == null ? null : kept.records.get(offset);
        return batch == null ? 0 : batch.deliveryCount();
    }

    /// Where the group begins in the only partition of a topic; -1 if it has never been there.
    public synchronized long startOffset(String group, Uuid topic) {
        Kept kept = all.get(new Key(group, topic, 0));
        return kept == null ? -1 : kept.start;
    }

    @Override
    public CompletableFuture<ReadShareGroupStateResponseData> read(ReadShareGroupStateRequestData request) {
        return CompletableFuture.supplyAsync(() -> answer(request));
    }

    private synchronized ReadShareGroupStateResponseData answer(ReadShareGroupStateRequestData request) {
        var topic = request.topics().getFirst();
        var asked = topic.partitions().getFirst();
        Kept kept =
                all.computeIfAbsent(new Key(request.groupId(), topic.topicId(), asked.partition()), it -> new Kept());
        var result = new ReadShareGroupStateResponseData.PartitionResult()
                .setPartition(asked.partition())
                .setErrorCode(failure.code());
        if (failure == Errors.NONE) {
            kept.leaderEpoch = Math.max(kept.leaderEpoch, asked.leaderEpoch());
            result.setStartOffset(kept.start);
            QueueTag.put(kept.queue, result::addUnknownTaggedField);
            kept.records
                    .values()
                    .forEach(it -> result.stateBatches()
                            .add(new ReadShareGroupStateResponseData.StateBatch()
                                    .setFirstOffset(it.firstOffset())
                                    .setLastOffset(it.lastOffset())
                                    .setDeliveryState(it.deliveryState())
                                    .setDeliveryCount(it.deliveryCount())));
        }
        return new ReadShareGroupStateResponseData()
                .setResults(List.of(new ReadShareGroupStateResponseData.ReadStateResult()
                        .setTopicId(topic.topicId())
                        .setPartitions(List.of(result))));
    }

    @Override
    public CompletableFuture<WriteShareGroupStateResponseData> write(WriteShareGroupStateRequestData request) {
        return CompletableFuture.supplyAsync(() -> answer(request));
    }

    private synchronized WriteShareGroupStateResponseData answer(WriteShareGroupStateRequestData request) {
        var topic = request.topics().getFirst();
        var news = topic.partitions().getFirst();
        Kept kept =
                all.computeIfAbsent(new Key(request.groupId(), topic.topicId(), news.partition()), it -> new Kept());
        Errors error = failure != Errors.NONE
                ? failure
                : news.leaderEpoch() < kept.leaderEpoch ? Errors.FENCED_LEADER_EPOCH : Errors.NONE;
        if (writeFailure != Errors.NONE) {
            error = writeFailure;
            failedWrites++;
        }
        if (error == Errors.NONE) {
            kept.start = news.startOffset();
            ByteString queue = QueueTag.of(news.unknownTaggedFields());
            kept.queue = QueueTag.isNewer(queue, kept.queue) ? queue : kept.queue;
            for (var batch : news.stateBatches()) {
                for (long offset = batch.firstOffset(); offset <= batch.lastOffset(); offset++) {
                    kept.records.put(
                            offset,
                            new WriteShareGroupStateRequestData.StateBatch()
                                    .setFirstOffset(offset)
                                    .setLastOffset(offset)
                                    .setDeliveryState(batch.deliveryState())
                                    .setDeliveryCount(batch.deliveryCount()));
                }
            }
            kept.records.headMap(kept.start).clear();
        }
        return new WriteShareGroupStateResponseData()
                .setResults(List.of(new WriteShareGroupStateResponseData.WriteStateResult()
                        .setTopicId(topic.topicId())
                        .setPartitions(List.of(new WriteShareGroupStateResponseData.PartitionResult()
                                .setPartition(news.partition())
                                .setErrorCode(error.code())))));
    }

    @Override
    public CompletableFuture<InitializeShareGroupStateResponseData> initialize(
            InitializeShareGroupStateRequestData request) {
        throw new UnsupportedOperationException("leaders of partitions do not ask for it");
    }

    @Override
    public CompletableFuture<DeleteShareGroupStateResponseData> delete(DeleteShareGroupStateRequestData request) {
        throw new UnsupportedOperationException("leaders of partitions do not ask for it");
    }

    @Override
    public CompletableFuture<ReadShareGroupStateSummaryResponseData> summary(
            ReadShareGroupStateSummaryRequestData request) {
        throw new UnsupportedOperationException("leaders of partitions do not ask for it");
    }
}
