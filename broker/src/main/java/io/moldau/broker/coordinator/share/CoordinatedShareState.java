package io.moldau.broker.coordinator.share;

import io.moldau.broker.peer.BrokerRequests;
import io.moldau.broker.share.ShareGroupState;
import io.moldau.common.time.Time;
import io.moldau.common.time.Timer;
import io.moldau.metadata.image.MetadataImage;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/// The state of share groups as their coordinators know it, wherever in the cluster they are. Thread-safe.
public final class CoordinatedShareState implements ShareGroupState, AutoCloseable {

    /// What it needs of its node.
    ///
    /// @param createTopic has [ShareStateTopic#NAME] created, until a deadline in the clock's nanoseconds; the
    ///     future is done when this node knows the topic, or it cannot be had
    /// @param executor where questions are asked again
    /// @param tryMs how long one request may take
    /// @param patienceMs how long a question is asked again
    public record Services(
            BrokerRequests brokers,
            Supplier<MetadataImage> image,
            LongFunction<CompletableFuture<?>> createTopic,
            Time time,
            Timer timer,
            Executor executor,
            int tryMs,
            int patienceMs) {}

    private final ShareStateQuestions<
                    InitializeShareGroupStateRequestData,
                    InitializeShareGroupStateRequestData.PartitionData,
                    InitializeShareGroupStateResponseData,
                    InitializeShareGroupStateResponseData.PartitionResult>
            initializations;
    private final ShareStateQuestions<
                    ReadShareGroupStateRequestData,
                    ReadShareGroupStateRequestData.PartitionData,
                    ReadShareGroupStateResponseData,
                    ReadShareGroupStateResponseData.PartitionResult>
            reads;
    private final ShareStateQuestions<
                    WriteShareGroupStateRequestData,
                    WriteShareGroupStateRequestData.PartitionData,
                    WriteShareGroupStateResponseData,
                    WriteShareGroupStateResponseData.PartitionResult>
            writes;
    private final ShareStateQuestions<
                    DeleteShareGroupStateRequestData,
                    DeleteShareGroupStateRequestData.PartitionData,
                    DeleteShareGroupStateResponseData,
                    DeleteShareGroupStateResponseData.PartitionResult>
            deletions;
    private final ShareStateQuestions<
                    ReadShareGroupStateSummaryRequestData,
                    ReadShareGroupStateSummaryRequestData.PartitionData,
                    ReadShareGroupStateSummaryResponseData,
                    ReadShareGroupStateSummaryResponseData.PartitionResult>
            summaries;

    public CoordinatedShareState(Services services) {
        this.initializations = new ShareStateQuestions<>(ShareStateApi.INITIALIZE, services);
        this.reads = new ShareStateQuestions<>(ShareStateApi.READ, services);
        this.writes = new ShareStateQuestions<>(ShareStateApi.WRITE, services);
        this.deletions = new ShareStateQuestions<>(ShareStateApi.DELETE, services);
        this.summaries = new ShareStateQuestions<>(ShareStateApi.SUMMARY, services);
    }

    @Override
    public CompletableFuture<InitializeShareGroupStateResponseData> initialize(
            InitializeShareGroupStateRequestData request) {
        return initializations.ask(request);
    }

    @Override
    public CompletableFuture<ReadShareGroupStateResponseData> read(ReadShareGroupStateRequestData request) {
        return reads.ask(request);
    }

    @Override
    public CompletableFuture<WriteShareGroupStateResponseData> write(WriteShareGroupStateRequestData request) {
        return writes.ask(request);
    }

    @Override
    public CompletableFuture<DeleteShareGroupStateResponseData> delete(DeleteShareGroupStateRequestData request) {
        return deletions.ask(request);
    }

    @Override
    public CompletableFuture<ReadShareGroupStateSummaryResponseData> summary(
            ReadShareGroupStateSummaryRequestData request) {
        return summaries.ask(request);
    }

    /// Partitions that somebody has asked about and has no answer yet.
    public int open() {
        return initializations.open() + reads.open() + writes.open() + deletions.open() + summaries.open();
    }

    /// Nobody is asked again.
    @Override
    public void close() {
        initializations.close();
        reads.close();
        writes.close();
        deletions.close();
        summaries.close();
    }
}
