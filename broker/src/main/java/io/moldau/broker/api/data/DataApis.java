package io.moldau.broker.api.data;

import io.moldau.broker.replica.FileReads;
import io.moldau.broker.replica.MemorySource;
import io.moldau.broker.replica.PartitionRegistry;
import io.moldau.broker.request.RequestRouter;
import io.moldau.broker.share.ShareGroupSettings;
import io.moldau.broker.share.ShareSessions;
import io.moldau.broker.transaction.TransactionVerification;
import io.moldau.common.memory.MemoryShare;
import io.moldau.common.memory.MemoryUse;
import io.moldau.common.time.Time;
import io.moldau.wire.message.DeleteRecordsRequestData;
import io.moldau.wire.message.FetchRequestData;
import io.moldau.wire.message.ListOffsetsRequestData;
import io.moldau.wire.message.OffsetForLeaderEpochRequestData;
import io.moldau.wire.message.ProduceRequestData;
import io.moldau.wire.message.ShareAcknowledgeRequestData;
import io.moldau.wire.message.ShareFetchRequestData;
import io.moldau.wire.protocol.ApiKey;
import java.util.concurrent.Executor;

/// Puts the data APIs into a router.
public final class DataApis {

    private DataApis() {}

    /// What the data APIs need of the node they run in.
    ///
    /// @param diskThreads may wait for the disk
    /// @param memory for records read from files
    /// @param fetchMaxBytes `fetch.max.bytes`
    /// @param readReplicas which replica a consumer should rather read from
    /// @param verification of the batches of transactions
    /// @param decompressors for decompression that takes too long for an event loop
    /// @param deleters wait for the fsyncs of DeleteRecords, so that those cannot occupy all `diskThreads`
    public record Services(
            PartitionRegistry partitions,
            FetchSessions sessions,
            Executor diskThreads,
            MemorySource memory,
            Time time,
            int fetchMaxBytes,
            ReadReplicas readReplicas,
            TransactionVerification verification,
            Executor decompressors,
            Executor deleters,
            DeletionStore deletions) {

        /// With `diskThreads` for all slow work, and without a controller.
        public Services(
                PartitionRegistry partitions,
                FetchSessions sessions,
                Executor diskThreads,
                MemorySource memory,
                Time time,
                int fetchMaxBytes,
                ReadReplicas readReplicas,
                TransactionVerification verification) {
            this(
                    partitions,
                    sessions,
                    diskThreads,
                    memory,
                    time,
                    fetchMaxBytes,
                    readReplicas,
                    verification,
                    diskThreads,
                    diskThreads,
                    DeletionStore.NONE);
        }
    }

    /// What the APIs of share consumers need besides.
    ///
    /// @param responses also counts the records that fetches have loaded and not sent yet
    public record ShareServices(ShareSessions sessions, ShareGroupSettings settings, MemoryShare responses) {

        /// Without a limit on memory.
        public ShareServices(ShareSessions sessions, ShareGroupSettings settings) {
            this(sessions, settings, MemoryShare.unlimited(MemoryUse.RESPONSES));
        }
    }

    public static void register(RequestRouter.Builder router, Services services) {
        router.on(
                        ApiKey.PRODUCE,
                        ProduceRequestData.class,
                        new ProduceHandler(services.partitions(), services.verification(), services.decompressors()))
                .on(
                        ApiKey.FETCH,
                        FetchRequestData.class,
                        new FetchHandler(
                                services.partitions(),
                                services.sessions(),
                                services.diskThreads(),
                                services.memory(),
                                services.time(),
                                services.fetchMaxBytes(),
                                services.readReplicas()))
                .on(
                        ApiKey.LIST_OFFSETS,
                        ListOffsetsRequestData.class,
                        new ListOffsetsHandler(services.partitions(), services.diskThreads()))
                .on(
                        ApiKey.OFFSET_FOR_LEADER_EPOCH,
                        OffsetForLeaderEpochRequestData.class,
                        new OffsetForLeaderEpochHandler(services.partitions()))
                .on(
                        ApiKey.DELETE_RECORDS,
                        DeleteRecordsRequestData.class,
                        new DeleteRecordsHandler(services.partitions(), services.deleters(), services.deletions()));
    }

    /// Adds what share consumers read by (KIP-932).
    public static void registerShare(RequestRouter.Builder router, Services services, ShareServices share) {
        var shared = new PendingShareFetch.Services(
                services.partitions(),
                share.sessions(),
                share.settings(),
                services.diskThreads(),
                new FileReads(services.memory()),
                services.time(),
                share.responses());
        router.on(
                        ApiKey.SHARE_FETCH,
                        ShareFetchRequestData.class,
                        new ShareFetchHandler(shared, services.fetchMaxBytes()))
                .on(ApiKey.SHARE_ACKNOWLEDGE, ShareAcknowledgeRequestData.class, new ShareAcknowledgeHandler(shared));
    }
}
