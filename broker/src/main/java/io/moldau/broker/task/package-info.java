/// The threads of a node behind one interface, so that the simulator can run the same background work step by step.
@NullMarked
package io.moldau.broker.task;

import org.jspecify.annotations.NullMarked;
