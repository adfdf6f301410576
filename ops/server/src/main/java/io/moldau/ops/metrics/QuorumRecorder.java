package io.moldau.ops.metrics;

import io.moldau.metadata.balance.BalanceGauges;
import io.moldau.metadata.controller.ControllerMetrics;
import io.moldau.metadata.quorum.QuorumMetrics;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Counts what happens in this node's member of the quorum and in its controller.
final class QuorumRecorder implements QuorumMetrics, ControllerMetrics, MetricSource {

    private final LongAdder leaderChanges = new LongAdder();
    private final Histogram commits = new Histogram();
    private final LongAdder committedBytes = new LongAdder();
    private final LongAdder fenced = new LongAdder();
    private final LongAdder mismatches = new LongAdder();
    private final LongAdder resets = new LongAdder();
    private final LongAdder snapshots = new LongAdder();

    private final LongAdder activations = new LongAdder();
    private final Map<String, LongAdder> operations = new ConcurrentSkipListMap<>();
    private final Histogram operationTimes = new Histogram();
    private final LongAdder batches = new LongAdder();
    private final LongAdder records = new LongAdder();
    private final LongAdder overloaded = new LongAdder();
    private final LongAdder brokersFenced = new LongAdder();
    private final LongAdder silentFenced = new LongAdder();
    private final LongAdder leadersLeftFull = new LongAdder();
    private final LongAdder strandedLeaders = new LongAdder();

    /// Null unless this controller is active.
    private volatile @Nullable BalanceGauges balancer;

    @Override
    public void committed(int bytes, long nanos) {
        commits.record(nanos);
        committedBytes.add(bytes);
    }

    @Override
    public void fenced() {
        fenced.increment();
    }

    @Override
    public void epochMismatch() {
        mismatches.increment();
    }

    @Override
    public void leaderChanged(int leaderId, int epoch) {
        leaderChanges.increment();
    }

    @Override
    public void snapshotWritten(long bytes, long nanos) {
        snapshots.increment();
    }

    @Override
    public void channelsReset() {
        resets.increment();
    }

    @Override
    public void activated(int epoch) {
        activations.increment();
    }

    @Override
    public void batchCommitted(int operationCount, int recordCount, long nanos) {
        batches.increment();
        records.add(recordCount);
    }

    /// As many names as there are kinds of operations.
    @Override
    public void operationDone(String name, long nanos) {
        operations.computeIfAbsent(name, key -> new LongAdder()).increment();
        operationTimes.record(nanos);
    }

    @Override
    public void overloaded() {
        overloaded.increment();
    }

    @Override
    public void brokerFenced(int brokerId) {
        brokersFenced.increment();
    }

    @Override
    public void silentBrokerFenced(int brokerId) {
        silentFenced.increment();
    }

    @Override
    public void leadersLeftFullDirectories(int partitions) {
        leadersLeftFull.add(partitions);
    }

    @Override
    public void strandedLeadersReplaced(int partitions) {
        strandedLeaders.add(partitions);
    }

    @Override
    public void balancer(BalanceGauges gauges) {
        balancer = gauges;
    }

    @Override
    public void deactivated() {
        balancer = null;
    }

    @Override
    public void collect(Samples into) {
        BalanceGauges gauges = balancer;
        if (gauges != null) {
            BalanceCatalog.collect(gauges, into);
        }
        into.add(QuorumCatalog.QUORUM_LEADER_CHANGES, leaderChanges);
        into.add(QuorumCatalog.COMMIT_SECONDS, commits);
        into.add(QuorumCatalog.COMMITTED_BYTES, committedBytes);
        into.add(QuorumCatalog.FENCED_BATCHES, fenced);
        into.add(QuorumCatalog.EPOCH_MISMATCHES, mismatches);
        into.add(QuorumCatalog.CHANNEL_RESETS, resets);
        into.add(QuorumCatalog.SNAPSHOTS, snapshots);
        into.add(QuorumCatalog.CONTROLLER_ACTIVATIONS, activations);
        operations.forEach((name, count) -> into.add(QuorumCatalog.CONTROLLER_OPERATIONS, count, name));
        into.add(QuorumCatalog.CONTROLLER_SECONDS, operationTimes);
        into.add(QuorumCatalog.CONTROLLER_BATCHES, batches);
        into.add(QuorumCatalog.CONTROLLER_RECORDS, records);
        into.add(QuorumCatalog.CONTROLLER_OVERLOADED, overloaded);
        into.add(QuorumCatalog.CONTROLLER_FENCED, brokersFenced);
        into.add(QuorumCatalog.CONTROLLER_SILENT_FENCED, silentFenced);
        into.add(QuorumCatalog.CONTROLLER_LEFT_FULL, leadersLeftFull);
        into.add(QuorumCatalog.CONTROLLER_STRANDED, strandedLeaders);
    }
}
