/// Data directories and clusters of the previous release, taken over by this one.
@NullMarked
package io.moldau.ops.upgrade;

import org.jspecify.annotations.NullMarked;
