package io.moldau.metadata.quorum.admission;

import java.util.concurrent.atomic.AtomicReference;

/// Whether a log has applied, since it was opened, what a leader had committed by then. Thread-safe.
public final class CatchUp {

    /// The latest leader's term, and its commit index at its first message. Later ones could keep a busy follower
    /// behind for ever.
    private final AtomicReference<LogPosition> target = new AtomicReference<>(LogPosition.EMPTY);

    /// Stays set, so that a later election or change of voters does not make every controller unready at once.
    private volatile boolean reached;

    public void heardFromLeader(long term, long committedIndex) {
        if (term > target.get().term()) {
            target.updateAndGet(known -> term > known.term() ? new LogPosition(term, committedIndex) : known);
        }
    }

    /// @param leading whether this voter leads `currentTerm`
    /// @param votersCommitted whether the log's last change of voters is complete and applied
    public boolean isReached(LogPosition applied, boolean leading, long currentTerm, boolean votersCommitted) {
        LogPosition needed = leading ? new LogPosition(currentTerm, 0) : target.get();
        // A new leader's commit index may be outdated, but an entry of its term follows all committed ones.
        if (votersCommitted
                && needed.term() > 0
                && applied.term() >= needed.term()
                && applied.index() >= needed.index()) {
            reached = true;
        }
        return reached;
    }
}
