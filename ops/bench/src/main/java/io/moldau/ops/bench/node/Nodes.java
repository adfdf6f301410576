package io.moldau.ops.bench.node;

/// The nodes that a cell shares with the cells before and after it. Nodes of another kind are removed before the cell
/// starts, because even idle nodes take processor time from the ones that are measured.
public enum Nodes {
    /// The single nodes of [Stage#shared] and [Stage#encrypted].
    SINGLE,
    /// A single node without the topics of earlier cells.
    OWN,
    /// Three nodes.
    CLUSTER,
    /// Three nodes with TLS for clients, between brokers and between controllers.
    TLS_CLUSTER,
    /// Three nodes for consumer groups, whose offsets topic would add 50 partitions to the other cells.
    CLUSTER_WITH_GROUPS
}
