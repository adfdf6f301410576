package io.moldau.common;

/// The write count of a run, which log directories store and a broker reports to the controller.
public final class WriteCounts {

    /// The count rises by this much when a directory fails. Most of its ordinary steps are not fsynced, and prove no
    /// order between directories after a power loss.
    public static final long FAILURE_STEP = 1L << 40;

    private WriteCounts() {}

    public static boolean showsFailure(long writeCount) {
        return writeCount >= FAILURE_STEP;
    }

    /// A count that every working directory had before one of them got this one; 0 if none is known.
    public static long reachedEverywhere(long writeCount) {
        return writeCount % FAILURE_STEP == 0 ? 0 : writeCount - 1;
    }
}
