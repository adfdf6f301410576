/// Fails the build when a released command, flag, setting, metric, route or JSON field disappears.
@NullMarked
package io.moldau.ops.compatibility;

import org.jspecify.annotations.NullMarked;
