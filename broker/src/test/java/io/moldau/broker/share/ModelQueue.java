package io.moldau.broker.share;

import io.moldau.broker.replica.HeapMemory;
import io.moldau.broker.share.InFlightRecords.AcknowledgeTerms;
import io.moldau.broker.share.InFlightRecords.DeliveryTerms;
import io.moldau.broker.share.InFlightRecords.Snapshot;
import io.moldau.broker.share.InFlightRecords.Span;
import io.moldau.broker.share.InFlightRecords.UnlockTerms;
import io.moldau.broker.share.InFlightRecords.Verdict;
import io.moldau.common.TopicPartition;
import io.moldau.common.memory.MemoryShare;
import io.moldau.common.memory.MemoryUse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;

/// [QueueRecords] on a log of facts, with the reads of a [QueuePartition] and the merging of a coordinator.
final class ModelQueue {
    private static final int DELIVERY_LIMIT = 5_000;
    private static final long LOCK_NANOS = 1L << 50;

    final List<RecordFacts> log = new ArrayList<>();
    final ShareCounters counters = new ShareCounters();
    final MemoryShare windows;
    final MemoryShare dueTimes;
    QueueSettings settings;
    long nowMs;

    /// The most records of one read.
    int readLength = 2_048;

    QueueRecords records;
    Snapshot stored = new Snapshot(0, 0, List.of());
    private final TreeMap<Long, RecordRun> storedRuns = new TreeMap<>();

    ModelQueue(QueueSettings settings, long windowRecords, long dueTimeBytes) {
        this.settings = settings;
        this.windows = new MemoryShare(MemoryUse.QUEUE_WINDOWS, windowRecords * WindowMemory.RECORD_BYTES);
        this.dueTimes = new MemoryShare(MemoryUse.DELAYED_RECORDS, dueTimeBytes);
        this.records = load();
    }

    QueueRecords.Now now() {
        return new QueueRecords.Now(nowMs, nowMs * 1_000_000);
    }

    void append(int key, long dueMs, long expiresMs) {
        log.add(new RecordFacts(log.size(), 10, key, nowMs, dueMs, expiresMs));
    }

    void append(int key, int count) {
        for (int i = 0; i < count; i++) {
            append(key, -1, RecordFacts.NEVER);
        }
    }

    QueueState state() {
        try {
            return QueueState.decode(stored.queue());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private QueueRecords load() {
        var reserve = new WindowReserve(new MemoryShare(MemoryUse.QUEUE_RESERVE, 0));
        var services =
                new QueuePartition.Services(windows, reserve, dueTimes, new HeapMemory(), new Random(1), counters);
        long start = Math.min(stored.startOffset(), log.size());
        var loaded = new QueueRecords.Loaded(start, List.copyOf(storedRuns.values()), state(), log.size());
        return new QueueRecords("g", settings, services, loaded, null, now().nanos());
    }

    /// Loses what is not stored.
    void reload() {
        records.close();
        records = load();
    }

    /// The start and the ranges of any write count, but only the newest state of the queue.
    void store(Snapshot write) {
        for (RecordRun run : write.runs()) {
            for (long offset = run.first(); offset <= run.last(); offset++) {
                storedRuns.merge(
                        offset,
                        run.between(offset, offset),
                        (old, young) -> old.deliveryCount() > young.deliveryCount() ? old : young);
            }
        }
        stored = new Snapshot(
                Math.max(stored.startOffset(), write.startOffset()),
                write.doneAboveStart(),
                write.runs(),
                QueueTag.isNewer(write.queue(), stored.queue()) ? write.queue() : stored.queue());
    }

    void save() {
        store(records.snapshot(List.of()));
    }

    private void store(Verdict.Accepted change) {
        store(records.snapshot(change.spans()));
        records.complete(change, true, now().nanos());
    }

    private RecordFacts.Scan scan(long from, long end, boolean onlyDelayed) {
        long to = Math.min(Math.min(end, log.size()), from + readLength);
        boolean keys = records.intake().readsKeys();
        return new RecordFacts.Scan(
                from,
                to,
                log.subList((int) from, (int) to).stream()
                        .filter(it -> !onlyDelayed || it.isDelayed())
                        .map(it -> keys ? it : it.withoutKey())
                        .toList());
    }

    /// One background step, with the read of that number from 0 to 3 if it is pending.
    void step(int pass) {
        QueueIntake intake = records.intake();
        Span span = switch (pass) {
            case 0 -> new Span(intake.position(), intake.position() + intake.scanBudget() - 1);
            case 1 -> intake.rescan();
            case 2 -> intake.survey();
            default -> intake.resumption();
        };
        if (span != null) {
            RecordFacts.Scan scan = scan(span.first(), span.last() + 1, pass == 1);
            switch (pass) {
                case 0 -> records.scanned(scan, now());
                case 1 -> records.rescanned(scan);
                case 2 -> records.surveyed(scan);
                default -> records.resumed(scan, now());
            }
        }
        Verdict.Accepted ended = records.tick(new UnlockTerms(DELIVERY_LIMIT, false), now());
        records.reviewParking(log.size(), now());
        if (ended != null) {
            store(ended);
        }
    }

    List<RecordFacts> take() {
        var terms = new DeliveryTerms(500, 500, true, 2_000, DELIVERY_LIMIT, LOCK_NANOS);
        return records.take("m", terms, 1 << 20, now()).records().stream()
                .map(it -> log.get((int) it.offset()))
                .toList();
    }

    /// @param taken in the order of offsets
    void acknowledge(List<RecordFacts> taken, Function<RecordFacts, Byte> type) {
        var all = taken.stream()
                .map(it -> new Acknowledgement(it.offset(), it.offset(), List.of(type.apply(it))))
                .toList();
        if (!all.isEmpty()) {
            var terms = new AcknowledgeTerms(true, DELIVERY_LIMIT, LOCK_NANOS, false);
            store((Verdict.Accepted) records.acknowledge("m", all, terms, now().nanos()));
        }
    }

    QueueFigures figures() {
        return records.figures("g", new TopicPartition("t", 0), log.size(), nowMs);
    }
}
