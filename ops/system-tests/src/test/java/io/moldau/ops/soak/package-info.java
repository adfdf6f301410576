/// What a cluster uses over a long time, and as its load grows.
@NullMarked
package io.moldau.ops.soak;

import org.jspecify.annotations.NullMarked;
