/// Handlers of client telemetry (KIP-714).
@NullMarked
package io.moldau.broker.api.telemetry;

import org.jspecify.annotations.NullMarked;
