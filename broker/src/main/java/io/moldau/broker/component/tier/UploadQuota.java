package io.moldau.broker.component.tier;

/// `remote.log.manager.copy.max.bytes.per.second`. As in Kafka, a segment is uploaded at full speed and the next one
/// waits. Thread-safe.
final class UploadQuota {

    private double owedBytes;
    private long paidNanos;
    private long bytesPerSecond = Long.MAX_VALUE;

    /// A new rate applies to what is still owed.
    synchronized void update(long rate, long nowNanos) {
        // Another task may have read the clock later and come first.
        double paidBytes = Math.max(0, nowNanos - paidNanos) / 1e9 * bytesPerSecond;
        owedBytes = rate == Long.MAX_VALUE ? 0 : Math.max(0, owedBytes - paidBytes);
        paidNanos = nowNanos;
        bytesPerSecond = rate;
    }

    /// As of the last [#update]; 0 if an upload may start.
    synchronized long waitNanos() {
        return (long) Math.ceil(owedBytes * 1e9 / bytesPerSecond);
    }

    synchronized void charge(long bytes) {
        owedBytes += bytes;
    }
}
