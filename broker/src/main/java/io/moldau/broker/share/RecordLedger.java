package io.moldau.broker.share;

import io.moldau.broker.share.InFlightRecords.AcknowledgeTerms;
import io.moldau.broker.share.InFlightRecords.Snapshot;
import io.moldau.broker.share.InFlightRecords.Span;
import io.moldau.broker.share.InFlightRecords.UnlockTerms;
import io.moldau.broker.share.InFlightRecords.Unlocked;
import io.moldau.broker.share.InFlightRecords.Verdict;
import io.moldau.broker.share.RecordRun.Lock;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a [SharePartition] needs to end deliveries and to store the result, for a plain group and a work queue alike.
/// [InFlightRecords] describes the methods.
sealed interface RecordLedger permits InFlightRecords, QueueRecords {

    long startOffset();

    long endOffset();

    int runCount();

    Verdict acknowledge(String memberId, List<Acknowledgement> all, AcknowledgeTerms terms, long nowNanos);

    Verdict.Accepted archive(List<DeadRecords> dead);

    void complete(Verdict.Accepted accepted, boolean written, long nowNanos);

    Unlocked expire(UnlockTerms terms, long nowNanos);

    Unlocked release(String memberId, UnlockTerms terms, long nowNanos);

    @Nullable
    Lock nextToExpire();

    long takeExhausted();

    void advanceTo(long logStart, long nowNanos);

    Snapshot snapshot(List<Span> spans);

    Snapshot wholeSnapshot();
}
