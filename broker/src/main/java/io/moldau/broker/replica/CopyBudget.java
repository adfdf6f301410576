package io.moldau.broker.replica;

/// Limits the logs of one directory that are copied again at a time, while their old folders must be kept. Copies that
/// fill the disk together would all stop before any of them has released its folder. Pure, and not thread-safe.
final class CopyBudget {

    /// Half of the free space, because a new log can be larger than the old one.
    private long leftBytes;

    private boolean copying;

    CopyBudget(long usableBytes) {
        this.leftBytes = usableBytes / 2;
    }

    /// Counts a copy in progress, by the size of its old log.
    void add(long bytes) {
        leftBytes -= bytes;
        copying = true;
    }

    /// Counts the copy if it may begin. One always may, since it frees the old log's segments as it advances.
    boolean admit(long bytes) {
        if (copying && bytes > leftBytes) {
            return false;
        }
        add(bytes);
        return true;
    }
}
