@NullMarked
package io.moldau.ops.bench.load;

import org.jspecify.annotations.NullMarked;
