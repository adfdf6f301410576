package io.moldau.log.space;

import java.io.IOException;

/// The disk space of a copy that frees its original when it is complete. A broker's log directories share one, because
/// they may share a volume. Thread-safe.
public final class BorrowedSpace {

    private volatile long bytes;

    /// One at a time, so that two copies do not count on the same free bytes.
    synchronized <T> T during(long copyBytes, DirectorySpace.Step<T> copy) throws IOException {
        bytes = copyBytes;
        try {
            return copy.run();
        } finally {
            bytes = 0;
        }
    }

    long bytes() {
        return bytes;
    }
}
