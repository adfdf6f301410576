package io.moldau.common.memory;

/// Why state that cannot be evicted wants more memory. What exists is refused later than what is new, so that one
/// client that creates groups without end does not stop the groups of the others.
public enum Claim {
    /// A new group, transactional id or partition: admitted within its share.
    NEW(0),
    /// One that exists gets larger, as by a member or an offset.
    GROWTH(52),
    /// One that exists goes on working, which may make it larger.
    UPKEEP(58);

    /// Beyond its share it is admitted while all such state, with the producer states, takes at most this much of the
    /// heap.
    final int statePercent;

    Claim(int statePercent) {
        this.statePercent = statePercent;
    }
}
