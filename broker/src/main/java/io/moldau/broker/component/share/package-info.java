/// Delivery of records to share groups.
@NullMarked
package io.moldau.broker.component.share;

import org.jspecify.annotations.NullMarked;
