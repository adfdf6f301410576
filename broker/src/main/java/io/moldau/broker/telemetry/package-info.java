/// Metrics that clients push (KIP-714): who is asked for what, when, and what the bytes say. Knows no requests'
/// answers and no network.
@NullMarked
package io.moldau.broker.telemetry;

import org.jspecify.annotations.NullMarked;
