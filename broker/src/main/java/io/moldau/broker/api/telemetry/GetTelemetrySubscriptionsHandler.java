package io.moldau.broker.api.telemetry;

import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.broker.telemetry.ClientInstance;
import io.moldau.broker.telemetry.ClientSessions;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.common.time.Time;
import io.moldau.wire.message.GetTelemetrySubscriptionsRequestData;
import io.moldau.wire.message.GetTelemetrySubscriptionsResponseData;
import io.moldau.wire.record.Compression;
import java.util.List;
import java.util.random.RandomGenerator;

/// GetTelemetrySubscriptions, version 0: what a client is to push (KIP-714). Everybody may ask, as in Kafka.
final class GetTelemetrySubscriptionsHandler implements RequestHandler<GetTelemetrySubscriptionsRequestData> {

    /// Best first: clients take the first one they have.
    private static final List<Byte> COMPRESSIONS =
            List.of((byte) Compression.ZSTD.id(), (byte) Compression.LZ4.id(), (byte) Compression.GZIP.id(), (byte)
                    Compression.SNAPPY.id());

    private final ClientSessions sessions;
    private final MetadataCache cache;
    private final Time time;
    private final RandomGenerator random;
    private final int maxBytes;

    GetTelemetrySubscriptionsHandler(
            ClientSessions sessions, MetadataCache cache, Time time, RandomGenerator random, int maxBytes) {
        this.sessions = sessions;
        this.cache = cache;
        this.time = time;
        this.random = random;
        this.maxBytes = maxBytes;
    }

    @Override
    public void handle(RequestContext context, GetTelemetrySubscriptionsRequestData request) {
        Uuid id = request.clientInstanceId().equals(Uuid.ZERO) ? Uuid.random(random) : request.clientInstanceId();
        ClientInstance client = Clients.of(context, id);
        ClientSessions.Asked asked = sessions.asks(client, cache.image().configs(), time.nanoseconds());
        if (asked.tooEarly()) {
            context.respond(
                    new GetTelemetrySubscriptionsResponseData().setErrorCode(Errors.THROTTLING_QUOTA_EXCEEDED.code()));
            return;
        }
        // Cumulative sums: a push that is lost takes nothing with it, and they are what Prometheus wants.
        context.respond(new GetTelemetrySubscriptionsResponseData()
                .setClientInstanceId(id)
                .setSubscriptionId(asked.wanted().subscriptionId())
                .setAcceptedCompressionTypes(COMPRESSIONS)
                .setPushIntervalMs(asked.wanted().intervalMs())
                .setTelemetryMaxBytes(maxBytes)
                .setDeltaTemporality(false)
                .setRequestedMetrics(asked.wanted().metrics()));
    }
}
