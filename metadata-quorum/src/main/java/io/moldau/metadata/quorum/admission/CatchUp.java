package io.moldau.metadata.quorum.admission;

/// Whether a log has applied, since it was opened, what a leader had committed by then. Thread-safe.
public final class CatchUp {

    /// The latest leader's term, and its commit index at its first message. Later ones could keep a busy follower
    /// behind for ever.
    private volatile LogPosition target = LogPosition.EMPTY;

    /// Stays set, so that a later election or change of voters does not make every controller unready at once.
    private volatile boolean reached;

    public synchronized void heardFromLeader(long term, long committedIndex) {
        if (term > target.term()) {
            target = new LogPosition(term, committedIndex);
        }
    }

    /// @param leading whether this voter leads `currentTerm`
    /// @param votersCommitted whether the log's last change of voters is complete and applied
    public boolean isReached(LogPosition applied, boolean leading, long currentTerm, boolean votersCommitted) {
        LogPosition needed = leading ? new LogPosition(currentTerm, 0) : target;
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
