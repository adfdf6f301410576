package io.moldau.metadata.quorum.ratis;

import io.moldau.common.time.Time;
import io.moldau.metadata.quorum.Applied;
import io.moldau.metadata.quorum.LeadershipLostException;
import io.moldau.metadata.quorum.QuorumMetrics;
import io.moldau.metadata.record.MetadataBatch;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Hands the controller's batches to Ratis, and notices one that does not commit. One batch is in flight at a
/// time.
final class BatchAppends {

    private static final Logger LOG = LoggerFactory.getLogger(RatisQuorum.class);

    /// Room for what Ratis adds to an entry.
    private static final int ENTRY_OVERHEAD = 64 << 10;

    /// A batch that takes longer than this to commit shows a sick disk: one that hangs does not stop heartbeats, so
    /// this node would stay leader while nothing commits.
    private static final long SLOW_COMMIT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final RaftMember member;
    private final Time time;
    private final QuorumMetrics metrics;

    /// When the batch in flight was appended, 0 if none is.
    private volatile long appendedNanos;

    BatchAppends(RaftMember member, Time time, QuorumMetrics metrics) {
        this.member = member;
        this.time = time;
        this.metrics = metrics;
    }

    CompletableFuture<Applied> append(MetadataBatch batch) {
        var local = new LocalBatch(batch);
        int size = local.getContent().size();
        if (size > maxBatchBytes()) {
            throw new IllegalArgumentException(
                    "a batch of " + size + " bytes is larger than " + maxBatchBytes() + " bytes");
        }
        RaftServer current = member.server;
        if (current == null || member.closing) {
            return CompletableFuture.failedFuture(new LeadershipLostException("the metadata quorum is closed", null));
        }
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(member.clientId)
                .setServerId(member.selfId)
                .setGroupId(member.groupId)
                .setCallId(member.callIds.incrementAndGet())
                .setMessage(local)
                .setType(RaftClientRequest.writeRequestType())
                .build();
        long start = time.nanoseconds();
        appendedNanos = start == 0 ? 1 : start;
        try {
            return current.submitClientRequestAsync(request).handle((reply, failure) -> {
                appendedNanos = 0;
                Applied result = local.applied();
                if (failure != null || !reply.isSuccess() || result == null) {
                    Throwable cause = failure != null ? failure : reply.getException();
                    throw new LeadershipLostException(
                            "the batch of epoch " + local.epoch() + " was not committed by this node: "
                                    + (cause == null ? "no result" : cause.getMessage()),
                            cause);
                }
                metrics.committed(size, time.nanoseconds() - start);
                if (current.getServerRpc() instanceof TransportRpc rpc) {
                    rpc.committed();
                }
                return result;
            });
        } catch (IOException e) {
            return CompletableFuture.failedFuture(new LeadershipLostException("Ratis refused the batch", e));
        }
    }

    /// Ratis is stopped, and may never complete the batch in flight.
    void abandon() {
        appendedNanos = 0;
    }

    int maxBatchBytes() {
        return RatisProperties.APPENDER_BYTE_LIMIT - ENTRY_OVERHEAD;
    }

    /// Logs it, if so.
    boolean isHanging() {
        long appended = appendedNanos;
        if (appended != 0 && time.nanoseconds() - appended > SLOW_COMMIT_NANOS) {
            LOG.warn(
                    "a metadata batch has not been committed for {} ms; trying to hand leadership over",
                    TimeUnit.NANOSECONDS.toMillis(time.nanoseconds() - appended));
            return true;
        }
        return false;
    }
}
