package io.moldau.broker.component.maintenance;

import io.moldau.broker.peer.PartitionClient.ListedOffset;
import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import io.moldau.log.PartitionLog;
import io.moldau.log.clean.ExpiryGate;
import io.moldau.log.dir.LogDirs;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// How far all replicas of this broker's logs have compacted, which limits what the cleaner drops ([ExpiryGate]).
///
/// A point that all replicas have reached stays valid within a leader epoch: no replica has the deleted values below
/// it,
/// so a new or repaired replica cannot get them. Nothing is stored, as an unknown point only keeps tombstones longer.
/// Thread-safe.
final class CompactionPoints {

    /// Requests a broker's compaction points. The future never fails.
    @FunctionalInterface
    interface Brokers {
        CompletableFuture<Map<TopicPartition, ListedOffset>> compactedUpTo(
                int broker, Map<TopicPartition, Integer> leaderEpochs);
    }

    private record Point(int leaderEpoch, long offset) {}

    /// @param own where the log's last compaction had ended before the requests were sent
    private record Query(PartitionLog log, PartitionRegistration partition, long own) {}

    private final int localId;
    private final LogDirs logs;
    private final Supplier<MetadataImage> image;
    private final Brokers brokers;
    private final Map<PartitionLog, Point> points = new ConcurrentHashMap<>();

    /// Guarded by this.
    private CompletableFuture<?> round = CompletableFuture.completedFuture(null);

    CompactionPoints(int localId, LogDirs logs, Supplier<MetadataImage> image, Brokers brokers) {
        this.localId = localId;
        this.logs = logs;
        this.image = image;
        this.brokers = brokers;
    }

    /// -1 if unknown.
    long ofOtherReplicas(PartitionLog log) {
        PartitionRegistration partition = registration(log);
        if (partition == null) {
            return -1;
        }
        return partition.replicas().equals(List.of(localId)) ? ExpiryGate.NO_OTHER_REPLICA : known(log, partition);
    }

    private long known(PartitionLog log, PartitionRegistration partition) {
        Point point = points.get(log);
        return point != null && point.leaderEpoch() == partition.leaderEpoch() ? point.offset() : -1;
    }

    private @Nullable PartitionRegistration registration(PartitionLog log) {
        TopicImage topic = image.get().topics().topic(log.topicId());
        return topic == null ? null : topic.partition(log.topicPartition().partition());
    }

    /// Sends one request to each broker that may be behind, unless the previous ones are pending. Does not wait.
    synchronized void refresh() {
        if (!round.isDone()) {
            return;
        }
        points.keySet().removeIf(log -> logs.get(log.topicPartition()) != log);
        List<Query> queries = queries();
        Map<Integer, Map<TopicPartition, Integer>> requests = new TreeMap<>();
        for (Query query : queries) {
            for (int replica : others(query.partition())) {
                requests.computeIfAbsent(replica, _ -> new LinkedHashMap<>())
                        .put(query.log().topicPartition(), query.partition().leaderEpoch());
            }
        }
        Map<Integer, CompletableFuture<Map<TopicPartition, ListedOffset>>> responses = new HashMap<>();
        requests.forEach((broker, epochs) -> responses.put(broker, brokers.compactedUpTo(broker, epochs)));
        round = CompletableFuture.allOf(responses.values().toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> queries.forEach(query -> update(query, responses)));
    }

    private List<Query> queries() {
        var queries = new ArrayList<Query>();
        for (PartitionLog log : logs.logs()) {
            PartitionRegistration partition = log.config().compact() ? registration(log) : null;
            // A replica outside the ISR may have compacted records that it has yet to truncate.
            if (partition != null
                    && partition.replicas().size() > 1
                    && partition.isr().containsAll(partition.replicas())) {
                long own = log.cleanedUpTo();
                if (own > known(log, partition)) {
                    queries.add(new Query(log, partition, own));
                }
            }
        }
        return queries;
    }

    private List<Integer> others(PartitionRegistration partition) {
        return partition.replicas().stream().filter(id -> id != localId).toList();
    }

    private void update(Query query, Map<Integer, CompletableFuture<Map<TopicPartition, ListedOffset>>> responses) {
        long lowest = query.own();
        for (int replica : others(query.partition())) {
            var response = responses.get(replica);
            ListedOffset listed =
                    response == null ? null : response.join().get(query.log().topicPartition());
            if (listed == null || listed.error() != Errors.NONE) {
                return;
            }
            lowest = Math.min(lowest, listed.offset());
        }
        points.put(query.log(), new Point(query.partition().leaderEpoch(), lowest));
    }
}
