package io.moldau.broker.share;

import io.moldau.common.memory.MemoryShare;

/// Counts the records of one [QueueWindow] in the node's share, or in the [WindowReserve] while that is full. Pure;
/// owned by a [QueueIntake].
final class WindowMemory {

    static final int RECORD_BYTES = 240;

    /// What a partition gets although the node's share is used up.
    static final int MIN_RECORDS = 128;

    private final String groupId;
    private final MemoryShare share;
    private final WindowReserve reserve;

    // In records.
    private long inShare;
    private long borrowed;

    WindowMemory(String groupId, MemoryShare share, WindowReserve reserve) {
        this.groupId = groupId;
        this.share = share;
        this.reserve = reserve;
    }

    /// How large the window may be if no more than so many quarters of the share are to be used.
    long capacityWithin(int quarters) {
        return inShare + (share.limit() / 4 * quarters - share.used()) / RECORD_BYTES + borrowed;
    }

    /// How large it may be with all that the group can get.
    long capacity() {
        return capacityInShare() + borrowable();
    }

    private long capacityInShare() {
        return Math.max(MIN_RECORDS, inShare + Math.max(0, share.limit() - share.used()) / RECORD_BYTES);
    }

    private long borrowable() {
        return borrowed + reserve.availableBytes(groupId) / RECORD_BYTES;
    }

    /// Records beyond the [#capacity], as after a load, overdraw the share, so that the reserve stays for others.
    void count(int size) {
        long excess = size - capacityInShare();
        long loan = excess <= 0 ? 0 : Math.min(excess, borrowable());
        reserve.lend(groupId, (loan - borrowed) * RECORD_BYTES);
        share.reserve((size - loan - inShare) * RECORD_BYTES);
        borrowed = loan;
        inShare = size - loan;
    }
}
