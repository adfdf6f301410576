package io.moldau.broker.component.load;

import io.moldau.log.LogView;

/// The smoothed write rate of one log, from its size and offsets at each report. Pure.
///
/// @param bytesPerSecond negative until the log has been seen twice
record WriteRate(long atNanos, long sizeBytes, long startOffset, long endOffset, double bytesPerSecond) {

    static WriteRate first(LogView log, long nowNanos) {
        return new WriteRate(nowNanos, log.sizeInBytes(), log.logStartOffset(), log.logEndOffset(), -1);
    }

    /// @param smoothingNanos the time constant of the average
    WriteRate next(LogView log, long nowNanos, long smoothingNanos) {
        long elapsed = Math.max(1, nowNanos - atNanos);
        double current = written(log) * 1e9 / elapsed;
        double weight = bytesPerSecond < 0 ? 1 : 1 - Math.exp(-(double) elapsed / smoothingNanos);
        return new WriteRate(
                nowNanos,
                log.sizeInBytes(),
                log.logStartOffset(),
                log.logEndOffset(),
                bytesPerSecond + weight * (current - bytesPerSecond));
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
