@NullMarked
package io.moldau.ops.bench;

import org.jspecify.annotations.NullMarked;
