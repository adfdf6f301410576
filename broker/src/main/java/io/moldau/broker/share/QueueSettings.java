package io.moldau.broker.share;

import io.moldau.broker.config.HeaderFilter;

/// What makes a share group a work queue on one topic.
///
/// @param headers whether the topic has `moldau.queue.headers`
/// @param ttlMs 0 for none
/// @param deadLetterExpired whether expired records go to the dead-letter topic
public record QueueSettings(
        boolean headers,
        Backoff backoff,
        long ttlMs,
        boolean deadLetterExpired,
        boolean keyOrder,
        HeaderFilter filter) {

    /// A plain share group.
    public static final QueueSettings NONE = new QueueSettings(false, Backoff.NONE, 0, false, false, HeaderFilter.ALL);

    /// @param firstMs 0 for none
    /// @param maxMs has no effect below `firstMs`
    public record Backoff(long firstMs, long maxMs, double multiplier, double jitter) {

        public static final Backoff NONE = new Backoff(0, 0, 1, 0);

        /// The wait after that many deliveries.
        ///
        /// @param chance from 0 to 1
        long nanos(int deliveries, double chance) {
            double most = (double) Math.max(firstMs, maxMs);
            double ms = Math.min(most, firstMs * Math.pow(multiplier, deliveries - 1.0));
            return (long) (Math.min(most, ms * (1 + jitter * (2 * chance - 1))) * 1e6);
        }
    }

    public boolean isPlain() {
        return !headers && backoff.firstMs() == 0 && ttlMs == 0 && !keyOrder && filter.equals(HeaderFilter.ALL);
    }
}
