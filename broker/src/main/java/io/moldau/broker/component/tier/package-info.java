/// Tiered storage: uploads closed segments to the object store, reads them back, and deletes what has expired.
@NullMarked
package io.moldau.broker.component.tier;

import org.jspecify.annotations.NullMarked;
