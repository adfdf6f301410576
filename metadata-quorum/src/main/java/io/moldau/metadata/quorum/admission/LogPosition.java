package io.moldau.metadata.quorum.admission;

/// An entry of the metadata log, ordered as Raft orders the ends of logs.
public record LogPosition(long term, long index) {

    /// The end of a log without entries.
    public static final LogPosition EMPTY = new LogPosition(0, -1);

    /// Whether a log that ends here is at least as recent as one that ends there.
    public boolean reaches(LogPosition other) {
        return other.isEmpty() || (term != other.term ? term > other.term : index >= other.index);
    }

    public boolean isEmpty() {
        return term == 0;
    }
}
