package io.moldau.broker.share;

import io.moldau.broker.share.InFlightRecords.Span;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds the offsets from which failing or slow keys can become [ParkedKeys]. Pure; owned by a [QueueIntake].
///
/// From there on, no record of the key may have been delivered or finished. The window cannot show that: a record can
/// expire while it is blocked, a delayed one can pass earlier ones, and a load forgets the keys of finished records. So
/// the log is read again.
final class ParkingSurvey {

    private static final class Candidate {
        private final int hash;

        /// The key's records from here up to `next` only wait.
        private long from;

        private long next;

        private Candidate(int hash, long from) {
            this.hash = hash;
            this.from = from;
            this.next = from;
        }
    }

    private final QueueWindow window;
    private final ParkedKeys parked;
    private final Map<Integer, Candidate> candidates = new HashMap<>();

    ParkingSurvey(QueueWindow window, ParkedKeys parked) {
        this.window = window;
        this.parked = parked;
    }

    boolean isRunning() {
        return !candidates.isEmpty();
    }

    /// Chooses those of the keys that would free the most places. Too slow for each delivery.
    void begin(Collection<Integer> keys) {
        record Choice(int hash, long from, int places) {}
        var choices = new ArrayList<Choice>();
        for (int hash : keys) {
            List<QueuedRecord> waiting = window.waitingFrom(hash, parked.floor(hash));
            // Keys with a few records must not use up the number that can be parked.
            if ((long) waiting.size() * ParkedKeys.MAX_KEYS >= window.size()) {
                long from =
                        waiting.stream().mapToLong(QueuedRecord::offset).min().orElseThrow();
                choices.add(new Choice(hash, from, waiting.size()));
            }
        }
        choices.sort(Comparator.comparingInt(Choice::places).reversed());
        int free = ParkedKeys.MAX_KEYS - parked.size();
        for (Choice choice : choices) {
            if (parked.contains(choice.hash()) || free-- > 0) {
                candidates.put(choice.hash(), new Candidate(choice.hash(), choice.from()));
            }
        }
    }

    /// @param knownEnd nothing is known of the records from here on
    /// @return null if there is nothing to read
    @Nullable
    Span nextRead(long knownEnd) {
        long first = Long.MAX_VALUE;
        for (Candidate it : candidates.values()) {
            first = it.next < endOf(it, knownEnd) ? Math.min(first, it.next) : first;
        }
        return first == Long.MAX_VALUE ? null : new Span(first, knownEnd - 1);
    }

    private long endOf(Candidate candidate, long knownEnd) {
        return Math.min(knownEnd, parked.from(candidate.hash));
    }

    /// @param onlyWaits whether a record that is not parked is unfinished, and has never been delivered
    void scanned(RecordFacts.Scan scan, long knownEnd, Predicate<RecordFacts> onlyWaits) {
        for (RecordFacts record : scan.records()) {
            Candidate it = candidates.get(record.key());
            if (it != null && record.offset() >= it.next && !parked.covers(record) && !onlyWaits.test(record)) {
                it.from = Math.max(it.from, record.offset() + 1);
            }
        }
        for (Candidate it : candidates.values()) {
            if (it.next >= scan.from()) {
                it.next = Math.max(it.next, Math.min(scan.end(), endOf(it, knownEnd)));
            }
        }
    }

    /// A record has left the window, perhaps after the survey has passed it.
    void finished(RecordFacts record) {
        Candidate it = candidates.isEmpty() ? null : candidates.get(record.key());
        if (it != null) {
            it.from = Math.max(it.from, record.offset() + 1);
        }
    }

    /// Ends the survey of the keys whose records have all been read.
    ///
    /// @return by key, the offset from which it must be parked before anything else changes
    Map<Integer, Long> takeResults(long knownEnd) {
        var results = new HashMap<Integer, Long>();
        for (Candidate it : candidates.values()) {
            if (it.next >= endOf(it, knownEnd)) {
                results.put(it.hash, Math.max(it.from, window.waitingStart(it.hash)));
            }
        }
        candidates.keySet().removeAll(results.keySet());
        return results;
    }

    void advanceTo(long logStart) {
        for (Candidate it : candidates.values()) {
            it.from = Math.max(it.from, logStart);
            it.next = Math.max(it.next, logStart);
        }
    }
}
