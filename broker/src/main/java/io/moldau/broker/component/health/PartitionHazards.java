package io.moldau.broker.component.health;

import io.moldau.common.TopicPartition;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.log.scrub.Damage;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Decides when consumers have waited at an offset for longer than the cluster needs to resolve the cause. Owned by
/// the maintenance thread.
final class PartitionHazards {

    /// For the repair of a segment, or for a coordinator's failover and its abort of a transaction.
    static final long GRACE_MS = 60_000;

    private static final int MAX_NAMED = 5;

    /// Corrupt records, or a corrupt transaction index, of a replica on this broker.
    record CorruptRange(TopicPartition partition, Damage damage) {}

    /// The earliest open transaction of a partition that this broker leads.
    record OpenTransaction(TopicPartition partition, long lastStableOffset) {}

    private final Hazards hazards;
    private final LastingConditions<CorruptRange> unrepaired;
    private final LastingConditions<OpenTransaction> hanging;

    /// @param maxTransactionMs `transaction.max.timeout.ms`
    PartitionHazards(Hazards hazards, long maxTransactionMs) {
        this.hazards = hazards;
        this.unrepaired = new LastingConditions<>(TimeUnit.MILLISECONDS.toNanos(GRACE_MS));
        this.hanging = new LastingConditions<>(TimeUnit.MILLISECONDS.toNanos(maxTransactionMs + GRACE_MS));
    }

    void checkCorruption(List<CorruptRange> ranges, long nowNanos) {
        Set<CorruptRange> reported = new LinkedHashSet<>(
                unrepaired.check(ranges.stream().map(PartitionHazards::identity).toList(), nowNanos));
        ranges.stream().filter(range -> range.damage().hopeless()).forEach(range -> reported.add(identity(range)));
        if (reported.isEmpty()) {
            hazards.clear(Hazard.CORRUPT_RECORDS, "");
            return;
        }
        List<String> records = reported.stream()
                .filter(range -> range.damage().ofRecords())
                .map(range -> range.partition() + " offsets " + range.damage().fromOffset() + " to "
                        + (range.damage().toOffset() - 1) + " ("
                        + range.damage().what() + ")")
                .toList();
        List<String> indexes = reported.stream()
                .filter(range -> !range.damage().ofRecords())
                .map(range -> range.partition() + " segment " + range.damage().segment())
                .toList();
        var text = new StringJoiner(" ");
        if (!records.isEmpty()) {
            text.add("Corrupt records on this broker are not repaired, and fetches of them fail: "
                    + some(records.stream())
                    + ". Check the disk, and start the partition's other replicas; the repair is retried. If no"
                    + " replica has the records, stop the broker and restore the file, or move consumers past them"
                    + " with 'moldau groups reset-offsets'. Records that are in a tier are an exception:"
                    + " consumers read them from the store, unless tier_stalled names them.");
        }
        if (!indexes.isEmpty()) {
            text.add(
                    "A transaction index on this broker is not repaired, and read_committed fetches that need it fail: "
                            + some(indexes.stream())
                            + ". Check the disk, and restart the broker to rebuild the index.");
        }
        hazards.raise(Hazard.CORRUPT_RECORDS, "", text.toString());
    }

    /// Each attempt to repair a range can change whether it counts as lost.
    private static CorruptRange identity(CorruptRange range) {
        return new CorruptRange(range.partition(), range.damage().withHopeless(false));
    }

    /// Goes by this node's clock, since a transaction's timestamps are the client's.
    void checkTransactions(List<OpenTransaction> open, long nowNanos) {
        List<OpenTransaction> reported = hanging.check(open, nowNanos);
        if (reported.isEmpty()) {
            hazards.clear(Hazard.HANGING_TRANSACTION, "");
            return;
        }
        hazards.raise(
                Hazard.HANGING_TRANSACTION,
                "",
                "A transaction has been open for longer than transaction.max.timeout.ms, and read_committed consumers"
                        + " wait at it: "
                        + some(reported.stream().map(it -> it.partition() + " offset " + it.lastStableOffset()))
                        + ". First fix what else is reported for these partitions or for __transaction_state. If it"
                        + " then stays open, no coordinator knows it: end it with Apache Kafka's"
                        + " 'kafka-transactions.sh find-hanging' and 'abort'.");
    }

    /// Sorted, so that an unchanged condition keeps its text and is logged once.
    private static String some(Stream<String> places) {
        List<String> all = places.sorted().toList();
        return all.stream().limit(MAX_NAMED).collect(Collectors.joining(", "))
                + (all.size() > MAX_NAMED ? " and " + (all.size() - MAX_NAMED) + " more" : "");
    }
}
