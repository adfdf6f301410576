package io.moldau.log.append;

/// Who hands batches to the leader's log, which decides what is checked.
public enum AppendOrigin {
    /// A produce request: nothing in it is trusted.
    CLIENT,
    /// A coordinator of this node writing to its internal topic.
    COORDINATOR,
    /// The transaction coordinator's commit and abort markers.
    TRANSACTION_MARKER,
    /// A produce request whose one batch has passed [BatchValidator] and has the topic's codec. The log checks only
    /// what depends on its own state, so that nothing slow happens under its lock.
    VALIDATED_CLIENT;

    /// Whether the batch comes from outside the node.
    public boolean isClient() {
        return this == CLIENT || this == VALIDATED_CLIENT;
    }
}
