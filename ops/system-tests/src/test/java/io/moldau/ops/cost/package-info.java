/// What a request costs a node, counted and not timed.
@NullMarked
package io.moldau.ops.cost;

import org.jspecify.annotations.NullMarked;
