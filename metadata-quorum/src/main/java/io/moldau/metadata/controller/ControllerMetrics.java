package io.moldau.metadata.controller;

import io.moldau.metadata.balance.BalanceGauges;

/// Events of the active controller worth counting. Called on its thread.
public interface ControllerMetrics {

    ControllerMetrics NONE = new ControllerMetrics() {};

    default void activated(int epoch) {}

    default void deactivated() {}

    /// A batch was committed: how many operations it answered, how many records it had, how long it took.
    default void batchCommitted(int operations, int records, long nanos) {}

    /// An operation was answered; the time since it was asked.
    default void operationDone(String name, long nanos) {}

    /// An operation was refused because too many wait.
    default void overloaded() {}

    default void brokerFenced(int brokerId) {}

    /// A broker is fenced before the end of its session, because it does not respond to other brokers.
    default void silentBrokerFenced(int brokerId) {}

    /// Leaderships were moved away from log directories whose disk is full.
    default void leadersLeftFullDirectories(int partitions) {}

    /// Running leaders were replaced, because too few replicas reached them.
    default void strandedLeadersReplaced(int partitions) {}

    /// The state of the balancer, at each tick from level 2 on.
    default void balancer(BalanceGauges gauges) {}

    /// Whether [#changed] is to be called.
    default boolean hearsChanges() {
        return false;
    }

    /// What a client asked to be changed is committed.
    default void changed(MetadataChange change) {}

    /// A voter was added or removed. Called on any thread.
    ///
    /// @param voter its key
    default void voterChanged(ControllerContext by, String voter, boolean added) {}
}
