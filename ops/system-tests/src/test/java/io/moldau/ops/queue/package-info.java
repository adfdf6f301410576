/// Work queues, as Kafka's unmodified share consumer sees them.
@NullMarked
package io.moldau.ops.queue;

import org.jspecify.annotations.NullMarked;
