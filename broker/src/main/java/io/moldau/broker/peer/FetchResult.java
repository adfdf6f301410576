package io.moldau.broker.peer;

import io.moldau.common.ApiError;
import io.moldau.common.Errors;
import io.moldau.wire.message.FetchResponseData;
import io.moldau.wire.protocol.BufferRecords;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// What a [PartitionClient] has fetched. Owned by whoever received it, who closes it.
public final class FetchResult implements AutoCloseable {
    private final ApiError error;
    private final @Nullable PeerResponse response;
    private final long logStartOffset;
    private final ByteBuffer batches;

    private FetchResult(ApiError error, @Nullable PeerResponse response, long logStartOffset, ByteBuffer batches) {
        this.error = error;
        this.response = response;
        this.logStartOffset = logStartOffset;
        this.batches = batches;
    }

    static FetchResult failed(ApiError error) {
        return new FetchResult(error, null, -1, ByteBuffer.allocate(0));
    }

    /// Takes over the response to a fetch of one partition.
    static FetchResult of(PeerResponse response) {
        var fetched = response.as(FetchResponseData.class);
        var partition = fetched.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .findFirst()
                .orElse(null);
        short code = partition == null ? fetched.errorCode() : partition.errorCode();
        if (partition == null || code != Errors.NONE.code()) {
            // A throttled response has no partitions.
            Errors absent =
                    fetched.throttleTimeMs() > 0 ? Errors.THROTTLING_QUOTA_EXCEEDED : Errors.UNKNOWN_TOPIC_OR_PARTITION;
            response.close();
            return failed(ApiError.of(code == Errors.NONE.code() ? absent : Errors.forCode(code)));
        }
        return new FetchResult(
                ApiError.NONE,
                response,
                partition.logStartOffset(),
                partition.records() instanceof BufferRecords records ? records.buffer() : ByteBuffer.allocate(0));
    }

    /// Blocks for a fetch; after `timeoutMs` the result is `REQUEST_TIMED_OUT`.
    public static FetchResult await(CompletableFuture<FetchResult> fetch, long timeoutMs) {
        return fetch.completeOnTimeout(failed(ApiError.of(Errors.REQUEST_TIMED_OUT)), timeoutMs, TimeUnit.MILLISECONDS)
                .join();
    }

    public ApiError error() {
        return error;
    }

    /// Whether it is empty although `offset` is committed: the leader has yet to download it from tiered storage.
    public boolean isPending(long offset) {
        return response != null
                && !batches.hasRemaining()
                && partition(response).highWatermark() > offset;
    }

    /// See [ExpiredTag]; 0 if the fetch was not below it, or a consumer's.
    public long expiredBelow() {
        return response == null ? 0 : ExpiredTag.of(partition(response));
    }

    /// Empty unless the fetch was `read_committed`.
    public List<FetchResponseData.AbortedTransaction> abortedTransactions() {
        var aborted = response == null ? null : partition(response).abortedTransactions();
        return aborted == null ? List.of() : aborted;
    }

    private static FetchResponseData.PartitionData partition(PeerResponse response) {
        return response.as(FetchResponseData.class)
                .responses()
                .getFirst()
                .partitions()
                .getFirst();
    }

    /// -1 after an error.
    public long logStartOffset() {
        return logStartOffset;
    }

    /// From the batch that holds the offset on; the last may be incomplete. Empty after an error. The bytes are those
    /// of the received frame, and valid until [#close].
    public ByteBuffer batches() {
        return batches;
    }

    @Override
    public void close() {
        if (response != null) {
            response.close();
        }
    }
}
