/// Deleted topics come back.
@NullMarked
package io.moldau.ops.trash;

import org.jspecify.annotations.NullMarked;
