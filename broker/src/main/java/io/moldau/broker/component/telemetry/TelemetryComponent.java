package io.moldau.broker.component.telemetry;

import io.moldau.broker.api.telemetry.TelemetryApis;
import io.moldau.broker.component.Component;
import io.moldau.broker.component.NodeContext;
import io.moldau.broker.config.ObservationKeys;
import io.moldau.broker.request.RequestRouter;
import io.moldau.broker.telemetry.ClientMetricsReceiver;

/// Asks clients for their metrics, and hands what they push to `receiver`.
public record TelemetryComponent(NodeContext node, ClientMetricsReceiver receiver) implements Component {
    @Override
    public void addRoutes(RequestRouter.Builder routes) {
        TelemetryApis.register(
                routes,
                new TelemetryApis.Services(
                        node.cache(),
                        node.time(),
                        node.platform().random(),
                        node.config().get(ObservationKeys.TELEMETRY_MAX_BYTES),
                        receiver,
                        node.background(),
                        node.faults()));
    }
}
