/// The share coordinator (KIP-932): what share groups remember of the partitions they read, in
/// `__share_group_state`, and how other parts of a node ask for it.
@NullMarked
package io.moldau.broker.coordinator.share;

import org.jspecify.annotations.NullMarked;
