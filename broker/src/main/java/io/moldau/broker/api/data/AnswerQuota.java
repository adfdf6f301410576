package io.moldau.broker.api.data;

import io.moldau.broker.quota.Allowance;
import io.moldau.broker.request.RequestContext;

/// Asks a client's quotas before records are sent to it.
final class AnswerQuota {

    /// About what an answer has besides records, for quotas that count whole answers.
    private static final int ANSWER_BYTES = 30;

    private static final int PARTITION_BYTES = 60;

    private AnswerQuota() {}

    /// Counts the answer, unless the client has used up what it may fetch or the time it may take: then it gets an
    /// answer without records, and is told for how long (KIP-219).
    ///
    /// @return 0, or for how many milliseconds the client has to wait
    static int use(RequestContext context, long recordBytes, int partitions, long nowNanos) {
        Allowance time = context.allowances().request();
        if (time != null) {
            int waitMs = time.throttleMs(nowNanos);
            if (waitMs > 0) {
                time.throttled(waitMs);
                return waitMs;
            }
        }
        Allowance fetch = context.allowances().fetch();
        if (fetch != null) {
            long bytes = ANSWER_BYTES + PARTITION_BYTES * (long) partitions + recordBytes;
            int waitMs = context.allowances().fetchCredit().tryUse(fetch, bytes, nowNanos);
            if (waitMs > 0) {
                fetch.throttled(waitMs);
                return waitMs;
            }
        }
        return 0;
    }

    /// Counts records that are sent in any case, since they are locked for the client. Its next request waits for them.
    static void add(RequestContext context, long recordBytes, long nowNanos) {
        Allowance fetch = context.allowances().fetch();
        if (fetch != null) {
            fetch.use(recordBytes, nowNanos);
        }
    }
}
