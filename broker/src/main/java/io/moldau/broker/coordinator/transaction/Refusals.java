package io.moldau.broker.coordinator.transaction;

import io.moldau.broker.coordinator.runtime.Completion;
import io.moldau.broker.coordinator.runtime.CoordinatorResult;
import io.moldau.broker.coordinator.runtime.Effect;
import io.moldau.broker.coordinator.runtime.LeadershipChecks;
import io.moldau.broker.coordinator.runtime.Reply;
import io.moldau.broker.coordinator.runtime.StoreErrors;
import io.moldau.common.Errors;
import java.util.EnumSet;
import java.util.Set;

/// Returns an error that ends a producer or its transaction only once a committed record has confirmed the leadership.
///
/// A producer and the partition leaders find the coordinator separately. One of them may have changed the state at a
/// successor that this coordinator does not know of yet, and then the error would be wrong. Pure; owned by a
/// [TransactionShard].
final class Refusals {
    /// Not a valid transactional id, so its tombstone changes no state.
    private static final String BARRIER_ID = "";

    private static final Set<Errors> FINAL = EnumSet.of(
            Errors.INVALID_PRODUCER_ID_MAPPING,
            Errors.PRODUCER_FENCED,
            Errors.INVALID_TXN_STATE,
            Errors.TRANSACTION_ABORTABLE);

    private final LeadershipChecks leadership = new LeadershipChecks(TransactionRecords.tombstone(BARRIER_ID));

    CoordinatorResult of(Errors error, Reply<Errors> reply) {
        return isFinal(error)
                ? confirmLeadership(failure -> reply.complete(failure == Errors.NONE ? error : failure))
                : CoordinatorResult.of(new Effect.Answer<>(reply, error));
    }

    static boolean isFinal(Errors error) {
        return FINAL.contains(error);
    }

    /// @param reply gets NONE, or a retriable error
    CoordinatorResult confirmLeadership(Reply<Errors> reply) {
        return leadership.confirm(Completion.answer(reply, Errors.NONE, StoreErrors::told));
    }
}
