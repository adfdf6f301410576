/// The gate's script of raw requests: every advertised API in every version, encoded and decoded by Kafka's classes.
@NullMarked
package io.moldau.ops.parity.protocol;

import org.jspecify.annotations.NullMarked;
