package io.moldau.ops.metrics;

import io.moldau.broker.NodeView;
import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.ReplicationThrottle;
import io.moldau.log.FutureLog;
import io.moldau.log.LogView;
import io.moldau.log.dir.LogDirState;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.partition.PartitionRegistration;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Tells the replicas of this node, as they are now.
final class ReplicaSource implements MetricSource {

    private final NodeView node;
    private final NodeView.Broker broker;
    private final int most;

    /// @param most partitions have metrics of their own
    ReplicaSource(NodeView node, NodeView.Broker broker, int most) {
        this.node = node;
        this.broker = broker;
        this.most = most;
    }

    /// What is summed up over all replicas.
    private static final class Sums {
        int leaders;
        int underReplicated;
        int underMinIsr;
        int atMinIsr;
        int reassigning;
        long bytes;
        long waits;
        long producers;
        long openTransactions;
    }

    @Override
    public void collect(Samples into) {
        MetadataImage image = node.image().get();
        List<Partition> partitions = new ArrayList<>(broker.partitions().onlinePartitions());
        partitions.sort(
                Comparator.comparing((Partition it) -> it.topicPartition().topic())
                        .thenComparing(it -> it.topicPartition().partition()));
        Map<String, Integer> minInsync = new HashMap<>();
        Sums sums = new Sums();
        int named = 0;
        for (Partition partition : partitions) {
            LogView log = partition.log().view();
            sums.bytes += log.sizeInBytes();
            sums.waits += partition.waitCount();
            sums.producers += partition.log().producerCount();
            sums.openTransactions += partition.log().openTransactions();
            String topic = partition.topicPartition().topic();
            PartitionRegistration registration =
                    partition.isLeader() ? image.topics().partition(partition.topicPartition()) : null;
            Led led = null;
            if (registration != null) {
                int min = minInsync.computeIfAbsent(topic, node.minInsyncReplicas()::applyAsInt);
                led = Led.of(registration, min);
                led.addTo(sums);
            }
            if (named < most) {
                named++;
                tell(partition, log, led, image, into);
            }
        }
        into.add(NodeCatalog.LEFT_OFF, partitions.size() - named, "partitions");
        into.add(ReplicaCatalog.PARTITION_COUNT, partitions.size());
        into.add(ReplicaCatalog.LEADER_COUNT, sums.leaders);
        into.add(ReplicaCatalog.UNDER_REPLICATED, sums.underReplicated);
        into.add(ReplicaCatalog.UNDER_MIN_ISR, sums.underMinIsr);
        into.add(ReplicaCatalog.AT_MIN_ISR, sums.atMinIsr);
        into.add(ReplicaCatalog.REASSIGNING, sums.reassigning);
        into.add(ReplicaCatalog.OFFLINE_REPLICAS, broker.partitions().offlineCount());
        into.add(ReplicaCatalog.PRODUCER_IDS, sums.producers);
        into.add(ReplicaCatalog.OPEN_TRANSACTIONS, sums.openTransactions);
        throttle(broker.throttles().leader(), ReplicaCatalog.LEADER_THROTTLED, "leader", into);
        throttle(broker.throttles().follower(), ReplicaCatalog.FOLLOWER_THROTTLED, "follower", into);
        into.add(LogCatalog.LOG_BYTES, sums.bytes);
        into.add(RequestCatalog.PRODUCE_WAITS, sums.waits, "Produce");
        into.add(RequestCatalog.PRODUCE_WAITS, broker.verification().waiting(), "Verification");
        into.add(RequestCatalog.FETCH_SESSIONS, broker.fetchSessions().size());
        into.add(RequestCatalog.FETCH_SESSION_EVICTIONS, broker.fetchSessions().evictions());
        directories(into);
    }

    private static void throttle(ReplicationThrottle throttle, MetricDefinition rate, String side, Samples into) {
        into.add(rate, throttle.bytesPerSecond());
        into.add(ReplicaCatalog.THROTTLE_WAITS, throttle.waits(), side);
        if (throttle.limit() != ReplicationThrottle.UNLIMITED) {
            into.add(ReplicaCatalog.THROTTLE_LIMIT, throttle.limit(), side);
        }
    }

    /// What the leader tells of a partition.
    private record Led(
            PartitionRegistration registration, boolean underReplicated, boolean underMinIsr, boolean atMinIsr) {

        static Led of(PartitionRegistration registration, int minInsync) {
            int inSync = registration.isr().size();
            int all = registration.replicas().size();
            int needed = Math.min(minInsync, all);
            return new Led(
                    registration,
                    inSync < all - registration.addingReplicas().size(),
                    inSync < needed,
                    inSync == needed);
        }

        void addTo(Sums sums) {
            sums.leaders++;
            sums.underReplicated += underReplicated ? 1 : 0;
            sums.underMinIsr += underMinIsr ? 1 : 0;
            sums.atMinIsr += atMinIsr ? 1 : 0;
            sums.reassigning += registration.isReassigning() ? 1 : 0;
        }
    }

    private static void tell(Partition partition, LogView log, @Nullable Led led, MetadataImage image, Samples into) {
        String topic = partition.topicPartition().topic();
        int index = partition.topicPartition().partition();
        var labels = Samples.labels(LogCatalog.LOG_SIZE, topic, Integer.toString(index));
        into.addLabelled(LogCatalog.LOG_SIZE, labels, log.sizeInBytes());
        into.addLabelled(LogCatalog.LOG_START, labels, partition.logStartOffset());
        into.addLabelled(LogCatalog.LOG_END, labels, log.logEndOffset());
        into.addLabelled(LogCatalog.LOG_SEGMENTS, labels, partition.log().segmentCount());
        if (led == null) {
            return;
        }
        PartitionRegistration registration = led.registration();
        into.addLabelled(ReplicaCatalog.CURRENT_OFFSET, labels, partition.highWatermark());
        into.addLabelled(ReplicaCatalog.OLDEST_OFFSET, labels, partition.logStartOffset());
        into.addLabelled(
                ReplicaCatalog.PARTITION_ISR, labels, registration.isr().size());
        into.addLabelled(
                ReplicaCatalog.PARTITION_REPLICAS,
                labels,
                registration.replicas().size());
        into.addLabelled(ReplicaCatalog.PARTITION_LEADER, labels, registration.leader());
        into.addLabelled(
                ReplicaCatalog.PARTITION_PREFERRED,
                labels,
                registration.leader() == registration.preferredReplica() ? 1 : 0);
        into.addLabelled(ReplicaCatalog.PARTITION_UNDER_REPLICATED, labels, led.underReplicated() ? 1 : 0);
        into.addLabelled(ReplicaCatalog.PARTITION_UNDER_MIN_ISR, labels, led.underMinIsr() ? 1 : 0);
        into.addLabelled(ReplicaCatalog.PARTITION_AT_MIN_ISR, labels, led.atMinIsr() ? 1 : 0);
        if (index == 0) {
            var whole = image.topics().topic(topic);
            if (whole != null) {
                into.add(ReplicaCatalog.TOPIC_PARTITIONS, whole.partitions().size(), topic);
            }
        }
    }

    private void directories(Samples into) {
        int offline = 0;
        for (LogDirState directory : broker.logs().directories()) {
            if (directory instanceof LogDirState.Offline) {
                offline++;
                continue;
            }
            Path path = directory.path();
            try {
                into.add(LogCatalog.DIRECTORY_USABLE, broker.logs().usableBytes(path), path.toString());
                into.add(LogCatalog.DIRECTORY_TOTAL, broker.logs().totalBytes(path), path.toString());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        into.add(LogCatalog.OFFLINE_DIRECTORIES, offline);
        into.add(
                LogCatalog.CORDONED_DIRECTORIES,
                broker.logs().directories().stream()
                        .filter(directory -> broker.logs().isCordoned(directory.path()))
                        .count());
        var moves = broker.moves();
        into.add(LogCatalog.MOVES, moves.underWay().size());
        into.add(
                LogCatalog.MOVES_LAG,
                moves.underWay().stream().mapToLong(FutureLog::offsetLag).sum());
        into.add(LogCatalog.MOVED_BYTES, moves.movedBytes());
        into.add(LogCatalog.MOVES_COMPLETED, moves.completed());
        into.add(LogCatalog.MOVES_FAILED, moves.failed());
    }
}
