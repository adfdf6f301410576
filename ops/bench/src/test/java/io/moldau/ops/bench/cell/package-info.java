@NullMarked
package io.moldau.ops.bench.cell;

import org.jspecify.annotations.NullMarked;
