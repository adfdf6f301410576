package io.moldau.broker.coordinator.runtime;

import io.moldau.common.Errors;
import java.util.ArrayList;
import java.util.List;

/// Confirms that a shard has no successor yet, by committing a record that changes no state. Pure; owned by the
/// shard.
///
/// One such record is written at a time. Requests that arrive meanwhile share the next one, because an earlier
/// record may have been replicated before a successor took over. Each waits for at most two write timeouts.
public final class LeadershipChecks {
    private final CoordinatorRecord barrier;
    private final List<Completion> waiting = new ArrayList<>();
    private boolean writing;

    /// @param barrier a tombstone of a key that never has a value
    public LeadershipChecks(CoordinatorRecord barrier) {
        this.barrier = barrier;
    }

    /// @param then runs when a record that was written after this call is committed, or has failed
    public CoordinatorResult confirm(Completion then) {
        waiting.add(then);
        return writing ? CoordinatorResult.NOTHING : writeNext();
    }

    private CoordinatorResult writeNext() {
        writing = !waiting.isEmpty();
        if (!writing) {
            return CoordinatorResult.NOTHING;
        }
        var out = new CoordinatorResult.Builder().write(barrier);
        waiting.forEach(out::then);
        waiting.clear();
        return out.then(new NextCheck()).build();
    }

    /// Whether the result writes the record of a check.
    static boolean isCheck(CoordinatorResult result) {
        return !result.completions().isEmpty() && result.completions().getLast() instanceof NextCheck;
    }

    private final class NextCheck implements Completion {
        @Override
        public CoordinatorResult onCommitted(long nowMs) {
            return writeNext();
        }

        @Override
        public CoordinatorResult onFailed(Errors error, long nowMs) {
            return writeNext();
        }
    }
}
