/// Raises hazards for partitions that are online but do not serve all of their records.
@NullMarked
package io.moldau.broker.component.health;

import org.jspecify.annotations.NullMarked;
