/// Many who want nothing good, and one client between them.
@NullMarked
package io.moldau.ops.crowd;

import org.jspecify.annotations.NullMarked;
