package io.moldau.broker.component.tier;

import io.moldau.broker.component.NodeContext;
import io.moldau.broker.config.TieredStorageKeys;
import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.PartitionRegistry;
import io.moldau.broker.task.Task;
import io.moldau.common.hazard.Hazard;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.partition.PartitionHistory;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports the [LostTier]s of the partitions that this broker leads, tiered or not: older metadata may lack that
/// setting too. It is a task of its own so that uploads do not wait for its listings. Owned by its worker.
final class LostTierTask implements Task {
    private static final Logger LOG = LoggerFactory.getLogger(LostTierTask.class);
    private static final String SUBJECT = "older metadata";

    /// @param epochLimit see [LostTier#epochLimit]
    private record Check(Partition partition, int epochLimit, PartitionHistory history) {}

    private final NodeContext node;
    private final TierStore tiers;
    private final PartitionRegistry partitions;
    private final long intervalNanos;
    private final Deque<Check> round = new ArrayDeque<>();
    private final Map<Partition, LostTier> found = new HashMap<>();

    /// The epoch limit below which each partition has no lost tier. Nothing is written there any more.
    private final Map<Partition, Integer> passed = new HashMap<>();

    /// When a check that has not passed is repeated. Every change of the metadata wakes this task.
    private final Map<Partition, Long> nextCheckNanos = new HashMap<>();

    private @Nullable LostTierSearch search;

    LostTierTask(NodeContext node, TierStore tiers, PartitionRegistry partitions) {
        this.node = node;
        this.tiers = tiers;
        this.partitions = partitions;
        this.intervalNanos = TimeUnit.MILLISECONDS.toNanos(
                Math.min(node.config().get(TieredStorageKeys.TASK_INTERVAL_MS), TimeUnit.DAYS.toMillis(1)));
    }

    @Override
    public long step(Pace pace) {
        Check check = round.poll();
        try {
            if (check == null) {
                beginRound();
            } else if (search != null) {
                run(check, search);
            }
        } catch (StoreException e) {
            tiers.taskErrors.increment();
            LOG.warn(
                    "Cannot check the store for uploads that older metadata lacks, and will retry partition={}: {}",
                    check == null ? "all" : check.partition().topicPartition(),
                    e.getMessage());
            if (check == null) {
                round.clear();
            }
        }
        if (!round.isEmpty()) {
            return 0;
        }
        search = null;
        report();
        // A wake-up during the round has started no new one.
        return check == null ? intervalNanos : Math.min(intervalNanos, TimeUnit.SECONDS.toNanos(1));
    }

    private void beginRound() throws StoreException {
        MetadataImage image = node.image();
        long now = node.time().nanoseconds();
        var candidates = new HashSet<Partition>();
        for (Partition partition : partitions.onlinePartitions()) {
            if (!(checkOf(partition, image) instanceof Check check)) {
                continue;
            }
            candidates.add(partition);
            if (passed.getOrDefault(partition, 0) != check.epochLimit()
                    && now - nextCheckNanos.getOrDefault(partition, now) >= 0) {
                nextCheckNanos.put(partition, now + intervalNanos);
                round.add(check);
            }
        }
        found.keySet().retainAll(candidates);
        passed.keySet().retainAll(candidates);
        nextCheckNanos.keySet().retainAll(candidates);
        if (!round.isEmpty()) {
            search = LostTierSearch.begin(tiers.objects(), image.tiers().storeId());
        }
    }

    /// The epoch and the pointer come from one image, or the partition's own uploads could look lost.
    private @Nullable Check checkOf(Partition partition, MetadataImage image) {
        int index = partition.topicPartition().partition();
        if (!(image.topics().partition(partition.topicId(), index) instanceof PartitionRegistration registration)
                || registration.leader() != node.nodeId()) {
            return null;
        }
        int limit = LostTier.epochLimit(
                image.tiers().pointers(partition.topicId()).get(index),
                registration.leaderEpoch(),
                !image.history().recovery().predecessors().isEmpty());
        return limit == 0 ? null : new Check(partition, limit, registration.history());
    }

    private void run(Check check, LostTierSearch in) throws StoreException {
        Partition partition = check.partition();
        if (found.get(partition) instanceof LostTier known && in.stillHas(known)) {
            return;
        }
        MetadataImage image = node.image();
        Predicate<String> isLost = LostTier.names(
                image.cluster().incarnation(),
                image.history().recovery().predecessors(),
                check.history(),
                check.epochLimit());
        if (in.find(partition.topicId(), partition.topicPartition().partition(), isLost) instanceof LostTier lost) {
            found.put(partition, lost);
            LOG.warn("Found a lost tier partition={}: {}", partition.topicPartition(), describe(partition, lost));
            return;
        }
        found.remove(partition);
        if (in.isConclusive()) {
            passed.put(partition, check.epochLimit());
            nextCheckNanos.remove(partition);
        }
    }

    private void report() {
        if (found.isEmpty()) {
            node.hazards().clear(Hazard.TIER_STALLED, SUBJECT);
            return;
        }
        var first = Collections.min(
                found.entrySet(),
                Comparator.comparing(it -> it.getKey().topicPartition().toString()));
        String others = found.size() == 1
                ? ""
                : " The same applies to " + (found.size() - 1) + " more of this broker's partitions, which its log"
                        + " names. The hazard stays until the objects of all are moved.";
        node.hazards().raise(Hazard.TIER_STALLED, SUBJECT, describe(first.getKey(), first.getValue()) + others);
    }

    private String describe(Partition partition, LostTier lost) {
        return lost.describe(
                partition.topicPartition(),
                partition.logStartOffset(),
                tiers.objects().location());
    }
}
