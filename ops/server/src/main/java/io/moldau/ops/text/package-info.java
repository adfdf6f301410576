/// Makes text that clients chose safe for terminals and log files.
@NullMarked
package io.moldau.ops.text;

import org.jspecify.annotations.NullMarked;
