/// Turns a node's settings into those of its parts.
@NullMarked
package io.moldau.broker.settings;

import org.jspecify.annotations.NullMarked;
