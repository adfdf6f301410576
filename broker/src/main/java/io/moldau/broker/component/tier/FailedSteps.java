package io.moldau.broker.component.tier;

/// The steps of one tier leader that have failed in a row. For one thread.
final class FailedSteps {
    /// A single failed request is usual for an object store.
    private static final int STALLED_AT = 3;

    private int count;
    private String lastCause = "";

    void add(Exception failure) {
        count = Math.min(count + 1, STALLED_AT);
        lastCause = String.valueOf(failure.getMessage());
    }

    void reset() {
        count = 0;
    }

    boolean isStalled() {
        return count == STALLED_AT;
    }

    String lastCause() {
        return lastCause;
    }
}
