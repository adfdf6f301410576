package io.moldau.broker.component.tier;

import io.moldau.log.store.StoreException;

/// The steps of one tier leader or replica that have failed in a row. One thread writes, any may read.
final class FailedSteps {
    /// A single failed request is usual for an object store.
    private static final int STALLED_AT = 3;

    private volatile int count;
    private volatile String lastCause = "";

    void add(Exception failure) {
        lastCause = describe(failure);
        count = Math.min(count + 1, STALLED_AT);
    }

    /// `/ready` needs no login, and a store's own error text can name accounts.
    private static String describe(Exception failure) {
        if (!(failure instanceof StoreException store)) {
            return String.valueOf(failure.getMessage());
        }
        return switch (store.kind()) {
            case NOT_FOUND, CORRUPT, NEWER_FORMAT, SOURCE -> String.valueOf(failure.getMessage());
            case DENIED, THROTTLED, UNAVAILABLE, MISCONFIGURED -> "Requests to the store fail (" + store.kind() + ").";
        };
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
