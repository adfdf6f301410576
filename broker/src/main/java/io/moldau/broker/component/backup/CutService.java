package io.moldau.broker.component.backup;

import com.google.protobuf.InvalidProtocolBufferException;
import io.moldau.broker.component.NodeContext;
import io.moldau.broker.coordinator.group.OffsetsTopic;
import io.moldau.broker.coordinator.log.HeldCoordinatorLog;
import io.moldau.broker.coordinator.share.ShareStateTopic;
import io.moldau.broker.coordinator.transaction.TransactionsTopic;
import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.PartitionRegistry;
import io.moldau.broker.request.NodeRequest;
import io.moldau.broker.request.NodeRequestHandler;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.MoldauVersion;
import io.moldau.common.TopicPartition;
import io.moldau.common.acl.AclOperation;
import io.moldau.log.dir.LogCleaner;
import io.moldau.metadata.message.CutRequest;
import io.moldau.metadata.message.CutRequest.Step;
import io.moldau.metadata.message.CutResponse;
import io.moldau.metadata.record.MetadataRecords;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// A leader's part in a cut: it pauses compaction, holds transaction coordinators back, and reports offsets. Every
/// pause
/// ends by itself. Thread-safe.
public final class CutService implements NodeRequestHandler {
    static final short KEY = 20_070;
    static final long LEASE_MS = 180_000;

    private static final long HOLD_MS = 1_000;
    private static final int MAX_LEASES = 16;

    private final NodeContext node;
    private final PartitionRegistry partitions;
    private final LogCleaner cleaner;
    private final HeldCoordinatorLog transactions;
    private final Steps steps;

    /// When the pause of compaction ends, by token.
    private final Map<Long, Long> leases = new ConcurrentHashMap<>();

    public CutService(
            NodeContext node,
            PartitionRegistry partitions,
            LogCleaner cleaner,
            HeldCoordinatorLog transactions,
            Steps steps) {
        this.node = node;
        this.partitions = partitions;
        this.cleaner = cleaner;
        this.transactions = transactions;
        this.steps = steps;
        cleaner.pauseWhile(this::isPaused);
    }

    private synchronized boolean isPaused() {
        long now = node.time().nanoseconds();
        leases.values().removeIf(end -> end - now <= 0);
        return !leases.isEmpty();
    }

    @Override
    public boolean serves(short key) {
        return key == KEY;
    }

    @Override
    public CompletableFuture<ByteBuffer> handle(NodeRequest request) {
        try {
            request.rights().demandCluster(AclOperation.CLUSTER_ACTION);
        } catch (ApiException e) {
            return CompletableFuture.failedFuture(e);
        }
        return serve(request.body());
    }

    /// Serves an authorized request.
    public CompletableFuture<ByteBuffer> serve(ByteBuffer body) {
        try {
            CutRequest request = CutRequest.parseFrom(body);
            return CompletableFuture.supplyAsync(
                    () -> ByteBuffer.wrap(serve(request).toByteArray()), steps);
        } catch (InvalidProtocolBufferException e) {
            return CompletableFuture.failedFuture(
                    new ApiException(Errors.INVALID_REQUEST, "Malformed request: " + e.getMessage()));
        }
    }

    private CutResponse serve(CutRequest request) {
        long token = request.getToken();
        return switch (request.getStep()) {
            case PAUSE_COMPACTION, RENEW -> {
                if (!request.getSkipsStalled()) {
                    requireNoStalledCompaction();
                }
                lease(token, request.getStep() == Step.RENEW);
                yield CutResponse.newBuilder()
                        .setCompacting(request.getSkipsStalled() ? cleaner.isAtWorkOutsideStalls() : cleaner.isAtWork())
                        .build();
            }
            case RESUME_COMPACTION -> {
                leases.remove(token);
                yield CutResponse.getDefaultInstance();
            }
            case HOLD_TRANSACTIONS -> {
                if (transactions.hold(token)) {
                    var _ = steps.pause(HOLD_MS).thenRun(() -> transactions.release(token));
                }
                yield offsets(request, TransactionsTopic.NAME::equals);
            }
            case READ_GROUPS -> offsets(request, CutService::isOfGroups);
            case READ_DATA -> offsets(request, topic -> !isOfGroups(topic) && !topic.equals(TransactionsTopic.NAME));
            case RELEASE_TRANSACTIONS -> {
                CutResponse after = offsets(request, TransactionsTopic.NAME::equals);
                transactions.release(token);
                yield after;
            }
            case UNRECOGNIZED -> throw new ApiException(Errors.INVALID_REQUEST, "Unknown step of a cut.");
        };
    }

    /// The backup would wait without end, and keep compaction paused on all other disks of the cluster.
    private void requireNoStalledCompaction() {
        cleaner.awaitedDirectory().ifPresent(directory -> {
            throw Steps.passing("A compaction on broker " + node.nodeId() + " waits for the stalled log directory "
                    + directory + ". Backups continue when its disk responds or that broker is stopped.");
        });
    }

    private synchronized void lease(long token, boolean renews) {
        boolean known = isPaused() && leases.containsKey(token);
        if (!known && (renews || leases.size() >= MAX_LEASES)) {
            throw Steps.passing("Compaction is not paused on broker " + node.nodeId() + ".");
        }
        leases.put(token, node.time().nanoseconds() + TimeUnit.MILLISECONDS.toNanos(LEASE_MS));
    }

    private static boolean isOfGroups(String topic) {
        return topic.equals(OffsetsTopic.NAME) || topic.equals(ShareStateTopic.NAME);
    }

    private CutResponse offsets(CutRequest request, Predicate<String> topics) {
        Set<TopicPartition> compacting = request.getSkipsStalled() ? cleaner.atWork() : Set.of();
        boolean renewsChains = node.image().features().moldauVersion().isAtLeast(MoldauVersion.LEVEL_13);
        var response = CutResponse.newBuilder();
        for (Partition partition : partitions.onlinePartitions()) {
            int epoch = partition.leaderEpoch();
            if (!topics.test(partition.topicPartition().topic()) || partition.highWatermarkLags()) {
                continue;
            }
            long start = partition.logStartOffset();
            long end = partition.highWatermark();
            if (partition.checkLeader(epoch) == Errors.NONE) {
                response.addOffsetsBuilder()
                        .setTopicId(MetadataRecords.id(partition.topicId()))
                        .setPartition(partition.topicPartition().partition())
                        .setLeaderEpoch(epoch)
                        .setStartOffset(start)
                        .setEndOffset(end)
                        .setCleanedOffset(
                                renewsChains ? Math.max(0, partition.log().cleanedUpTo()) : 0)
                        .setCompacting(compacting.contains(partition.topicPartition()))
                        .setLogBytes(partition.log().view().sizeInBytes());
            }
        }
        return response.build();
    }
}
