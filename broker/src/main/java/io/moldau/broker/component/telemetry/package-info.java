/// Metrics that clients push (KIP-714).
@NullMarked
package io.moldau.broker.component.telemetry;

import org.jspecify.annotations.NullMarked;
