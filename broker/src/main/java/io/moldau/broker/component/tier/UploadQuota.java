package io.moldau.broker.component.tier;

/// `remote.log.manager.copy.max.bytes.per.second`. As in Kafka, a segment is uploaded at full speed and the next one
/// waits. Owned by [TierTask].
final class UploadQuota {

    private double owedBytes;
    private long paidNanos;
    private long bytesPerSecond = Long.MAX_VALUE;

    /// A new rate applies to what is still owed.
    void update(long rate, long nowNanos) {
        owedBytes = rate == Long.MAX_VALUE ? 0 : Math.max(0, owedBytes - (nowNanos - paidNanos) / 1e9 * bytesPerSecond);
        paidNanos = nowNanos;
        bytesPerSecond = rate;
    }

    /// As of the last [#update]; 0 if an upload may start.
    long waitNanos() {
        return (long) Math.ceil(owedBytes * 1e9 / bytesPerSecond);
    }

    void charge(long bytes) {
        owedBytes += bytes;
    }
}
