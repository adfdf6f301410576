package io.moldau.broker.component.health;

import io.moldau.broker.component.Component;
import io.moldau.broker.component.NodeContext;
import io.moldau.broker.component.health.PartitionHazards.CorruptRange;
import io.moldau.broker.component.health.PartitionHazards.OpenTransaction;
import io.moldau.broker.config.TransactionKeys;
import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.PartitionRegistry;
import io.moldau.common.hazard.Hazard;
import io.moldau.log.dir.LogDirs;
import java.util.ArrayList;
import java.util.List;

/// Shows [PartitionHazards] the state of this broker's partitions. It reads only what they publish in memory.
public record HealthComponent(NodeContext node, LogDirs logs, PartitionRegistry partitions) implements Component {

    private static final long INTERVAL_MS = 5_000;

    @Override
    public void start() {
        var hazards =
                new PartitionHazards(node.hazards(), node.config().get(TransactionKeys.TRANSACTION_MAX_TIMEOUT_MS));
        node.tasks().every(INTERVAL_MS, "health check of the partitions", () -> {
            long nowNanos = node.time().nanoseconds();
            hazards.checkCorruption(corruptRanges(), nowNanos);
            hazards.checkTransactions(openTransactions(), nowNanos);
            checkOwnMode();
        });
    }

    /// Controllers raise this too, but `doctor` reads the hazards of brokers.
    private void checkOwnMode() {
        if (!node.config().isController()
                && node.image().cluster().mode(node.nodeId()).unreachable()) {
            node.hazards()
                    .raise(
                            Hazard.BROKER_LISTENER_UNREACHABLE,
                            "",
                            "At least one other broker gets no response from this one, so its leaderships move where"
                                    + " that is safe. Check its firewall and advertised.listeners; the other brokers'"
                                    + " hazards name the links.");
        } else {
            node.hazards().clear(Hazard.BROKER_LISTENER_UNREACHABLE, "");
        }
    }

    private List<CorruptRange> corruptRanges() {
        return logs.watchedLogs().stream()
                .flatMap(log -> log.damages().stream()
                        .filter(damage -> damage.ofRecords() || damage.ofTransactionIndex())
                        .map(damage -> new CorruptRange(log.topicPartition(), damage)))
                .toList();
    }

    private List<OpenTransaction> openTransactions() {
        List<OpenTransaction> open = new ArrayList<>();
        for (Partition partition : partitions.onlinePartitions()) {
            // The high watermark first: it may advance between the two reads.
            long committed = partition.highWatermark();
            long stable = partition.lastStableOffset();
            if (partition.isLeader() && stable < committed) {
                open.add(new OpenTransaction(partition.topicPartition(), stable));
            }
        }
        return open;
    }
}
