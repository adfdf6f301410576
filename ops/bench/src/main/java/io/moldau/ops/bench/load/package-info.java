/// Load that costs its generator little: requests are encoded once and sent again from direct memory, answers are read
/// without objects.
@NullMarked
package io.moldau.ops.bench.load;

import org.jspecify.annotations.NullMarked;
