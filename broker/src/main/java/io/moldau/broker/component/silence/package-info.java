/// Finds brokers that have stopped responding to this one, and reports them to the controller.
@NullMarked
package io.moldau.broker.component.silence;

import org.jspecify.annotations.NullMarked;
