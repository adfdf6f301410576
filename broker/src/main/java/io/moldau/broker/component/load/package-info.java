/// What a broker measures for the balancer, and reports to the active controller.
@NullMarked
package io.moldau.broker.component.load;

import org.jspecify.annotations.NullMarked;
