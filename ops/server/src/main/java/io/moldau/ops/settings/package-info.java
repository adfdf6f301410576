/// Where a node's settings come from: properties files and config providers.
@NullMarked
package io.moldau.ops.settings;

import org.jspecify.annotations.NullMarked;
