/// The nodes of a comparison: how each kind is started, and what its processes use.
@NullMarked
package io.moldau.ops.bench.node;

import org.jspecify.annotations.NullMarked;
