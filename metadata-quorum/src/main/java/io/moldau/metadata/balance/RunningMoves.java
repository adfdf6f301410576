package io.moldau.metadata.balance;

import io.moldau.metadata.image.ClusterImage;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.PlacedRecord.Cause;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The balancer's reassignments that have not ended: how many more may start, and which have to be cancelled.
/// The metadata has their origin, so a new controller finds them again.
///
/// Owned by the controller's thread. Times are monotonic.
public final class RunningMoves {

    /// A broker takes part in two moves of any size, and in more while they are small together.
    private static final int MOVES_OF_ANY_SIZE = 2;

    private static final int MAX_MOVES = 200;
    private static final long SMALL_BYTES = 256L << 20;

    /// Assumed for a partition whose leader has not reported.
    private static final long UNKNOWN_BYTES = 32L << 20;

    private final Map<PartitionKey, Running> moves = new LinkedHashMap<>();
    private final Map<Integer, Long> avoidedUntilMs = new TreeMap<>();
    private long completed;
    private long completedBytes;
    private long cancelled;

    private static final class Running {
        private final String reason;
        private final List<Integer> target;
        private final long bytes;
        private final int added;
        private long copied;
        private long progressMs;
        private long targetsUpMs;

        /// @param bytes of one replica; -1 if unknown
        Running(String reason, List<Integer> target, long bytes, int added, long nowMs) {
            this.added = added;
            this.reason = reason;
            this.target = target;
            this.bytes = bytes;
            this.progressMs = nowMs;
            this.targetsUpMs = nowMs;
        }
    }

    /// Since this controller became active.
    public record Totals(long completed, long completedBytes, long cancelled) {}

    /// @param completed the moves that have reached their target since the last review
    /// @param cancel those to cancel, with the reason
    public record Review(List<PartitionKey> completed, Map<PartitionKey, String> cancel) {}

    /// Visits every partition.
    public void findIn(MetadataImage image, long nowMs) {
        for (TopicImage topic : image.topics().topics()) {
            topic.partitions().forEach((number, partition) -> {
                if (partition.isBalancing()) {
                    var running =
                            new Running("started by an earlier controller", partition.targetReplicas(), -1, 1, nowMs);
                    moves.putIfAbsent(new PartitionKey(topic.id(), number), running);
                }
            });
        }
    }

    public void started(Move move, LoadReports reports, long nowMs) {
        moves.put(
                move.key(),
                new Running(
                        move.reason(),
                        move.to(),
                        size(move, reports),
                        move.added().size(),
                        nowMs));
    }

    private static long size(Move move, LoadReports reports) {
        return move.partitionBytes() > 0 || move.from().stream().anyMatch(reports::has) ? move.partitionBytes() : -1;
    }

    public void cancelled(PartitionKey partition) {
        cancelled += moves.remove(partition) == null ? 0 : 1;
    }

    public Review review(MetadataImage image, LoadReports reports, BalanceSettings settings, long nowMs) {
        avoidedUntilMs.values().removeIf(untilMs -> untilMs - nowMs < 0);
        var review = new Review(new ArrayList<>(), new LinkedHashMap<>());
        moves.entrySet().removeIf(entry -> {
            PartitionRegistration partition = entry.getKey().in(image);
            Running move = entry.getValue();
            if (partition != null && partition.isBalancing()) {
                noteProgress(entry.getKey(), move, partition, image.cluster(), reports, nowMs);
                String reason = reasonToCancel(move, partition, image.cluster(), settings, nowMs);
                if (reason != null) {
                    review.cancel().put(entry.getKey(), reason);
                }
                return false;
            }
            if (partition != null
                    && partition.placed().byBalancer()
                    && partition.replicas().equals(move.target)) {
                completed++;
                completedBytes += Math.max(move.bytes * move.added, move.copied);
                review.completed().add(entry.getKey());
            }
            return true;
        });
        return review;
    }

    private static void noteProgress(
            PartitionKey key,
            Running move,
            PartitionRegistration partition,
            ClusterImage cluster,
            LoadReports reports,
            long nowMs) {
        long copied = partition.addingReplicas().stream()
                .mapToLong(id -> reports.copiedBytes(id, key))
                .sum();
        if (copied != move.copied && copied > 0) {
            move.copied = copied;
            move.progressMs = nowMs;
        }
        if (partition.addingReplicas().stream().allMatch(cluster::isActive)) {
            move.targetsUpMs = nowMs;
        }
    }

    private @Nullable String reasonToCancel(
            Running move, PartitionRegistration partition, ClusterImage cluster, BalanceSettings settings, long nowMs) {
        if (partition.placed().cause() != Cause.DRAIN) {
            if (settings.mode() != BalanceMode.ON) {
                return "the mode is " + settings.modeOrAdvise().label();
            }
            if (partition.addingReplicas().stream()
                    .anyMatch(id -> cluster.mode(id).hasLostDirectory())) {
                return "its target has lost a log directory";
            }
        } else if (partition.removingReplicas().stream()
                .allMatch(id -> cluster.mode(id).takesReplicas())) {
            return "its broker is no longer draining";
        }
        if (partition.addingReplicas().stream().anyMatch(id -> !cluster.mode(id).takesReplicas())) {
            return "its target is draining";
        }
        if (nowMs - move.targetsUpMs > settings.stuckMs() / 10) {
            return "its target is down";
        }
        // Without a leader the copy may be the most complete replica there is.
        if (nowMs - move.progressMs > settings.stuckMs() && partition.hasLeader()) {
            partition.addingReplicas().stream()
                    .filter(id -> !partition.isr().contains(id))
                    .forEach(id -> avoidedUntilMs.put(id, nowMs + 2 * settings.stuckMs()));
            return "it has made no progress for " + settings.stuckMs() / 1000 + " s";
        }
        return null;
    }

    /// Counts the running moves, and then those that it admits.
    public Predicate<Move> admission(MetadataImage image, LoadReports reports) {
        var slots = new Slots();
        moves.forEach((key, move) -> {
            PartitionRegistration partition = key.in(image);
            if (partition != null) {
                slots.take(participants(partition, partition.addingReplicas()), move.bytes);
            }
        });
        return move -> {
            PartitionRegistration partition = move.key().in(image);
            List<Integer> brokers = partition == null ? List.of() : participants(partition, move.added());
            long bytes = size(move, reports);
            boolean admitted = slots.areFree(brokers, bytes);
            if (admitted) {
                slots.take(brokers, bytes);
            }
            return admitted;
        };
    }

    /// Records are copied from the leader, whichever replica leaves.
    private static List<Integer> participants(PartitionRegistration partition, List<Integer> targets) {
        return Stream.concat(Stream.of(partition.leader()), targets.stream()).toList();
    }

    private static final class Slots {
        private final Map<Integer, Integer> counts = new HashMap<>();
        private final Map<Integer, Long> sizes = new HashMap<>();

        boolean areFree(List<Integer> brokers, long bytes) {
            for (int id : brokers) {
                int count = counts.getOrDefault(id, 0);
                boolean small = count < MAX_MOVES && sizes.getOrDefault(id, 0L) + assumed(bytes) <= SMALL_BYTES;
                if (count >= MOVES_OF_ANY_SIZE && !small) {
                    return false;
                }
            }
            return true;
        }

        void take(List<Integer> brokers, long bytes) {
            for (int id : brokers) {
                counts.merge(id, 1, Integer::sum);
                // Two large moves leave half of the allowance to small ones.
                sizes.merge(id, Math.min(assumed(bytes), SMALL_BYTES / 4), Long::sum);
            }
        }

        private static long assumed(long bytes) {
            return bytes < 0 ? UNKNOWN_BYTES : bytes;
        }
    }

    public boolean isEmpty() {
        return moves.isEmpty();
    }

    public int count() {
        return moves.size();
    }

    /// The partitions that are being moved.
    public Set<PartitionKey> keys() {
        return Collections.unmodifiableSet(moves.keySet());
    }

    /// An immutable copy.
    public Map<PartitionKey, String> reasons() {
        var reasons = new HashMap<PartitionKey, String>();
        moves.forEach((key, move) -> reasons.put(key, move.reason));
        return Collections.unmodifiableMap(reasons);
    }

    public Set<Integer> avoidedBrokers() {
        return Set.copyOf(avoidedUntilMs.keySet());
    }

    public Totals totals() {
        return new Totals(completed, completedBytes, cancelled);
    }
}
