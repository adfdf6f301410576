package io.moldau.metadata.quorum.ratis;

import io.moldau.common.time.Time;
import io.moldau.metadata.quorum.AppliedMetadata;
import io.moldau.metadata.quorum.QuorumMetrics;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides when the metadata gets a snapshot, and takes it. Owned by the quorum's maintenance thread.
final class SnapshotScheduler {

    private static final Logger LOG = LoggerFactory.getLogger(RatisQuorum.class);

    private static final long SNAPSHOT_TIMEOUT_MS = 60_000;

    private final RaftMember member;
    private final RatisQuorumConfig config;
    private final AppliedMetadata applied;
    private final RatisSnapshots snapshots;
    private final Time time;
    private final QuorumMetrics metrics;

    private long snapshotAppliedBytes;
    private long snapshotNanos;
    private long snapshotIndex = -1;

    SnapshotScheduler(
            RaftMember member,
            RatisQuorumConfig config,
            AppliedMetadata applied,
            RatisSnapshots snapshots,
            Time time,
            QuorumMetrics metrics) {
        this.member = member;
        this.config = config;
        this.applied = applied;
        this.snapshots = snapshots;
        this.time = time;
        this.metrics = metrics;
    }

    /// The intervals count from now.
    void start() {
        snapshotNanos = time.nanoseconds();
        snapshotIndex = applied.position().index();
    }

    void snapshotIfDue(RatisStateMachine machine) {
        long index = applied.position().index();
        if (index > machine.getLastAppliedTermIndex().getIndex()) {
            return;
        }
        boolean bytesDue = machine.appliedBytes() - snapshotAppliedBytes >= config.snapshotBytes();
        boolean timeDue = index > snapshotIndex
                && time.nanoseconds() - snapshotNanos >= TimeUnit.MILLISECONDS.toNanos(config.snapshotIntervalMs());
        if (bytesDue || timeDue) {
            snapshotNow(new CompletableFuture<>());
        }
    }

    void snapshotNow(CompletableFuture<Long> done) {
        RaftServer current = member.server;
        RatisStateMachine machine = member.stateMachine;
        if (current == null || machine == null || member.closing) {
            done.completeExceptionally(new IllegalStateException("the metadata quorum is closed"));
            return;
        }
        try {
            long start = time.nanoseconds();
            AppliedMetadata.Position position = applied.position();
            snapshotAppliedBytes = machine.appliedBytes();
            snapshotNanos = start;
            snapshotIndex = position.index();
            long bytes = snapshots.prepare(position);
            RaftClientReply reply = current.snapshotManagement(SnapshotManagementRequest.newCreate(
                    member.clientId,
                    member.selfId,
                    member.groupId,
                    member.callIds.incrementAndGet(),
                    SNAPSHOT_TIMEOUT_MS,
                    1));
            if (!reply.isSuccess()) {
                throw new IOException("Ratis refused a snapshot", reply.getException());
            }
            metrics.snapshotWritten(bytes, time.nanoseconds() - start);
            LOG.info("metadata snapshot written: offset={} bytes={}", position.index(), bytes);
            done.complete(position.index());
        } catch (IOException | RuntimeException e) {
            LOG.warn("writing a metadata snapshot failed; it will be retried", e);
            done.completeExceptionally(e);
        }
    }
}
