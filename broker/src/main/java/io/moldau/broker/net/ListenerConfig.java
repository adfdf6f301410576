package io.moldau.broker.net;

import org.jspecify.annotations.Nullable;

/// One address this node accepts connections on. Port 0 takes any free port.
///
/// @param tls what its connections are encrypted by; null if they are not
public record ListenerConfig(
        String name,
        String securityProtocol,
        String host,
        int port,
        @Nullable TlsContexts tls,
        ListenerLimits limits) {

    /// One without TLS.
    public ListenerConfig(String name, String securityProtocol, String host, int port) {
        this(name, securityProtocol, host, port, null);
    }

    /// One without limits of its own.
    public ListenerConfig(String name, String securityProtocol, String host, int port, @Nullable TlsContexts tls) {
        this(name, securityProtocol, host, port, tls, ListenerLimits.NONE);
    }

    /// Whether who connects has to log in.
    boolean hasSasl() {
        return securityProtocol.startsWith("SASL");
    }
}
