package io.moldau.broker.api.telemetry;

import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.replica.Mailbox;
import io.moldau.broker.request.RequestRouter;
import io.moldau.broker.telemetry.ClientMetricsReceiver;
import io.moldau.broker.telemetry.ClientSessions;
import io.moldau.common.FaultHandler;
import io.moldau.common.time.Time;
import io.moldau.wire.message.GetTelemetrySubscriptionsRequestData;
import io.moldau.wire.message.PushTelemetryRequestData;
import io.moldau.wire.protocol.ApiKey;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/// Puts the APIs of client telemetry into a broker's router.
public final class TelemetryApis {

    private TelemetryApis() {}

    /// What they need of the node they run in.
    ///
    /// @param random draws ids of clients
    /// @param maxBytes `telemetry.max.bytes`
    /// @param background reads what was pushed, one push at a time
    public record Services(
            MetadataCache cache,
            Time time,
            RandomGenerator random,
            int maxBytes,
            ClientMetricsReceiver receiver,
            Executor background,
            FaultHandler faults) {}

    public static void register(RequestRouter.Builder router, Services services) {
        ClientSessions sessions = new ClientSessions();
        // A push takes more memory once it is unpacked than request memory counts: so only one at a time is.
        Mailbox turns = new Mailbox(services.faults());
        Executor readers = task -> services.background().execute(() -> turns.submit(task));
        router.on(
                        ApiKey.GET_TELEMETRY_SUBSCRIPTIONS,
                        GetTelemetrySubscriptionsRequestData.class,
                        new GetTelemetrySubscriptionsHandler(
                                sessions, services.cache(), services.time(), services.random(), services.maxBytes()))
                .on(
                        ApiKey.PUSH_TELEMETRY,
                        PushTelemetryRequestData.class,
                        new PushTelemetryHandler(
                                sessions,
                                services.cache(),
                                services.time(),
                                services.maxBytes(),
                                services.receiver(),
                                readers));
    }
}
