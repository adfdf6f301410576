/// Nodes in processes of their own on volumes that run full.
@NullMarked
package io.moldau.ops.space;

import org.jspecify.annotations.NullMarked;
