package io.moldau.broker.api.telemetry;

import io.moldau.broker.request.RequestContext;
import io.moldau.broker.telemetry.ClientInstance;
import io.moldau.common.Uuid;
import java.util.Objects;

/// Makes out which client instance sent a request.
final class Clients {

    private Clients() {}

    static ClientInstance of(RequestContext context, Uuid id) {
        return new ClientInstance(
                id,
                Objects.requireNonNullElse(context.clientId(), ""),
                context.software(),
                context.clientAddress(),
                context.clientPort());
    }
}
