/// Conditions that put acknowledged data at risk, or that a node cannot resolve without an operator.
@NullMarked
package io.moldau.common.hazard;

import org.jspecify.annotations.NullMarked;
