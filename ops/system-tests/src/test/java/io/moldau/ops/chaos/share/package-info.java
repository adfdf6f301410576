/// Members of a share group that fail in every way, and the check of what they were given.
@NullMarked
package io.moldau.ops.chaos.share;

import org.jspecify.annotations.NullMarked;
