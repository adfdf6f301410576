package io.moldau.broker.tls;

import io.moldau.broker.config.ListenerSettings;
import io.moldau.broker.config.NodeConfig;
import io.moldau.common.Endpoint;
import java.util.ArrayList;
import java.util.List;

/// A listener of the cluster whose connections are encrypted, as far as this node has to do with it.
///
/// @param accepts whether this node accepts connections there; else it only makes some
/// @param sasl whether clients log in there by SASL
public record TlsListener(ListenerSettings settings, boolean accepts, boolean sasl) {

    /// Those of a node: its own, and the controllers'.
    public static List<TlsListener> of(NodeConfig config) {
        List<Endpoint> endpoints = new ArrayList<>(config.listeners());
        Endpoint controllers = config.controllerListener();
        boolean own = endpoints.stream().anyMatch(it -> it.listenerName().equals(controllers.listenerName()));
        if (!own) {
            endpoints.add(controllers);
        }
        List<TlsListener> listeners = new ArrayList<>();
        for (Endpoint endpoint : endpoints) {
            if (isEncrypted(endpoint)) {
                listeners.add(new TlsListener(
                        config.listener(endpoint.listenerName()),
                        own || endpoint != controllers,
                        endpoint.securityProtocol().startsWith("SASL_")));
            }
        }
        return listeners;
    }

    /// Whether connections to the listener speak TLS.
    public static boolean isEncrypted(Endpoint listener) {
        return listener.securityProtocol().endsWith("SSL");
    }
}
