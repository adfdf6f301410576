/// Logging in by SASL: where a connection stands, the mechanisms at both ends, and how guessing is slowed. Knows no
/// socket and no request.
@NullMarked
package io.moldau.broker.sasl;

import org.jspecify.annotations.NullMarked;
