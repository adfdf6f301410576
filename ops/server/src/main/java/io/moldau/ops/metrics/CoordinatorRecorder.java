package io.moldau.ops.metrics;

import io.moldau.broker.coordinator.group.Group;
import io.moldau.broker.coordinator.group.GroupEvents;
import io.moldau.broker.coordinator.runtime.CoordinatorMetrics;
import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;

/// Counts what happens in the coordinators' shards, those of groups and of transactions.
final class CoordinatorRecorder implements CoordinatorMetrics, GroupEvents, MetricSource {

    private final LongAdder loaded = new LongAdder();
    private final LongAdder loadedRecords = new LongAdder();
    private final Histogram loads = new Histogram();
    private final LongAdder failed = new LongAdder();
    private final LongAdder unloaded = new LongAdder();
    private final LongAdder batches = new LongAdder();
    private final LongAdder records = new LongAdder();
    private final LongAdder leadershipChecks = new LongAdder();
    private final Map<Errors, LongAdder> failures = new ConcurrentSkipListMap<>();
    private final Histogram commits = new Histogram();
    private final LongAdder consumerRebalances = new LongAdder();
    private final LongAdder classicRebalances = new LongAdder();
    private final LongAdder shareRebalances = new LongAdder();
    private final LongAdder streamsRebalances = new LongAdder();

    @Override
    public void shardLoaded(TopicPartition partition, long recordCount, long nanos) {
        loaded.increment();
        loadedRecords.add(recordCount);
        loads.record(nanos);
    }

    @Override
    public void shardFailedToLoad(TopicPartition partition) {
        failed.increment();
    }

    @Override
    public void shardUnloaded(TopicPartition partition) {
        unloaded.increment();
    }

    @Override
    public void batchAppended(TopicPartition partition, int recordCount, int bytes) {
        batches.increment();
        records.add(recordCount);
    }

    @Override
    public void leadershipChecked(TopicPartition partition) {
        leadershipChecks.increment();
    }

    @Override
    public void batchFailed(TopicPartition partition, Errors error, int operations) {
        failures.computeIfAbsent(error, key -> new LongAdder()).add(operations);
    }

    @Override
    public void batchCommitted(TopicPartition partition, long nanos) {
        commits.record(nanos);
    }

    @Override
    public void rebalance(Group.Type type) {
        switch (type) {
            case CONSUMER -> consumerRebalances.increment();
            case CLASSIC -> classicRebalances.increment();
            case SHARE -> shareRebalances.increment();
            case STREAMS -> streamsRebalances.increment();
        }
    }

    @Override
    public void collect(Samples into) {
        into.add(GroupCatalog.SHARDS_LOADED, loaded);
        into.add(GroupCatalog.SHARD_RECORDS, loadedRecords);
        into.add(GroupCatalog.SHARD_LOAD_SECONDS, loads);
        into.add(GroupCatalog.SHARDS_FAILED, failed);
        into.add(GroupCatalog.SHARDS_UNLOADED, unloaded);
        into.add(GroupCatalog.COORDINATOR_BATCHES, batches);
        into.add(GroupCatalog.COORDINATOR_RECORDS, records);
        into.add(GroupCatalog.LEADERSHIP_CHECKS, leadershipChecks);
        failures.forEach((error, count) -> into.add(GroupCatalog.COORDINATOR_FAILURES, count, error.name()));
        into.add(GroupCatalog.COORDINATOR_COMMIT_SECONDS, commits);
        into.add(GroupCatalog.CONSUMER_GROUP_REBALANCES, consumerRebalances);
        into.add(GroupCatalog.CLASSIC_GROUP_REBALANCES, classicRebalances);
        into.add(GroupCatalog.SHARE_GROUP_REBALANCES, shareRebalances);
        into.add(GroupCatalog.STREAMS_GROUP_REBALANCES, streamsRebalances);
    }
}
