package io.moldau.broker.share;

import io.moldau.broker.replica.Partition;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.memory.MemoryShare;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The partitions this node leads, as share groups consume them. There is one [SharePartition] for each group and
/// partition that a session is interested in. Any thread.
public final class SharePartitions implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SharePartitions.class);

    private static final long INSPECTION_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int INSPECTION_LOOKS = 150;

    private final SharePartition.Services services;
    private final ConcurrentHashMap<SharePartition.Key, SharePartition> all = new ConcurrentHashMap<>();
    private final QueueStandbys standbys;
    private final StateFailures failures;

    public SharePartitions(SharePartition.Services services, StateFailures failures) {
        this.services = services;
        this.failures = failures;
        this.standbys = new QueueStandbys(services);
    }

    private static SharePartition.Key key(String groupId, Partition partition) {
        return new SharePartition.Key(
                groupId, partition.topicId(), partition.topicPartition().partition());
    }

    /// One more session of the group is interested in the partition, until [SharePartition#leave].
    ///
    /// @return null if this node does not lead it any more
    @Nullable
    SharePartition enter(String groupId, Partition partition) {
        var key = key(groupId, partition);
        while (partition.isLeader()) {
            SharePartition found = all.computeIfAbsent(
                    key,
                    it -> new SharePartition(
                            it, partition, services, standbys, failures, over -> all.remove(it, over)));
            if (found.enter()) {
                return found;
            }
            found.end();
        }
        return null;
    }

    /// The figures of a group in a partition that this node leads. That loads its state, and keeps a work queue loaded
    /// for half a minute. Fails with an [ApiException].
    public CompletableFuture<QueueFigures> inspect(String groupId, Partition partition) {
        var figures = new CompletableFuture<QueueFigures>();
        inspect(groupId, partition, null, INSPECTION_LOOKS, figures);
        return figures;
    }

    private void inspect(
            String groupId,
            Partition partition,
            @Nullable SharePartition before,
            int looks,
            CompletableFuture<QueueFigures> result) {
        if (before != null && !before.isCurrent()) {
            before.leave();
        }
        SharePartition share = before != null && before.isCurrent() ? before : enter(groupId, partition);
        if (share == null) {
            result.completeExceptionally(new ApiException(
                    Errors.NOT_LEADER_OR_FOLLOWER, "this broker does not lead " + partition.topicPartition()));
            return;
        }
        share.checkSettings();
        SharePartition.Answer failure = share.failure();
        QueueFigures figures = share.queueFigures(looks > 0);
        if (failure == null && figures == null && looks > 0) {
            services.timer()
                    .schedule(
                            services.time().nanoseconds() + INSPECTION_PAUSE_NANOS,
                            () -> services.background()
                                    .execute(() -> inspect(groupId, partition, share, looks - 1, result)));
            return;
        }
        share.leave();
        if (figures != null) {
            result.complete(figures);
        } else {
            result.completeExceptionally(
                    failure == null
                            ? new ApiException(
                                    Errors.COORDINATOR_NOT_AVAILABLE,
                                    "the group's state waits for the share coordinator, or for a search in the tier")
                            : new ApiException(failure.error(), String.valueOf(failure.message())));
        }
    }

    /// Whether records of the topic can be delayed for the group, so that it may need a standby.
    public boolean hasDelays(String groupId, String topic) {
        return services.settings().queue(groupId, topic).headers();
    }

    /// Keeps the group's delayed records in a partition that this node follows, for half a minute. If it becomes the
    /// leader meanwhile, it loads the group's state before the first consumer has found it.
    public void standBy(String groupId, Partition partition) {
        if (partition.isLeader()
                || !hasDelays(groupId, partition.topicPartition().topic())) {
            return;
        }
        var key = key(groupId, partition);
        standbys.keep(key, partition, () -> load(groupId, partition));
    }

    /// Loads a work queue in a partition that this node leads, unless it is loaded.
    public void load(String groupId, Partition partition) {
        var key = key(groupId, partition);
        SharePartition loaded = all.get(key);
        if (loaded != null && loaded.isCurrent() && loaded.queue() != null) {
            return;
        }
        var _ = inspect(groupId, partition).whenComplete((_, failure) -> {
            if (failure != null) {
                LOG.debug("A work queue is loaded by its next fetch key={}", key, failure);
            }
        });
    }

    /// The delayed records that this node keeps for partitions that it follows.
    public long standbyRecords() {
        return standbys.records();
    }

    /// The keys that the work queues of this node have parked.
    public long parkedKeys() {
        return all.values().stream()
                .flatMap(it -> Stream.ofNullable(it.queue()))
                .mapToLong(QueuePartition::parkedKeys)
                .sum();
    }

    /// Of no more than so many of the work queues that are loaded.
    public List<QueueFigures> queueFigures(int most) {
        return all.values().stream()
                .filter(it -> it.queue() != null)
                .limit(most)
                .flatMap(it -> Stream.ofNullable(it.queueFigures(false)))
                .toList();
    }

    /// Retention waits for the stored start offsets of work queues, and an idle one makes no other write.
    public void saveStarts() {
        all.values().forEach(SharePartition::saveStart);
    }

    /// Unloads idle work queues while over half of the memory for windows is used. They read ahead within a quarter of
    /// it, so they do not take it back when they are loaded again. To be called regularly.
    public void reclaimIdleWindows() {
        MemoryShare memory = services.queues().windowMemory();
        long excessBytes = memory.used() - memory.limit() / 2;
        for (SharePartition share : all.values()) {
            QueuePartition queue = share.queue();
            long bytes = queue == null ? 0 : queue.reclaimIfIdle(excessBytes > 0);
            if (bytes > 0) {
                excessBytes -= bytes;
                memory.countEvictions(1);
            }
        }
    }

    /// For each group that is stalled in one of its partitions, the text of a hazard. To be called regularly.
    public Map<String, String> checkStalls() {
        var byGroup = new TreeMap<String, String>();
        all.forEach((key, share) -> {
            QueuePartition queue = share.queue();
            String text = queue == null ? share.describeLoadStall() : queue.checkStall();
            if (text != null) {
                byGroup.putIfAbsent(key.groupId(), text);
            }
            if (text != null && queue != null) {
                // It makes no other write, and only a fenced one shows that its offsets were reset.
                share.save();
            }
        });
        return byGroup;
    }

    public int size() {
        return all.size();
    }

    /// Records that are delivered, or will be again, or wait for some before them: of all groups together.
    public long inFlight() {
        return all.values().stream().mapToLong(SharePartition::inFlight).sum();
    }

    /// Of no more than so many.
    public List<SharePartition.Figures> figures(int most) {
        return all.values().stream().limit(most).map(SharePartition::figures).toList();
    }

    public ShareCounters counters() {
        return services.counters();
    }

    @Override
    public void close() {
        standbys.close();
        List.copyOf(all.values()).forEach(SharePartition::end);
    }
}
