/// Produce, Fetch and the other APIs on records.
@NullMarked
package io.moldau.broker.component.data;

import org.jspecify.annotations.NullMarked;
