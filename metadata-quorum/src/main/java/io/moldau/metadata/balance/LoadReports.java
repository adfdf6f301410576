package io.moldau.metadata.balance;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.ClusterImage;
import io.moldau.metadata.message.LoadReportRequest;
import io.moldau.metadata.message.TopicLoad;
import io.moldau.metadata.record.MetadataRecords;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The latest load report of each broker. Owned by the controller's thread. Times are monotonic.
public final class LoadReports {

    /// A report has at most so many replicas in each of its two lists.
    public static final int MAX_REPLICAS = 20_000;

    private final Map<Integer, Received> byBroker = new TreeMap<>();

    private record Received(LoadReportRequest report, long atMs, Map<PartitionKey, Long> copies) {}

    /// @throws ApiException INVALID_REQUEST if the report is too large or malformed
    public static void check(LoadReportRequest report) {
        for (List<TopicLoad> topics : List.of(report.getTopicsList(), report.getCopiesList())) {
            long replicas = 0;
            for (TopicLoad topic : topics) {
                int count = topic.getPartitionsCount();
                replicas += count;
                if (count == 0 || topic.getBytesCount() != count || topic.getBytesPerSecondCount() != count) {
                    throw new ApiException(Errors.INVALID_REQUEST, "The lists of a load report differ in length.");
                }
            }
            if (replicas > MAX_REPLICAS) {
                throw new ApiException(
                        Errors.INVALID_REQUEST, "A load report has more than " + MAX_REPLICAS + " replicas.");
            }
        }
    }

    /// A report without a new disk latency keeps the last one.
    public void put(LoadReportRequest report, long nowMs) {
        Received last = byBroker.get(report.getBrokerId());
        LoadReportRequest kept = report.getDiskLatencyMicros() == 0 && last != null
                ? report.toBuilder()
                        .setDiskLatencyMicros(last.report().getDiskLatencyMicros())
                        .build()
                : report;
        byBroker.put(report.getBrokerId(), new Received(kept, nowMs, copies(report)));
    }

    static Map<PartitionKey, Long> copies(LoadReportRequest report) {
        var copies = new HashMap<PartitionKey, Long>();
        for (TopicLoad topic : report.getCopiesList()) {
            Uuid id = MetadataRecords.uuid(topic.getTopicId());
            for (int i = 0; i < topic.getPartitionsCount(); i++) {
                copies.put(new PartitionKey(id, topic.getPartitions(i)), topic.getBytes(i));
            }
        }
        return copies;
    }

    /// Drops the reports that are too old, or from a process that is no longer registered.
    public void expire(ClusterImage cluster, BalanceSettings settings, long nowMs) {
        byBroker.values().removeIf(received -> {
            BrokerRegistration broker = cluster.broker(received.report().getBrokerId());
            return broker == null
                    || broker.epoch() != received.report().getBrokerEpoch()
                    || nowMs - received.atMs() > settings.reportLifeMs();
        });
    }

    public boolean has(int brokerId) {
        return byBroker.containsKey(brokerId);
    }

    /// An immutable copy, by broker.
    public Map<Integer, LoadReportRequest> all() {
        var all = new TreeMap<Integer, LoadReportRequest>();
        byBroker.forEach((id, received) -> all.put(id, received.report()));
        return Collections.unmodifiableMap(all);
    }

    /// The size of a replica that is being added to the broker; 0 if unknown.
    long copiedBytes(int brokerId, PartitionKey partition) {
        Received received = byBroker.get(brokerId);
        return received == null ? 0 : received.copies().getOrDefault(partition, 0L);
    }
}
