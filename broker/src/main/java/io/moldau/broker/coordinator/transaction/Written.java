package io.moldau.broker.coordinator.transaction;

import io.moldau.broker.coordinator.runtime.Completion;
import io.moldau.broker.coordinator.runtime.CoordinatorResult;
import io.moldau.broker.coordinator.runtime.Reply;
import io.moldau.broker.coordinator.runtime.StoreErrors;
import io.moldau.common.Errors;
import java.util.function.Consumer;

/// Waits for a record. Who asked for it is told when that takes too long, yet what follows from it follows whenever
/// it is committed.
final class Written implements Completion {
    private final Consumer<CoordinatorResult.Builder> committed;
    private final Reply<Errors> reply;
    private final Consumer<CoordinatorResult.Builder> lost;
    private boolean told;

    /// @param lost what follows when the record is not in the log and will not be
    Written(
            Consumer<CoordinatorResult.Builder> committed,
            Reply<Errors> reply,
            Consumer<CoordinatorResult.Builder> lost) {
        this.committed = committed;
        this.reply = reply;
        this.lost = lost;
    }

    @Override
    public CoordinatorResult onCommitted(long nowMs) {
        var out = new CoordinatorResult.Builder();
        tell(Errors.NONE, out);
        committed.accept(out);
        return out.build();
    }

    @Override
    public CoordinatorResult onFailed(Errors error, long nowMs) {
        var out = new CoordinatorResult.Builder();
        tell(StoreErrors.told(error), out);
        if (error == Errors.REQUEST_TIMED_OUT) {
            out.then(this);
        } else {
            lost.accept(out);
        }
        return out.build();
    }

    private void tell(Errors error, CoordinatorResult.Builder out) {
        if (!told) {
            told = true;
            out.answer(reply, error);
        }
    }
}
