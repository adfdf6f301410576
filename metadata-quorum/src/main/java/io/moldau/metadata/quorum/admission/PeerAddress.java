package io.moldau.metadata.quorum.admission;

import io.moldau.metadata.message.ControllerAddress;

/// Where a controller listens.
public record PeerAddress(String host, int port) {

    static PeerAddress of(ControllerAddress address) {
        return new PeerAddress(address.getHost(), address.getPort());
    }

    ControllerAddress toMessage(int controllerId) {
        return ControllerAddress.newBuilder()
                .setControllerId(controllerId)
                .setHost(host)
                .setPort(port)
                .build();
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
