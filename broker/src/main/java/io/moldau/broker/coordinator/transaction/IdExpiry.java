package io.moldau.broker.coordinator.transaction;

import io.moldau.broker.coordinator.runtime.Completion;
import io.moldau.broker.coordinator.runtime.CoordinatorResult;
import io.moldau.broker.coordinator.runtime.Effect;
import io.moldau.common.Errors;
import java.util.Set;

/// Removes the ids that have been idle for `transactional.id.expiration.ms`; nothing else removes a client's id. Pure;
/// owned by its shard.
///
/// A pass goes in steps, and each waits for the commit of the one before. So requests are served between them, and
/// the tombstones on their way, which take many times the heap of the packed ids, are few however many ids expire.
final class IdExpiry {
    private static final int STEP_IDS = 5_000;
    private static final int STEP_TOMBSTONE_BYTES = 128 << 10;
    private static final long REFUSAL_INTERVAL_MS = 60_000;
    private static final String START = "";

    private static final Completion NEXT_STEP = new Completion() {
        @Override
        public CoordinatorResult onCommitted(long nowMs) {
            return CoordinatorResult.of(new Effect.Schedule(new TransactionTimer.Expiration(), 0));
        }

        /// The pass continues after the usual interval. The next one finds the ids that this step did not remove.
        @Override
        public CoordinatorResult onFailed(Errors error, long nowMs) {
            return CoordinatorResult.NOTHING;
        }
    };

    private final TransactionTable table;
    private final TransactionCoordinatorConfig config;
    private final TransactionMetrics metrics;

    /// Where the next step begins.
    private String next = START;

    private long nextRefusalPassMs = Long.MIN_VALUE;

    IdExpiry(TransactionTable table, TransactionCoordinatorConfig config, TransactionMetrics metrics) {
        this.table = table;
        this.config = config;
        this.metrics = metrics;
    }

    /// A result that has the timer of the next pass.
    CoordinatorResult.Builder scheduled() {
        return new CoordinatorResult.Builder()
                .schedule(new TransactionTimer.Expiration(), config.expirationCheckIntervalMs());
    }

    /// A result that may have the timer for a pass now. Otherwise expired ids would lock out new ones until the next
    /// pass, which is an hour after a load.
    CoordinatorResult.Builder afterRefusal(long nowMs) {
        var out = new CoordinatorResult.Builder();
        if (nowMs < nextRefusalPassMs) {
            return out;
        }
        nextRefusalPassMs = nowMs + REFUSAL_INTERVAL_MS;
        return out.schedule(new TransactionTimer.Expiration(), 0);
    }

    CoordinatorResult step(long nowMs) {
        var out = scheduled().splittable();
        if (next.equals(START)) {
            table.forEachActive((id, state) -> expire(id, state, nowMs, out));
        }
        var ids = table.packedFrom(next).iterator();
        long bytes = 0;
        for (int read = 0; ids.hasNext() && read < STEP_IDS && bytes < STEP_TOMBSTONE_BYTES; read++) {
            var entry = ids.next();
            if (expire(entry.getKey(), entry.getValue(), nowMs, out)) {
                bytes += TransactionTable.weight(entry.getKey(), Set.of());
            }
        }
        if (ids.hasNext()) {
            next = ids.next().getKey();
            out.then(NEXT_STEP);
        } else {
            next = START;
        }
        return out.build();
    }

    private boolean expire(String id, TransactionState state, long nowMs, CoordinatorResult.Builder out) {
        boolean expired = state.status().isIdle()
                && state.updateMs() <= nowMs - config.expirationMs()
                && !table.isUncommitted(id);
        if (expired) {
            out.write(TransactionRecords.tombstone(id));
            metrics.expired();
        }
        return expired;
    }
}
