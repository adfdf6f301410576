/// A broker's part in the upkeep of deleted topics.
@NullMarked
package io.moldau.broker.component.trash;

import org.jspecify.annotations.NullMarked;
