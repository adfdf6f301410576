package io.moldau.ops.state;

import io.moldau.broker.NodeView;
import io.moldau.broker.replica.HostedPartition;
import io.moldau.broker.replica.Partition;
import io.moldau.common.TopicPartition;
import io.moldau.metadata.image.ClusterImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.wire.message.DescribeLogDirsRequestData;
import io.moldau.wire.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import io.moldau.wire.message.DescribeLogDirsResponseData;
import io.moldau.wire.message.DescribeLogDirsResponseData.DescribeLogDirsResult;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Offsets and sizes of partitions as their leaders have them. However many partitions are measured, each other
/// broker gets three requests. Thread-safe.
public final class PartitionUsage {

    /// Partitions beyond these are not measured.
    private static final int MOST_PARTITIONS = 50_000;

    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// A measurement of all topics is reused for this multiple of the time that it took.
    private static final int REUSE_FACTOR = 10;

    private static final long LONGEST_REUSE_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final short LOG_DIRS_VERSION = 4;

    /// @param endOffset the high watermark
    public record Offsets(long startOffset, long endOffset) {}

    /// Partitions without a leader that responds are missing from the maps.
    ///
    /// @param sizes in bytes
    public record Measured(Map<TopicPartition, Offsets> offsets, Map<TopicPartition, Long> sizes) {

        /// The sums over the partitions of which offsets and size are known.
        public Totals totals(TopicImage topic) {
            long records = 0;
            long bytes = 0;
            int measured = 0;
            for (int id : topic.partitions().keySet()) {
                var partition = new TopicPartition(topic.name(), id);
                Offsets range = offsets.get(partition);
                Long size = sizes.get(partition);
                if (range != null && size != null) {
                    records += range.endOffset() - range.startOffset();
                    bytes += size;
                    measured++;
                }
            }
            int unmeasured = topic.partitions().size() - measured;
            return measured == 0 ? new Totals(null, null, unmeasured) : new Totals(records, bytes, unmeasured);
        }
    }

    /// Of a topic; null if no partition could be measured.
    public record Totals(@Nullable Long records, @Nullable Long sizeInBytes, int unmeasuredPartitions) {}

    private final NodeView node;
    private final BrokerCalls calls;
    private final LeaderReads leaders;

    private @Nullable Measured last;
    private long reuseUntilNanos;

    public PartitionUsage(NodeView node, BrokerCalls calls, LeaderReads leaders) {
        this.node = node;
        this.calls = calls;
        this.leaders = leaders;
    }

    /// Of all topics; one measurement at a time, shared by all callers.
    public synchronized Measured ofAll() {
        long began = node.time().nanoseconds();
        Measured measured = last;
        if (measured == null || began - reuseUntilNanos >= 0) {
            measured = measure(node.image().get().topics().topics());
            long now = node.time().nanoseconds();
            reuseUntilNanos = now + Math.clamp((now - began) * REUSE_FACTOR, FRESH_NANOS, LONGEST_REUSE_NANOS);
            last = measured;
        }
        return measured;
    }

    public Measured of(TopicImage topic) {
        return measure(List.of(topic));
    }

    /// Without the sizes.
    public Map<TopicPartition, Offsets> offsets(TopicImage topic) {
        return offsets(byLeader(List.of(topic)));
    }

    private Measured measure(Collection<TopicImage> topics) {
        Map<Integer, List<TopicPartition>> byLeader = byLeader(topics);
        Map<TopicPartition, Long> sizes = new HashMap<>();
        List<CompletableFuture<List<DescribeLogDirsResult>>> responses = new ArrayList<>();
        byLeader.forEach((leader, partitions) -> {
            if (leader == node.config().nodeId()) {
                forEachHere(
                        partitions,
                        (name, replica) -> sizes.put(name, replica.log().view().sizeInBytes()));
            } else {
                responses.add(logDirs(leader, partitions));
            }
        });
        Map<TopicPartition, Offsets> offsets = offsets(byLeader);
        for (var response : responses) {
            for (DescribeLogDirsResult dir : response.join()) {
                dir.topics()
                        .forEach(topic -> topic.partitions().stream()
                                .filter(replica -> !replica.isFutureKey())
                                .forEach(replica -> sizes.put(
                                        new TopicPartition(topic.name(), replica.partitionIndex()),
                                        replica.partitionSize())));
            }
        }
        return new Measured(offsets, sizes);
    }

    private Map<Integer, List<TopicPartition>> byLeader(Collection<TopicImage> topics) {
        ClusterImage cluster = node.image().get().cluster();
        Map<Integer, List<TopicPartition>> byLeader = new HashMap<>();
        int left = MOST_PARTITIONS;
        for (TopicImage topic : topics) {
            for (var partition : topic.partitions().entrySet()) {
                int leader = Leaders.serving(cluster, partition.getValue());
                if (leader >= 0 && left-- > 0) {
                    byLeader.computeIfAbsent(leader, _ -> new ArrayList<>())
                            .add(new TopicPartition(topic.name(), partition.getKey()));
                }
            }
        }
        return byLeader;
    }

    private Map<TopicPartition, Offsets> offsets(Map<Integer, List<TopicPartition>> byLeader) {
        Map<TopicPartition, Offsets> offsets = new HashMap<>();
        List<TopicPartition> elsewhere = new ArrayList<>();
        byLeader.forEach((leader, partitions) -> {
            if (leader == node.config().nodeId()) {
                forEachHere(
                        partitions,
                        (name, replica) -> offsets.put(name, range(replica.logStartOffset(), replica.highWatermark())));
            } else {
                elsewhere.addAll(partitions);
            }
        });
        Map<TopicPartition, Long> starts = leaders.starts(elsewhere);
        leaders.ends(starts.keySet())
                .forEach((name, end) -> offsets.put(name, range(starts.getOrDefault(name, end), end)));
        return offsets;
    }

    private static Offsets range(long start, long end) {
        return new Offsets(start, Math.max(start, end));
    }

    private void forEachHere(List<TopicPartition> partitions, BiConsumer<TopicPartition, Partition> action) {
        NodeView.Broker broker = node.broker();
        for (TopicPartition name : partitions) {
            if (broker != null && broker.partitions().get(name) instanceof HostedPartition.Online(Partition replica)) {
                action.accept(name, replica);
            }
        }
    }

    private CompletableFuture<List<DescribeLogDirsResult>> logDirs(int leader, List<TopicPartition> partitions) {
        Map<String, List<Integer>> byTopic = partitions.stream()
                .collect(Collectors.groupingBy(
                        TopicPartition::topic, Collectors.mapping(TopicPartition::partition, Collectors.toList())));
        var request = new DescribeLogDirsRequestData()
                .setTopics(byTopic.entrySet().stream()
                        .map(topic -> new DescribableLogDirTopic()
                                .setTopic(topic.getKey())
                                .setPartitions(topic.getValue()))
                        .toList());
        return calls.entries(
                leader,
                LOG_DIRS_VERSION,
                request,
                it -> it.as(DescribeLogDirsResponseData.class).results());
    }
}
