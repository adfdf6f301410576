package io.moldau.broker.api.telemetry;

import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.broker.request.RequestTasks;
import io.moldau.broker.telemetry.ClientInstance;
import io.moldau.broker.telemetry.ClientMetrics;
import io.moldau.broker.telemetry.ClientMetricsReceiver;
import io.moldau.broker.telemetry.ClientSessions;
import io.moldau.broker.telemetry.ClientSessions.Push;
import io.moldau.broker.telemetry.ClientSessions.Pushed;
import io.moldau.broker.telemetry.PushedMetrics;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.common.time.Time;
import io.moldau.wire.message.PushTelemetryRequestData;
import io.moldau.wire.message.PushTelemetryResponseData;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.record.Compression;
import io.moldau.wire.record.DecompressionLimitException;
import java.util.concurrent.Executor;

/// PushTelemetry, version 0: metrics of a client, as it was asked for them (KIP-714). Everybody may push what a
/// subscription wants from him.
final class PushTelemetryHandler implements RequestHandler<PushTelemetryRequestData> {

    private final ClientSessions sessions;
    private final MetadataCache cache;
    private final Time time;
    private final int maxBytes;
    private final ClientMetricsReceiver receiver;
    private final Executor readers;

    /// @param readers decompress and read what was pushed, which may take milliseconds
    PushTelemetryHandler(
            ClientSessions sessions,
            MetadataCache cache,
            Time time,
            int maxBytes,
            ClientMetricsReceiver receiver,
            Executor readers) {
        this.sessions = sessions;
        this.cache = cache;
        this.time = time;
        this.maxBytes = maxBytes;
        this.receiver = receiver;
        this.readers = readers;
    }

    @Override
    public void handle(RequestContext context, PushTelemetryRequestData request) {
        if (request.clientInstanceId().equals(Uuid.ZERO)) {
            context.respond(answer(Errors.INVALID_REQUEST));
            return;
        }
        ClientInstance client = Clients.of(context, request.clientInstanceId());
        Pushed pushed = sessions.pushes(
                client,
                new Push(request.subscriptionId(), request.compressionType(), request.terminating()),
                cache.image().configs(),
                time.nanoseconds());
        Errors error = switch (pushed.verdict()) {
            case ENDED -> Errors.INVALID_REQUEST;
            case TOO_EARLY -> Errors.THROTTLING_QUOTA_EXCEEDED;
            case UNKNOWN_SUBSCRIPTION -> Errors.UNKNOWN_SUBSCRIPTION_ID;
            case UNKNOWN_COMPRESSION -> Errors.UNSUPPORTED_COMPRESSION_TYPE;
            case ACCEPTED -> request.metrics().length > maxBytes ? Errors.TELEMETRY_TOO_LARGE : Errors.NONE;
        };
        if (error == Errors.NONE && request.metrics().length > 0) {
            RequestTasks.answer(readers, context, () -> answer(take(client, pushed, request)));
        } else {
            context.respond(answer(error));
        }
    }

    private Errors take(ClientInstance client, Pushed pushed, PushTelemetryRequestData request) {
        ClientMetrics metrics;
        try {
            metrics = PushedMetrics.read(
                    request.metrics(), Compression.forId(request.compressionType()), maxBytes, pushed.wanted());
        } catch (DecompressionLimitException e) {
            return Errors.TELEMETRY_TOO_LARGE;
        } catch (MalformedMessageException e) {
            return Errors.INVALID_RECORD;
        }
        receiver.pushed(client, metrics, pushed.wanted().intervalMs(), request.terminating());
        return Errors.NONE;
    }

    private static PushTelemetryResponseData answer(Errors error) {
        return new PushTelemetryResponseData().setErrorCode(error.code());
    }
}
