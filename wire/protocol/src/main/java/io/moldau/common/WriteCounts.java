package io.moldau.common;

/// The write count of a run, which log directories store and a broker reports to the controller.
public final class WriteCounts {

    /// The count rises by this much when a directory fails. Its ordinary steps are not fsynced, and prove no order
    /// between directories after a power loss.
    public static final long FAILURE_STEP = 1L << 40;

    private WriteCounts() {}

    public static boolean showsFailure(long writeCount) {
        return writeCount >= FAILURE_STEP;
    }
}
