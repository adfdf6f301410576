package io.moldau.broker.coordinator.runtime;

import io.moldau.common.TopicPartition;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.wire.protocol.MalformedMessageException;

/// The hazard of a shard that cannot be loaded in one leader epoch.
record LoadHazard(Hazards hazards, TopicPartition partition, int leaderEpoch) {

    /// A later attempt can succeed.
    void unreadable(long offset, RuntimeException cause) {
        raise(
                offset,
                cause,
                "The broker retries, and repairs a corrupt segment from another replica. Start the other replicas, or"
                        + " restore the file from a copy if there are none.");
    }

    void tooLarge(long offset, RuntimeException cause) {
        raise(
                offset,
                cause,
                "Restart this broker with a larger MOLDAU_HEAP, or move the leadership to a broker that has more free"
                        + " memory. No state is lost, and the broker retries at intervals of up to 10 minutes.");
    }

    void undecodable(long offset, RuntimeException cause) {
        raise(
                offset,
                cause,
                "Inspect that offset with 'moldau log dump --records'. If a later release wrote the record, run that"
                        + " release; if another replica is intact, move the leadership to it."
                        + (cause instanceof MalformedMessageException
                                ? " Otherwise give up such records: restart the brokers of its replicas with"
                                        + " moldau.coordinator.skip.undecodable=" + partition + "."
                                : ""));
    }

    private void raise(long offset, RuntimeException cause, String remedy) {
        hazards.raise(
                Hazard.COORDINATOR_LOAD_FAILED,
                subject(),
                "The coordinator of " + partition + " failed to load at offset " + offset + " ("
                        + (cause.getMessage() == null ? cause : cause.getMessage())
                        + "). The groups or transactions of that partition are not served, and lists can omit them. "
                        + remedy);
    }

    void clear() {
        hazards.clear(Hazard.COORDINATOR_LOAD_FAILED, subject());
    }

    /// With the epoch, because a shard can be closed after its successor has failed.
    private String subject() {
        return partition + " in epoch " + leaderEpoch;
    }
}
