/// The component of tiered storage.
@NullMarked
package io.moldau.broker.component.tier;

import org.jspecify.annotations.NullMarked;
