package io.moldau.broker.component.load;

import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.PartitionRegistry;
import io.moldau.common.Uuid;
import io.moldau.log.LogView;
import io.moldau.metadata.balance.LoadReports;
import io.moldau.metadata.balance.PartitionKey;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicsImage;
import io.moldau.metadata.message.LoadReportRequest;
import io.moldau.metadata.message.TopicLoad;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.MetadataRecords;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Measures the size and write rate of this broker's replicas. One thread at a time.
final class ReplicaLoads {

    private final PartitionRegistry partitions;
    private final long intervalNanos;
    private Map<PartitionKey, WriteRate> rates = Map.of();
    private boolean written;

    private @Nullable AtRest atRest;
    private long repeatedNanos;
    private boolean repeated;

    /// A report without any write rate, which holds as long as the logs and the topics stay as they are.
    private record AtRest(TopicsImage topics, List<LogView> logs, List<TopicLoad> replicas, List<TopicLoad> copies) {}

    private record Load(PartitionKey key, long bytes, long bytesPerSecond) {}

    ReplicaLoads(PartitionRegistry partitions, long intervalNanos) {
        this.partitions = partitions;
        this.intervalNanos = intervalNanos;
    }

    @SuppressWarnings("ReferenceEquality") // An image shares its topics with the last one unless they have changed.
    void addTo(LoadReportRequest.Builder report, MetadataImage image, long nowNanos) {
        List<Partition> online = partitions.onlinePartitions();
        var logs = new ArrayList<LogView>(online.size());
        for (Partition partition : online) {
            logs.add(partition.log().view());
        }
        AtRest last = atRest;
        if (last != null && last.topics() == image.topics() && last.logs().equals(logs)) {
            repeated = true;
            repeatedNanos = nowNanos;
            report.addAllTopics(last.replicas()).addAllCopies(last.copies());
            return;
        }
        if (repeated) {
            repeated = false;
            rates.replaceAll((_, rate) -> rate.idleUntil(repeatedNanos, intervalNanos));
        }
        boolean writing = measure(report, online, logs, image, nowNanos);
        atRest = writing
                ? null
                : new AtRest(
                        image.topics(), logs, List.copyOf(report.getTopicsList()), List.copyOf(report.getCopiesList()));
    }

    /// @return whether any replica has a write rate
    private boolean measure(
            LoadReportRequest.Builder report,
            List<Partition> online,
            List<LogView> logs,
            MetadataImage image,
            long nowNanos) {
        boolean writing = false;
        var next = new HashMap<PartitionKey, WriteRate>();
        var replicas = new ArrayList<Load>();
        var copies = new ArrayList<Load>();
        int localId = partitions.localId();
        for (int i = 0; i < online.size(); i++) {
            Partition partition = online.get(i);
            LogView log = logs.get(i);
            var key = new PartitionKey(
                    partition.topicId(), partition.topicPartition().partition());
            PartitionRegistration registration = log.sizeInBytes() == 0 ? null : key.in(image);
            if (registration == null) {
                continue;
            }
            long rate = 0;
            // A replica that catches up writes faster than its clients do.
            if (registration.isr().contains(localId)) {
                WriteRate last = rates.get(key);
                WriteRate now = last == null ? WriteRate.first(log, nowNanos) : last.next(log, nowNanos, intervalNanos);
                written |= last == null || last.endOffset() != now.endOffset();
                next.put(key, now);
                rate = now.bytesPerSecond();
                writing |= rate > 0;
            }
            (registration.addingReplicas().contains(localId) ? copies : replicas)
                    .add(new Load(key, log.sizeInBytes(), rate));
        }
        rates = next;
        report.addAllTopics(byTopic(replicas)).addAllCopies(byTopic(copies));
        return writing;
    }

    /// Whether a log has grown since the last call.
    boolean takeWritten() {
        boolean result = written;
        written = false;
        return result;
    }

    /// Of too many replicas, the smallest and quietest are left out.
    private static List<TopicLoad> byTopic(List<Load> loads) {
        if (loads.size() > LoadReports.MAX_REPLICAS) {
            loads.sort(Comparator.comparingLong(load -> -(load.bytes() + 3600 * load.bytesPerSecond())));
        }
        var topics = new LinkedHashMap<Uuid, TopicLoad.Builder>();
        for (Load load : loads.subList(0, Math.min(loads.size(), LoadReports.MAX_REPLICAS))) {
            topics.computeIfAbsent(
                            load.key().topicId(), id -> TopicLoad.newBuilder().setTopicId(MetadataRecords.id(id)))
                    .addPartitions(load.key().partition())
                    .addBytes(load.bytes())
                    .addBytesPerSecond(load.bytesPerSecond());
        }
        return topics.values().stream().map(TopicLoad.Builder::build).toList();
    }
}
