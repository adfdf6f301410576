package io.moldau.broker.share;

import io.moldau.broker.share.InFlightRecords.Span;
import io.moldau.broker.share.InFlightRecords.Verdict;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The ends of a work queue's deliveries and records that are decided and not yet stored. Pure; owned by
/// [QueueRecords].
final class QueueChanges {

    /// What one write decides.
    static final class Change {
        private final List<QueuedRecord> records = new ArrayList<>();
        private final List<Span> spans = new ArrayList<>();
        private final List<DeadRecords> letters = new ArrayList<>();
        private long dead;
        private long expired;

        /// In the order of offsets.
        void add(QueuedRecord record, RecordState next) {
            record.next = next;
            records.add(record);
            include(record);
        }

        private void include(QueuedRecord record) {
            long first = !spans.isEmpty() && spans.getLast().last() + 1 == record.offset()
                    ? spans.removeLast().first()
                    : record.offset();
            spans.add(new Span(first, record.offset()));
        }

        /// @param letter whether the record stays unfinished until a later change, after its dead letter
        void giveUp(QueuedRecord record, DeadRecords.Cause cause, boolean letter) {
            if (letter) {
                awaitDeadLetter(record, cause);
                return;
            }
            add(record, RecordState.ARCHIVED);
            if (cause == DeadRecords.Cause.EXPIRED) {
                expired++;
            } else {
                dead++;
            }
        }

        private void awaitDeadLetter(QueuedRecord record, DeadRecords.Cause cause) {
            int deliveries = RejectionMark.clear(record.deliveries);
            record.deliveries = cause == DeadRecords.Cause.REJECTED ? RejectionMark.set(deliveries) : deliveries;
            record.next = RecordState.ARCHIVED;
            include(record);
            DeadRecords last = letters.isEmpty() ? null : letters.getLast();
            boolean continues = last != null
                    && last.last() + 1 == record.offset()
                    && last.deliveryCount() == deliveries
                    && last.cause() == cause;
            long first = continues ? letters.removeLast().first() : record.offset();
            letters.add(new DeadRecords(first, record.offset(), deliveries, cause));
        }

        boolean isEmpty() {
            return spans.isEmpty();
        }
    }

    private final Map<Long, Change> pending = new HashMap<>();
    private final List<Span> unsaved = new ArrayList<>();
    private long lastId;

    // These include the changes that may be stored already, even if their write was reported as failed.
    private long dead;
    private long expired;
    private long finishing;

    QueueChanges(long dead, long expired) {
        this.dead = dead;
        this.expired = expired;
    }

    Verdict.Accepted begin(Change change) {
        lastId++;
        if (!change.isEmpty()) {
            pending.put(lastId, change);
            count(change);
        }
        return new Verdict.Accepted(lastId, change.spans, change.letters);
    }

    private void count(Change change) {
        for (QueuedRecord record : change.records) {
            if (!record.finishing && record.next != null && record.next.isFinal()) {
                record.finishing = true;
                finishing++;
            }
        }
        dead += change.dead;
        expired += change.expired;
        unsaved.addAll(change.spans);
    }

    /// The offsets that were counted since the last call. A write that has the counts must have these too.
    List<Span> takeUnsaved() {
        List<Span> taken = List.copyOf(unsaved);
        unsaved.clear();
        return taken;
    }

    /// @return its records
    List<QueuedRecord> end(long id, boolean written) {
        Change change = Objects.requireNonNull(pending.remove(id));
        for (QueuedRecord record : change.records) {
            finishing -= written && record.finishing ? 1 : 0;
        }
        return change.records;
    }

    long dead() {
        return dead;
    }

    long expired() {
        return expired;
    }

    long finishing() {
        return finishing;
    }
}
