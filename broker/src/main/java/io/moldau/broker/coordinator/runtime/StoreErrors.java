package io.moldau.broker.coordinator.runtime;

import io.moldau.common.Errors;

/// Why a coordinator's record is not in its log, in the words of those who asked the coordinator.
public final class StoreErrors {

    private StoreErrors() {}

    /// Whoever is told to look elsewhere, or to ask again, can do so; the errors of the log itself are none of his.
    public static Errors told(Errors error) {
        return switch (error) {
            case UNKNOWN_TOPIC_OR_PARTITION, NOT_ENOUGH_REPLICAS, NOT_ENOUGH_REPLICAS_AFTER_APPEND, REQUEST_TIMED_OUT ->
                Errors.COORDINATOR_NOT_AVAILABLE;
            case NOT_LEADER_OR_FOLLOWER, KAFKA_STORAGE_ERROR -> Errors.NOT_COORDINATOR;
            case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE, INVALID_FETCH_SIZE -> Errors.UNKNOWN_SERVER_ERROR;
            default -> error;
        };
    }
}
