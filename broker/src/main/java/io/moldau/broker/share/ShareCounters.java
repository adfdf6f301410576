package io.moldau.broker.share;

import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/// What share groups have done with the records of the partitions that this node leads, all groups together since the
/// start. Any thread.
public final class ShareCounters {

    private final LongAdder delivered = new LongAdder();
    private final LongAdder accepted = new LongAdder();
    private final LongAdder released = new LongAdder();
    private final LongAdder rejected = new LongAdder();
    private final LongAdder renewed = new LongAdder();
    private final LongAdder timedOut = new LongAdder();
    private final LongAdder exhausted = new LongAdder();
    private final LongAdder lettersWritten = new LongAdder();
    private final LongAdder lettersLost = new LongAdder();

    private final LongAdder expired = new LongAdder();
    private final LongAdder filtered = new LongAdder();
    private final LongAdder deleted = new LongAdder();
    private final LongAdder readFailures = new LongAdder();
    private final LongAdder takeovers = new LongAdder();

    void tookOver() {
        takeovers.increment();
    }

    void expired(long records) {
        expired.add(records);
    }

    void filtered(long records) {
        filtered.add(records);
    }

    void deleted(long records) {
        deleted.add(records);
    }

    void readFailed() {
        readFailures.increment();
    }

    void delivered(List<AcquiredRecords> records) {
        records.forEach(it -> delivered.add(it.last() - it.first() + 1));
    }

    void acknowledged(List<Acknowledgement> all) {
        for (Acknowledgement it : all) {
            long each = it.types().size() == 1 ? it.last() - it.first() + 1 : 1;
            for (byte type : it.types()) {
                switch (type) {
                    case Acknowledgement.ACCEPT -> accepted.add(each);
                    case Acknowledgement.RELEASE -> released.add(each);
                    case Acknowledgement.REJECT -> rejected.add(each);
                    case Acknowledgement.RENEW -> renewed.add(each);
                    default -> {} // a gap is no record
                }
            }
        }
    }

    void timedOut(long records) {
        timedOut.add(records);
    }

    void lettersWritten(long records) {
        lettersWritten.add(records);
    }

    void lettersLost(long records) {
        lettersLost.add(records);
    }

    void exhausted(long records) {
        exhausted.add(records);
    }

    /// Records given to members; one that is delivered again counts again.
    public long delivered() {
        return delivered.sum();
    }

    public long accepted() {
        return accepted.sum();
    }

    public long released() {
        return released.sum();
    }

    public long rejected() {
        return rejected.sum();
    }

    public long renewed() {
        return renewed.sum();
    }

    /// Records whose lock ran out.
    public long timedOut() {
        return timedOut.sum();
    }

    /// Records that came back from their last allowed delivery, and are not delivered again.
    public long exhausted() {
        return exhausted.sum();
    }

    public long lettersWritten() {
        return lettersWritten.sum();
    }

    /// Records that were given up without the dead letter that their group asks for.
    public long lettersLost() {
        return lettersLost.sum();
    }

    public long expired() {
        return expired.sum();
    }

    /// Records that a work queue skipped for its filter, or because they are for another group.
    public long filtered() {
        return filtered.sum();
    }

    /// Unfinished records that a work queue had read, and that retention or compaction deleted.
    public long deleted() {
        return deleted.sum();
    }

    /// Work queues that this node began to lead with the delayed records that it had kept as a follower.
    public long takeovers() {
        return takeovers.sum();
    }

    /// Failed attempts of work queues to read their next records.
    public long readFailures() {
        return readFailures.sum();
    }
}
