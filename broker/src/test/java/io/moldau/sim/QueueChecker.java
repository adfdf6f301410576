package io.moldau.sim;

import io.moldau.broker.share.QueueFigures;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.sim.QueueHistory.Cause;
import io.moldau.sim.QueueHistory.Position;
import io.moldau.wire.record.DecompressionLimits;
import io.moldau.wire.record.Header;
import io.moldau.wire.record.Record;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordBatches;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// In [WorkQueues] nothing comes early, expired, filtered or out of its key's order, and each record ends in exactly
/// one way, with a dead letter if the group asks for one. The [ShareChecker] demands that nothing comes after its
/// acceptance.
final class QueueChecker {

    private enum End {
        ACCEPTED,
        DEAD,
        EXPIRED,
        DELETED
    }

    private record Letter(TopicPartition from, int offset, Cause cause, int deliveries, long copy) {}

    private static final long NO_COPY = -1;

    private final SimulatedCluster cluster;
    private final long seed;
    private final BrokerClocks clocks;
    private final Map<TopicPartition, QueueHistory> partitions = new HashMap<>();
    private final Map<Position, Letter> writtenLetters = new HashMap<>();

    private int committedLetters;

    QueueChecker(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.seed = cluster.seed();
        this.clocks = new BrokerClocks(cluster);
    }

    BrokerClocks clocks() {
        return clocks;
    }

    private QueueHistory of(TopicIdPartition id) {
        return partitions.computeIfAbsent(
                id.topicPartition(),
                _ -> new QueueHistory(id, cluster.checks().commits().history(id)));
    }

    /// Takes over the original's records and dead letters up to the cut. The [ShareChecker] adds the acknowledgements.
    void inherit(QueueChecker original, RestoredCut cut) {
        clocks.inherit(original.clocks);
        cut.starts().forEach((id, start) -> {
            if (!Checks.isInternal(id)) {
                of(id).inherit(original.of(id), start);
            }
        });
        cut.ends().forEach((id, end) -> {
            if (!id.topic().equals(WorkQueues.LETTERS)) {
                return;
            }
            committedLetters = end;
            History letters = original.cluster.checks().commits().history(id);
            // A stale partition lacks letters that the group's state counts on.
            int counted = cut.isStale(WorkQueues.LETTERS) ? letters.size() : end;
            for (int offset = 0; offset < counted; offset++) {
                Letter letter = Objects.requireNonNull(
                        original.writtenLetters.get(new Position(offset, letters.epoch(offset))));
                // The partitions of a cut end at slightly different times.
                if (letter.offset() < cut.end(letter.from())) {
                    Objects.requireNonNull(partitions.get(letter.from())).addLetter(letter.offset(), letter.cause());
                }
            }
        });
    }

    // ---- logs

    /// A replica has these batches.
    void written(TopicIdPartition id, ByteBuffer batches) {
        if (Checks.isInternal(id)) {
            return;
        }
        for (RecordBatch batch : RecordBatches.toList(batches)) {
            for (Record record : batch.records(DecompressionLimits.DEFAULT)) {
                var position = new Position((int) record.offset(), batch.partitionLeaderEpoch());
                if (id.topic().equals(WorkQueues.LETTERS)) {
                    writtenLetters.put(position, letter(record));
                } else {
                    of(id).written(position, record.timestamp());
                }
            }
        }
    }

    private static Letter letter(Record record) {
        ByteBuffer value = record.value();
        String message = header(record, "message");
        return new Letter(
                new TopicPartition(header(record, "topic"), Integer.parseInt(header(record, "partition"))),
                Integer.parseInt(header(record, "offset")),
                switch (message) {
                    case "Offset rejected by client." -> Cause.REJECTED;
                    case "Offset delivery count exceeded the threshold." -> Cause.EXHAUSTED;
                    case "Offset expired." -> Cause.EXPIRED;
                    default -> throw new AssertionError("a dead letter says " + message);
                },
                Integer.parseInt(header(record, "delivery.count")),
                value == null ? NO_COPY : Payload.read(value).packed());
    }

    private static String header(Record record, String name) {
        Header header = record.headers().stream()
                .filter(it -> it.key().equals("__dlq.errors." + name))
                .findFirst()
                .orElseThrow();
        return StandardCharsets.UTF_8
                .decode(Objects.requireNonNull(header.value()).duplicate())
                .toString();
    }

    /// The broker may have committed more of the partition.
    void look(SimulatedNode.Broker broker, TopicIdPartition id) {
        if (id.topic().equals(WorkQueues.LETTERS)) {
            History history = cluster.checks().commits().history(id);
            for (; committedLetters < history.size(); committedLetters++) {
                committed(Objects.requireNonNull(
                        writtenLetters.get(new Position(committedLetters, history.epoch(committedLetters)))));
            }
        } else if (!Checks.isInternal(id)) {
            of(id).look(clocks.nowMs());
            if (!of(id).isHeld) {
                of(id).heldFrom =
                        Math.max(of(id).heldFrom, cluster.checks().deletions().highestStart(id));
                of(id).compactedBelow = of(id).size();
            }
        }
    }

    private void committed(Letter letter) {
        QueueHistory records = Objects.requireNonNull(partitions.get(letter.from()));
        int offset = letter.offset();
        long content = records.content(offset);
        int sequence = WorkQueues.sequence(content);
        boolean hasReason = switch (letter.cause()) {
            case REJECTED -> records.rejected.get(offset);
            case EXHAUSTED -> letter.deliveries() == WorkQueues.DELIVERY_LIMIT;
            case EXPIRED ->
                WorkQueues.writesExpired(seed)
                        && WorkQueues.expires(sequence)
                        && records.timestampMs(offset) + WorkQueues.expiryMs(seed, sequence)
                                <= clocks.latestUntil(clocks.nowMs());
        };
        if (!hasReason || content < 0 || WorkQueues.isFiltered(seed, sequence)) {
            cluster.fail("there is no reason for " + letter, null);
        } else if (letter.copy() != NO_COPY && letter.copy() != content) {
            cluster.fail(letter + " has a copy of another record", null);
        }
        cluster.log().note(null, "dead letter " + letter.cause(), letter.from(), offset);
        records.addLetter(offset, letter.cause());
    }

    // ---- members

    /// Whether members always release the record.
    boolean isPoisoned(TopicIdPartition id, int offset) {
        return WorkQueues.isPoisoned(WorkQueues.sequence(of(id).content(offset)));
    }

    void settled(TopicIdPartition id, BitSet offsets, BitSet rejected) {
        offsets.stream().forEach(offset -> (rejected.get(offset) ? of(id).rejected : of(id).accepted).set(offset));
    }

    void confirmed(TopicIdPartition id, BitSet offsets, BitSet rejected) {
        QueueHistory records = of(id);
        // In a restored cluster, this shows that the cut has the group's state.
        records.isHeld = true;
        offsets.stream().forEach(offset -> {
            if (records.confirmedAccepted.get(offset) || records.confirmedRejected.get(offset)) {
                cluster.fail("the end of " + id.topicPartition() + " at " + offset + " was confirmed twice", null);
            }
            (rejected.get(offset) ? records.confirmedRejected : records.confirmedAccepted).set(offset);
        });
        records.confirmedUpTo(offsets.length() - 1, clocks.nowMs());
    }

    /// A work queue sends only the records that it delivers.
    ///
    /// @param earliestMs of the broker's clock between the request and its response
    void responded(TopicIdPartition id, ByteBuffer batches, long earliestMs, long latestMs) {
        of(id).isHeld = true;
        for (RecordBatch batch : RecordBatches.toList(batches)) {
            for (Record record : batch.records(DecompressionLimits.DEFAULT)) {
                String fault = fault(of(id), (int) record.offset(), earliestMs, latestMs);
                if (fault != null) {
                    cluster.fail(id.topicPartition() + " at " + record.offset() + " was delivered " + fault, null);
                }
            }
        }
    }

    private @Nullable String fault(QueueHistory records, int offset, long earliestMs, long latestMs) {
        int sequence = WorkQueues.sequence(records.content(offset));
        if (WorkQueues.isFiltered(seed, sequence)) {
            return "against the filter";
        }
        if (WorkQueues.expires(sequence)
                && records.timestampMs(offset) + WorkQueues.expiryMs(seed, sequence) < earliestMs) {
            return "after its expiry";
        }
        if (WorkQueues.isDelayed(seed, sequence)) {
            cluster.log().note(null, "delayed record delivered", "");
            if (dueMs(records, offset) > latestMs) {
                return "early";
            }
        }
        for (int other = 0; sequence >= 0 && WorkQueues.isOrdered(seed) && other < records.size(); other++) {
            if (WorkQueues.haveOneKey(sequence, WorkQueues.sequence(records.content(other)))
                    && other != offset
                    && !mayHaveEnded(records, other)
                    && goesFirst(records, other, offset)) {
                return "before " + other + ", which has its key: " + describe(records, offset) + " passed "
                        + describe(records, other);
            }
        }
        return null;
    }

    private boolean isDelayed(QueueHistory records, int offset) {
        return WorkQueues.isDelayed(seed, WorkQueues.sequence(records.content(offset)));
    }

    private static long dueMs(QueueHistory records, int offset) {
        return records.timestampMs(offset) + WorkQueues.delayMs(WorkQueues.sequence(records.content(offset)));
    }

    private String describe(QueueHistory records, int offset) {
        return "one written at " + (records.timestampMs(offset) - Machine.WALL_ORIGIN_MS) + " ms, committed at "
                + (records.committedMs(offset) - Machine.WALL_ORIGIN_MS)
                + (isDelayed(records, offset)
                        ? " and due at " + (dueMs(records, offset) - Machine.WALL_ORIGIN_MS)
                        : "");
    }

    /// Whether the first of two records with one key has its turn before the second, by the clock of any leader.
    private boolean goesFirst(QueueHistory records, int first, int second) {
        if (!isDelayed(records, first)) {
            return first < second;
        }
        long dueMs = dueMs(records, first);
        if (!isDelayed(records, second)) {
            return first < second
                    && dueMs
                            <= Math.min(records.timestampMs(second), clocks.earliestSince(records.committedMs(second)));
        }
        if (first < second) {
            return dueMs <= dueMs(records, second);
        }
        // To be in the log is not enough: a leader releases due records while it is still reading a backlog.
        long readMs = records.readMs(first);
        return dueMs < dueMs(records, second) && readMs >= 0 && clocks.latestUntil(readMs) < dueMs(records, second);
    }

    private boolean mayHaveEnded(QueueHistory records, int offset) {
        return WorkQueues.isFiltered(seed, WorkQueues.sequence(records.content(offset)))
                || !possibleEnds(records, offset).isEmpty();
    }

    // ---- the end

    /// What the acknowledgements and letters so far allow. A letter is written before the record's state, so it does
    /// not rule out another end.
    private Set<End> possibleEnds(QueueHistory records, int offset) {
        List<Cause> letters = records.letters(offset);
        Set<End> ends = EnumSet.noneOf(End.class);
        if (records.accepted.get(offset)) {
            ends.add(End.ACCEPTED);
        }
        if (letters.contains(Cause.REJECTED) || letters.contains(Cause.EXHAUSTED)) {
            ends.add(End.DEAD);
        }
        if (letters.contains(Cause.EXPIRED)
                || (!WorkQueues.writesExpired(seed)
                        && WorkQueues.expires(WorkQueues.sequence(records.content(offset))))) {
            ends.add(End.EXPIRED);
        }
        if (records.confirmedAccepted.get(offset)) {
            ends.retainAll(Set.of(End.ACCEPTED));
        } else if (records.confirmedRejected.get(offset)) {
            ends.retainAll(letters.contains(Cause.REJECTED) ? Set.of(End.DEAD) : Set.of());
        }
        if (offset < Math.max(records.heldFrom, cluster.checks().deletions().requested(records.id()))
                || (offset < records.compactedBelow && cluster.checks().tables().isRemovable(records.id(), offset))) {
            // Its dead letter may have been written before the deletion, and its state not.
            ends.add(End.DELETED);
        }
        return ends;
    }

    private @Nullable QueueFigures figures(TopicIdPartition id) {
        PartitionRegistration partition =
                cluster.checks().metadata().image().topics().partition(id.topicPartition());
        SimulatedNode.Process process = partition == null || !partition.hasLeader()
                ? null
                : cluster.node(partition.leader()).process();
        SimulatedNode.Broker leader = process == null ? null : process.broker();
        return leader == null
                ? null
                : leader.view().shareSessions().partitions().queueFigures(Integer.MAX_VALUE).stream()
                        .filter(it -> it.partition().equals(id.topicPartition()))
                        .findFirst()
                        .orElse(null);
    }

    /// What the partition's leader has still to do or has done wrong, null if nothing.
    @Nullable
    String complaint(TopicIdPartition id) {
        QueueFigures figures = figures(id);
        if (figures == null
                || !figures.complete()
                || figures.ready() + figures.delayed() + figures.inFlight() + figures.retrying() + figures.blocked()
                        > 0) {
            return "the work queue on " + id.topicPartition() + " is not empty: " + figures;
        }
        QueueHistory records = of(id);
        var recordsByEnds = new HashMap<Set<End>, Long>();
        for (int offset = 0; offset < records.size(); offset++) {
            long content = records.content(offset);
            // Markers have a negative content.
            if (content < 0 || WorkQueues.isFiltered(seed, WorkQueues.sequence(content))) {
                continue;
            }
            String what = id.topicPartition() + " at " + offset;
            List<Cause> letters = records.letters(offset);
            Set<End> ends = possibleEnds(records, offset);
            if (ends.isEmpty()) {
                return what + " has ended without an acceptance or its dead letter; it has " + letters;
            }
            if (keepsLeaders() && letters.size() + (records.confirmedAccepted.get(offset) ? 1 : 0) > 1) {
                return what + " has ended twice without any fault; it has the dead letters " + letters;
            }
            recordsByEnds.merge(ends, 1L, Long::sum);
        }
        if (cluster.restore() instanceof Restore restore
                && restore.cut().stale().contains(id.topicPartition())) {
            // The counts include records that the cut lacks.
            return null;
        }
        return isCounted(recordsByEnds, Set.of(End.DEAD), figures.dead())
                        && isCounted(recordsByEnds, Set.of(End.EXPIRED), figures.expired())
                        && isCounted(recordsByEnds, Set.of(End.DEAD, End.EXPIRED), figures.dead() + figures.expired())
                ? null
                : figures + " does not count each record once; their possible ends are " + recordsByEnds;
    }

    /// A leader that is replaced between a dead letter and the write of its state leaves that letter to be sent again.
    private boolean keepsLeaders() {
        return cluster.scenario().level() == 0
                && cluster.restore() == null
                && !Rebalancing.isIn(seed)
                && !Undeletes.isIn(seed)
                && !LostQuorum.isIn(seed);
    }

    /// Whether the count has all records that must have had one of these ends, and none that cannot.
    private static boolean isCounted(Map<Set<End>, Long> recordsByEnds, Set<End> counted, long count) {
        long least = 0;
        long most = 0;
        for (var entry : recordsByEnds.entrySet()) {
            least += counted.containsAll(entry.getKey()) ? entry.getValue() : 0;
            most += entry.getKey().stream().anyMatch(counted::contains) ? entry.getValue() : 0;
        }
        return count >= least && count <= most;
    }
}
