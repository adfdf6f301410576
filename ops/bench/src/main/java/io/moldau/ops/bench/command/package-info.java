/// `moldau bench`, which the command line finds as an `ExtraCommand`.
@NullMarked
package io.moldau.ops.bench.command;

import org.jspecify.annotations.NullMarked;
