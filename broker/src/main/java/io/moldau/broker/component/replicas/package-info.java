/// Partitions, replication and moves between log directories.
@NullMarked
package io.moldau.broker.component.replicas;

import org.jspecify.annotations.NullMarked;
