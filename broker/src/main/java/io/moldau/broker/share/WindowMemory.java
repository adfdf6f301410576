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
    private long inPart;
    private long borrowed;

    private boolean active;

    WindowMemory(String groupId, MemoryShare share, WindowReserve reserve) {
        this.groupId = groupId;
        this.share = share;
        this.reserve = reserve;
    }

    /// Only a partition with members has a part of the reserve.
    void setActive(boolean active) {
        if (this.active != active) {
            this.active = active;
            reserve.countActive(active ? 1 : -1);
        }
    }

    /// How large the window may be if no more than so many quarters of the share are to be used.
    long capacityWithin(int quarters) {
        return inShare + (share.limit() / 4 * quarters - share.used()) / RECORD_BYTES + inPart + borrowed;
    }

    /// How large it may be with all that the group can get.
    long capacity() {
        long own = capacityInShare();
        return own + capacityInPart(own) + borrowable();
    }

    private long capacityInShare() {
        return Math.max(MIN_RECORDS, inShare + Math.max(0, share.limit() - share.used()) / RECORD_BYTES);
    }

    /// What a window has in the share beyond the minimum counts against its part, so large ones get none.
    private long capacityInPart(long capacityInShare) {
        long part = active ? MIN_RECORDS + reserve.partBytes() / RECORD_BYTES - capacityInShare : 0;
        return Math.clamp(part, inPart, inPart + reserve.freeForPartsBytes() / RECORD_BYTES);
    }

    private long borrowable() {
        return borrowed + reserve.availableBytes(groupId) / RECORD_BYTES;
    }

    /// Records beyond the [#capacity], as after a load, overdraw the share, so that the reserve stays for others.
    void count(int size) {
        long own = capacityInShare();
        long excess = size - own;
        long part = excess <= 0 ? 0 : Math.min(excess, capacityInPart(own));
        long loan = excess <= part ? 0 : Math.min(excess - part, borrowable());
        reserve.takeFromPart((part - inPart) * RECORD_BYTES);
        reserve.lend(groupId, (loan - borrowed) * RECORD_BYTES);
        share.reserve((size - part - loan - inShare) * RECORD_BYTES);
        inPart = part;
        borrowed = loan;
        inShare = size - part - loan;
    }
}
