package io.moldau.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.AbortedTransaction;
import io.moldau.log.LogFixture;
import io.moldau.log.PartitionLog;
import io.moldau.wire.record.DecompressionLimits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// What was written to a log, and what a `read_committed` consumer must get from it.
final class TransactionModel {

    enum Kind {
        PLAIN,
        TRANSACTIONAL,
        COMMIT,
        ABORT
    }

    /// @param key -1 for a marker
    record Written(long offset, long batchBase, Kind kind, long producerId, int key) {}

    private final TreeMap<Long, Written> written = new TreeMap<>();

    void add(Written record) {
        written.put(record.offset(), record);
    }

    long batchBaseOf(long offset) {
        Written record = written.get(offset);
        return record == null ? offset : record.batchBase();
    }

    void truncateTo(long offset) {
        written.tailMap(offset).clear();
    }

    void compare(PartitionLog log, boolean compacted) {
        var committed = new ArrayList<Written>();
        var open = new HashMap<Long, List<Written>>();
        var aborted = new HashSet<Long>();
        var newestOfKey = new HashMap<Integer, Written>();
        for (Written record : written.values()) {
            newestOfKey.put(record.key(), record);
            switch (record.kind()) {
                case PLAIN -> committed.add(record);
                case TRANSACTIONAL ->
                    open.computeIfAbsent(record.producerId(), _ -> new ArrayList<>())
                            .add(record);
                case COMMIT -> committed.addAll(end(open, record));
                case ABORT -> end(open, record).forEach(it -> aborted.add(it.offset()));
            }
        }
        var timestamps = new TreeMap<Long, Long>();
        Set<Long> delivered = read(log, timestamps);

        assertThat(delivered.stream().filter(aborted::contains))
                .as("aborted, but delivered")
                .isEmpty();
        assertThat(committed.stream()
                        .filter(it -> it.offset() >= log.logStartOffset() && !delivered.contains(it.offset()))
                        .filter(it -> !compacted
                                || timestamps.containsKey(it.offset())
                                || it.equals(newestOfKey.get(it.key()))))
                .as("committed, but not delivered")
                .isEmpty();
        long firstUnstable = log.view().firstUnstableOffset();
        assertThat(open.values().stream()
                        .flatMap(List::stream)
                        .filter(it -> timestamps.containsKey(it.offset()) && it.offset() < firstUnstable))
                .as("open, but stable")
                .isEmpty();
        assertThat(log.openTransactions()).isLessThanOrEqualTo(open.size());
        findsTheGreatestTimestamp(log, timestamps);
    }

    private static List<Written> end(Map<Long, List<Written>> open, Written marker) {
        List<Written> records = open.remove(marker.producerId());
        return records == null ? List.of() : records;
    }

    /// Filters as a consumer does, but also returns the records of open transactions.
    ///
    /// @param timestamps gets those of all records and markers
    private Set<Long> read(PartitionLog log, Map<Long, Long> timestamps) {
        long start = log.logStartOffset();
        var aborts = new ArrayDeque<>(log.abortedTransactions(start, log.logEndOffset()).stream()
                .sorted(Comparator.comparingLong(AbortedTransaction::firstOffset))
                .toList());
        var aborting = new HashSet<Long>();
        var delivered = new HashSet<Long>();
        for (var batch : LogFixture.batches(log)) {
            while (!aborts.isEmpty() && aborts.getFirst().firstOffset() <= batch.lastOffset()) {
                aborting.add(aborts.removeFirst().producerId());
            }
            for (var record : batch.records(DecompressionLimits.DEFAULT)) {
                Written expected = written.get(record.offset());
                if (expected == null) {
                    throw new AssertionError("Offset " + record.offset() + " was truncated or never written");
                }
                if (record.offset() < start) {
                    continue;
                }
                timestamps.put(record.offset(), record.timestamp());
                if (expected.kind() == Kind.ABORT) {
                    aborting.remove(batch.producerId());
                } else if (!batch.isControl() && !(batch.isTransactional() && aborting.contains(batch.producerId()))) {
                    delivered.add(record.offset());
                }
            }
        }
        return delivered;
    }

    private static void findsTheGreatestTimestamp(PartitionLog log, TreeMap<Long, Long> timestamps) {
        timestamps.entrySet().stream().max(Map.Entry.comparingByValue()).ifPresent(greatest -> {
            var found = log.offsetForTimestamp(greatest.getValue(), log.logEndOffset());
            assertThat(found == null ? -1 : found.offset()).as("search by time").isEqualTo(greatest.getKey());
        });
    }
}
