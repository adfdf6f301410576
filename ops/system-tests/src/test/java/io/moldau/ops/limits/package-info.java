/// Nodes that are driven to the limits of their memory, and beyond.

@NullMarked
package io.moldau.ops.limits;

import org.jspecify.annotations.NullMarked;
