package io.moldau.broker.replica;

/// What a node has of a partition.
public sealed interface HostedPartition {

    /// A replica in working order.
    record Online(Partition partition) implements HostedPartition {}

    /// A replica whose log cannot be used.
    ///
    /// @param reason for people: the log directory that failed, or what is wrong with the log alone
    record Offline(String reason) implements HostedPartition {}

    /// No replica.
    record None() implements HostedPartition {}

    None NONE = new None();
}
