package io.moldau.metadata.quorum.ratis;

import io.moldau.common.time.Time;
import io.moldau.metadata.quorum.AppliedMetadata;
import io.moldau.metadata.quorum.QuorumMetrics;
import io.moldau.metadata.quorum.SnapshotSource;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides when the metadata gets a snapshot, and takes it. Owned by the quorum's maintenance thread.
final class SnapshotScheduler {

    private static final Logger LOG = LoggerFactory.getLogger(RatisQuorum.class);

    private static final long SNAPSHOT_TIMEOUT_MS = 60_000;
    private static final long REPAIR_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// Limits the verification of a large snapshot to 1 MB/s on average.
    private static final long VERIFY_NANOS_PER_BYTE = 1000;

    private final RaftMember member;
    private final SnapshotPolicy policy;
    private final AppliedMetadata applied;
    private final LogEntries entries;
    private final RatisSnapshots snapshots;
    private final Time time;
    private final QuorumMetrics metrics;

    private long snapshotAppliedBytes;
    private long snapshotNanos;
    private long snapshotIndex = -1;
    private long verifiedNanos;

    SnapshotScheduler(
            RaftMember member,
            RatisQuorumConfig config,
            AppliedMetadata applied,
            LogEntries entries,
            RatisSnapshots snapshots,
            Time time,
            QuorumMetrics metrics) {
        this.member = member;
        this.policy = new SnapshotPolicy(config.snapshotBytes(), config.snapshotIntervalMs());
        this.applied = applied;
        this.entries = entries;
        this.snapshots = snapshots;
        this.time = time;
        this.metrics = metrics;
    }

    /// The intervals count from now.
    void start() {
        snapshotNanos = time.nanoseconds();
        verifiedNanos = snapshotNanos;
        snapshotIndex = applied.position().index();
    }

    /// @param lastLostIndex of the entries whose file is gone, or -1
    void snapshotIfDue(RatisStateMachine machine, long lastLostIndex) {
        long index = applied.position().index();
        if (index > machine.getLastAppliedTermIndex().getIndex()) {
            return;
        }
        // The count begins again when the log is reopened.
        snapshotAppliedBytes = machine.appliedBytes() < snapshotAppliedBytes ? 0 : snapshotAppliedBytes;
        boolean repair = needsRepair(machine, lastLostIndex);
        AppliedMetadata.Position position = applied.position();
        long bytes = machine.appliedBytes() - snapshotAppliedBytes;
        if (repair || policy.isDue(position, snapshotIndex, bytes, time.nanoseconds() - snapshotNanos)) {
            snapshot(position, repair, new CompletableFuture<>());
        }
    }

    /// Whether the files lack metadata that is still in memory. New voters and brokers, and the next start, need it.
    private boolean needsRepair(RatisStateMachine machine, long lastLostIndex) {
        long now = time.nanoseconds();
        if (now - snapshotNanos < REPAIR_INTERVAL_NANOS) {
            return false;
        }
        SnapshotSource.Snapshot latest = snapshots.latest();
        if (Math.max(entries.lastUnreadable(), lastLostIndex) > (latest == null ? -1 : latest.index())) {
            return true;
        }
        if (latest == null
                || now - verifiedNanos
                        < Math.max(REPAIR_INTERVAL_NANOS, latest.sizeInBytes() * VERIFY_NANOS_PER_BYTE)) {
            return false;
        }
        verifiedNanos = now;
        try {
            snapshots.verifyLatest();
            return false;
        } catch (IOException e) {
            // Ratis deletes the old snapshots while it installs the leader's.
            boolean current =
                    machine.getLifeCycleState() == LifeCycle.State.RUNNING && latest.equals(snapshots.latest());
            if (current) {
                LOG.error(
                        "The metadata snapshot cannot be read and is written again. Check the disk: {}", e.toString());
            }
            return current;
        }
    }

    void snapshotNow(CompletableFuture<Long> done) {
        snapshot(applied.position(), false, done);
    }

    private void snapshot(AppliedMetadata.Position position, boolean repair, CompletableFuture<Long> done) {
        RaftServer current = member.server;
        RatisStateMachine machine = member.stateMachine;
        if (current == null || machine == null || member.closing) {
            done.completeExceptionally(new IllegalStateException("the metadata quorum is closed"));
            return;
        }
        try {
            long start = time.nanoseconds();
            snapshotAppliedBytes = machine.appliedBytes();
            snapshotNanos = start;
            snapshotIndex = position.index();
            if (repair) {
                snapshots.createDirectory();
            }
            long bytes = snapshots.prepare(position);
            SnapshotSource.Snapshot latest = snapshots.latest();
            if (repair && latest != null && latest.index() == position.index()) {
                // Ratis takes no second snapshot at the same index.
                snapshots.register(position);
            } else {
                registerThroughRatis(current);
            }
            metrics.snapshotWritten(bytes, time.nanoseconds() - start);
            LOG.info("metadata snapshot written: offset={} bytes={}", position.index(), bytes);
            done.complete(position.index());
        } catch (IOException | RuntimeException e) {
            LOG.warn("writing a metadata snapshot failed; it will be retried", e);
            done.completeExceptionally(e);
        }
    }

    private void registerThroughRatis(RaftServer server) throws IOException {
        RaftClientReply reply = server.snapshotManagement(SnapshotManagementRequest.newCreate(
                member.clientId,
                member.selfId,
                member.groupId,
                member.callIds.incrementAndGet(),
                SNAPSHOT_TIMEOUT_MS,
                1));
        if (!reply.isSuccess()) {
            throw new IOException("Ratis refused a snapshot", reply.getException());
        }
    }
}
