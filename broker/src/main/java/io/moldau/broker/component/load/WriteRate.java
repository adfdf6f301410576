package io.moldau.broker.component.load;

import io.moldau.log.LogView;

/// The smoothed write rate of one log, from its size and offsets at each report. Pure.
///
/// @param average in bytes per second; negative until the log has been seen twice
/// @param recent the same over a much shorter time
record WriteRate(long atNanos, long sizeBytes, long startOffset, long endOffset, double average, double recent) {

    /// The time constant of the average, in report intervals; that of the recent rate is one.
    private static final int AVERAGE_INTERVALS = 6;

    static WriteRate first(LogView log, long nowNanos) {
        return new WriteRate(nowNanos, log.sizeInBytes(), log.logStartOffset(), log.logEndOffset(), -1, -1);
    }

    WriteRate next(LogView log, long nowNanos, long intervalNanos) {
        long elapsed = Math.max(1, nowNanos - atNanos);
        double current = written(log) * 1e9 / elapsed;
        double intervals = (double) elapsed / intervalNanos;
        return new WriteRate(
                nowNanos,
                log.sizeInBytes(),
                log.logStartOffset(),
                log.logEndOffset(),
                smoothed(average, current, intervals / AVERAGE_INTERVALS),
                smoothed(recent, current, intervals));
    }

    /// The log is known not to have changed until then.
    WriteRate idleUntil(long nowNanos, long intervalNanos) {
        double intervals = (double) (nowNanos - atNanos) / intervalNanos;
        return new WriteRate(
                nowNanos,
                sizeBytes,
                startOffset,
                endOffset,
                smoothed(average, 0, intervals / AVERAGE_INTERVALS),
                smoothed(recent, 0, intervals));
    }

    private static double smoothed(double before, double current, double timeConstants) {
        return before < 0 ? current : current + (before - current) * Math.exp(-timeConstants);
    }

    /// The recent rate caps the average, so that no partition moves for a burst that has ended.
    long bytesPerSecond() {
        return Math.max(0, Math.round(Math.min(average, 2 * recent)));
    }

    /// After retention or compaction the size says nothing, and the mean size of a record stands in.
    private double written(LogView log) {
        long records = log.logEndOffset() - endOffset;
        if (records <= 0) {
            return 0;
        }
        return log.logStartOffset() == startOffset && log.sizeInBytes() > sizeBytes
                ? log.sizeInBytes() - sizeBytes
                : (double) records * log.sizeInBytes() / Math.max(1, log.logEndOffset() - log.logStartOffset());
    }
}
