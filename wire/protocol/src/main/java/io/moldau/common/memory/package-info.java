/// The node's memory budget, and the share of it for each thing that clients can grow.
@NullMarked
package io.moldau.common.memory;

import org.jspecify.annotations.NullMarked;
