/// What is measured: a class for each kind of load, and the list of all cells.
@NullMarked
package io.moldau.ops.bench.cell;

import org.jspecify.annotations.NullMarked;
