/// SASL/GSSAPI (RFC 4752): logging in by Kerberos, at both ends, over the JDK's own Kerberos.
@NullMarked
package io.moldau.broker.sasl.kerberos;

import org.jspecify.annotations.NullMarked;
