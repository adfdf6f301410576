@NullMarked
package io.moldau.ops.bench.node;

import org.jspecify.annotations.NullMarked;
