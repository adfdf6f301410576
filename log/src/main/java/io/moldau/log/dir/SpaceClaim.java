package io.moldau.log.dir;

import io.moldau.log.space.DirectorySpace;

/// The disk space of a copy whose original is about to be truncated. While it is open, no other copy counts on those
/// bytes, and nothing is deleted early because of them. For one thread.
final class SpaceClaim implements AutoCloseable {
    private final DirectorySpace space;
    private long claimed;

    SpaceClaim(DirectorySpace space) {
        this.space = space;
    }

    /// @return the bytes of all claims in the directory
    long add(long bytes) {
        claimed += bytes;
        return space.addTemporaryBytes(bytes);
    }

    @Override
    public void close() {
        space.addTemporaryBytes(-claimed);
    }
}
