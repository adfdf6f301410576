package io.moldau.sim;

import io.moldau.common.TopicPartition;
import io.moldau.log.LogMetrics;
import io.moldau.log.clean.CleaningStats;
import io.moldau.log.scrub.Damage;
import java.nio.file.Path;

/// Notes what a broker's logs report.
record LogEvents(SimulatedCluster cluster, SimulatedNode node) implements LogMetrics {
    @Override
    public void cleaned(TopicPartition partition, CleaningStats stats, long nanos) {
        cluster.log().note(node, "compacted", partition);
    }

    @Override
    public void cleaningFailed(TopicPartition partition) {
        SimulatedNode.Process process = node.process();
        if (process == null || !process.hadDiskFault()) {
            cluster.fail(node + " cannot compact " + partition, null);
        }
    }

    @Override
    public void recovered(TopicPartition partition, long bytesScanned, long bytesCut) {
        cluster.log().note(node, "recovered", partition, bytesScanned, bytesCut);
    }

    @Override
    public void scrubbed(long bytes, long nowMs) {
        if (bytes > 0) {
            cluster.log().note(node, "scrubbed", "", bytes);
        }
    }

    @Override
    public void damaged(TopicPartition partition, Damage damage) {
        cluster.fail(node + " finds corrupt records in " + partition + ": " + damage, null);
    }

    @Override
    public void directoryOffline(Path directory) {
        SimulatedNode.Process process = node.process();
        if (process == null || !process.mayLoseDirectory()) {
            cluster.fail(node + " takes " + directory + " offline, though its disk has not failed", null);
        }
        cluster.log().note(node, "directory offline", directory);
        SimulatedNode.Broker broker = process == null ? null : process.broker();
        if (broker != null) {
            cluster.checks().directoryFailed(node, broker, directory);
        }
        // The other directory goes on.
        node.repairDisk();
    }
}
