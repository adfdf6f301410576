package io.moldau.broker.share;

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

/// What share groups remember of the partitions they read, kept in `__share_group_state` by the share coordinators
/// (KIP-932). A question goes to the coordinator of each group and partition, on whatever broker that is, and is asked
/// again until it is answered or its time is over.
///
/// Any thread. The answers have a row for each partition asked about, with its own error code; a coordinator that is
/// not to be had is one of them (COORDINATOR_NOT_AVAILABLE), never a failed future.
public interface ShareGroupState {

    CompletableFuture<InitializeShareGroupStateResponseData> initialize(InitializeShareGroupStateRequestData request);

    CompletableFuture<ReadShareGroupStateResponseData> read(ReadShareGroupStateRequestData request);

    CompletableFuture<WriteShareGroupStateResponseData> write(WriteShareGroupStateRequestData request);

    CompletableFuture<DeleteShareGroupStateResponseData> delete(DeleteShareGroupStateRequestData request);

    CompletableFuture<ReadShareGroupStateSummaryResponseData> summary(ReadShareGroupStateSummaryRequestData request);
}
