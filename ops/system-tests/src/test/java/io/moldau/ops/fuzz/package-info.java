/// Drives a whole node with well-formed requests and settings whose values are hostile.
@NullMarked
package io.moldau.ops.fuzz;

import org.jspecify.annotations.NullMarked;
