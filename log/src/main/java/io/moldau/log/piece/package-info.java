/// Ranges of a partition's records as objects in a store.
@NullMarked
package io.moldau.log.piece;

import org.jspecify.annotations.NullMarked;
