package io.moldau.metadata.balance;

/// One aim of the balancer. It changes nothing in a model that it has just run on, and does not undo the goals
/// before it.
interface Goal {

    void apply(ClusterModel cluster);
}
