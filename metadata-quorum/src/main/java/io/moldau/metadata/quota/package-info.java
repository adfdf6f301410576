/// Which quota applies to whom, and what is left of it. Pure.
@NullMarked
package io.moldau.metadata.quota;

import org.jspecify.annotations.NullMarked;
