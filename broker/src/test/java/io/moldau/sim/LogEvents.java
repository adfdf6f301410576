package io.moldau.sim;

import io.moldau.common.TopicPartition;
/// Notes what a broker's logs report.
import io.moldau.log.LogMetrics;
import io.moldau.log.clean.CleaningStats;

record LogEvents(SimulatedCluster cluster, SimulatedNode node) implements LogMetrics {
    @Override
    public void cleaned(TopicPartition partition, CleaningStats stats, long nanos) {
        cluster.log().note(node, "compacted", partition);
    }

    @Override
    public void cleaningFailed(TopicPartition partition) {
        cluster.fail(node + " cannot compact " + partition, null);
    }
}
