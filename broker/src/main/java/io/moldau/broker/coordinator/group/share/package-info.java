/// Share groups of KIP-932 as values: who is in a group, and which partitions it keeps state of. Immutable and pure.
@NullMarked
package io.moldau.broker.coordinator.group.share;

import org.jspecify.annotations.NullMarked;
