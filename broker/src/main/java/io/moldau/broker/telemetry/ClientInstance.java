package io.moldau.broker.telemetry;

import io.moldau.broker.request.ClientSoftware;
import io.moldau.common.Uuid;

/// One producer, consumer or admin client of an application, as subscriptions select it.
///
/// @param id drawn by a broker when the client asked for the first time, and its own for as long as it lives
/// @param clientId empty if the client has none; cut after [#LONGEST_CLIENT_ID] characters
/// @param address without port
public record ClientInstance(Uuid id, String clientId, ClientSoftware software, String address, int port) {

    /// Nobody's name; a request may carry 32 KiB of it.
    static final int LONGEST_CLIENT_ID = 256;

    public ClientInstance {
        clientId = clientId.length() <= LONGEST_CLIENT_ID ? clientId : clientId.substring(0, LONGEST_CLIENT_ID);
    }
}
