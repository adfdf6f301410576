/// Moldau beside another broker on one machine: nodes in turn, identical load, medians and ratios.
@NullMarked
package io.moldau.ops.bench;

import org.jspecify.annotations.NullMarked;
