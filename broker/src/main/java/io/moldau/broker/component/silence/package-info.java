/// Reports brokers that have stopped responding to this one, and notices when this one is isolated.
@NullMarked
package io.moldau.broker.component.silence;

import org.jspecify.annotations.NullMarked;
