package io.moldau.broker.component.backup;

import io.moldau.metadata.message.CutResponse.Offsets;
import io.moldau.metadata.message.SavedChain;
import java.util.concurrent.TimeUnit;

/// Decides when a compacted log is copied again, so that what compaction has erased leaves the backups. Pure.
///
/// A renewal follows a compaction, which has read the whole log too, so an idle log costs nothing.
final class ChainRenewal {
    private static final long INTERVAL_MS = TimeUnit.DAYS.toMillis(1);
    private static final long RETRY_MS = TimeUnit.HOURS.toMillis(1);

    private ChainRenewal() {}

    /// A time that is too far ahead is from a wrong clock.
    static boolean isDue(SavedChain chain, Offsets log, long nowMs) {
        return log.getCleanedOffset() > chain.getCleanedOffset()
                && (nowMs >= chain.getRenewMs() || chain.getRenewMs() - nowMs > 2 * INTERVAL_MS);
    }

    static void begin(SavedChain.Builder chain, Offsets log, long nowMs) {
        chain.setCleanedOffset(log.getCleanedOffset()).setRenewMs(nowMs + INTERVAL_MS);
    }

    /// After a failed renewal, whose uploads every backup would otherwise repeat.
    static void postpone(SavedChain.Builder chain, long nowMs) {
        chain.setRenewMs(nowMs + RETRY_MS);
    }
}
