/// What TLS needs besides the protocol itself: keys and certificates from files and settings, when to take new
/// ones, and who a certificate speaks of. Knows no network.
@NullMarked
package io.moldau.broker.tls;

import org.jspecify.annotations.NullMarked;
