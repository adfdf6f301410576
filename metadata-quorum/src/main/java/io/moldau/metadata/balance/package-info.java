/// The decisions of the balancer: which replicas and leaders move, how fast, and which brokers are slow. Pure.
///
/// [BalancePlanner] builds a [ClusterModel] and lets each [Goal] change it. The controller's `Balancer` runs the
/// planner and starts the moves.
@NullMarked
package io.moldau.metadata.balance;

import org.jspecify.annotations.NullMarked;
