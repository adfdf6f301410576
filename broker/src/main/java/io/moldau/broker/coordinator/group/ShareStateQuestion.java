package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.runtime.Completion;
import io.moldau.broker.coordinator.runtime.CoordinatorResult;
import io.moldau.broker.coordinator.runtime.Effect;
import io.moldau.broker.coordinator.runtime.Reply;
import io.moldau.common.Errors;

/// What the share coordinators are to be asked once the log has it that they are. If the log refuses that, nobody asks:
/// the next heartbeat begins anew.
record ShareStateQuestion<T>(Reply<T> asker, T question) implements Completion {

    @Override
    public CoordinatorResult onCommitted(long nowMs) {
        return CoordinatorResult.of(new Effect.Answer<>(asker, question));
    }

    @Override
    public CoordinatorResult onFailed(Errors error, long nowMs) {
        return CoordinatorResult.NOTHING;
    }
}
