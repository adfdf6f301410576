/// What streams groups are made of (KIP-1071): their tasks, members and topologies, which topics these need, and who
/// gets what. Values and pure functions.
@NullMarked
package io.moldau.broker.coordinator.group.streams;

import org.jspecify.annotations.NullMarked;
