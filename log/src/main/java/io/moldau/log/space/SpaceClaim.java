package io.moldau.log.space;

/// The disk space of a copy whose original is about to be truncated. No other copy counts on those bytes, and nothing
/// is deleted early because of them. For one thread.
public final class SpaceClaim implements AutoCloseable {
    private final TemporaryBytes all;
    private long claimed;

    public SpaceClaim(DirectorySpace space) {
        this.all = space.temporaryBytes();
    }

    public void add(long bytes) {
        tryAdd(bytes, Long.MAX_VALUE);
    }

    /// @param limit for all open claims in the directory together
    public boolean tryAdd(long bytes, long limit) {
        boolean added = all.tryAdd(bytes, limit);
        claimed += added ? bytes : 0;
        return added;
    }

    /// For a copy that failed and was deleted. Its retries would otherwise hide a full disk. Does nothing after
    /// [#close].
    public void cancel() {
        all.cancel(claimed);
        claimed = 0;
    }

    @Override
    public void close() {
        all.end(claimed);
        claimed = 0;
    }
}
