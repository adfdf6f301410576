package io.moldau.broker.api.controller;

import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.request.LateAnswer;
import io.moldau.broker.request.RequestContext;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.Failures;
import io.moldau.metadata.channel.NodeToController;
import io.moldau.metadata.controller.ControllerContext;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.wire.protocol.Message;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Hands a client's request to the active controller, with the client's name. The response waits until this
/// node's metadata shows the change, since the client's next request is served from that metadata.
public final class Forwarder {

    private static final Logger LOG = LoggerFactory.getLogger(Forwarder.class);

    /// How long after a request's arrival its response may wait for that. A change that another one overwrites at once
    /// never shows.
    static final long VISIBLE_WAIT_MS = 5_000;

    private final NodeToController controller;
    private final MetadataCache cache;
    private final VisibleChanges changes;

    /// @param tokenSecret `delegation.token.secret.key`, if set
    public Forwarder(NodeToController controller, MetadataCache cache, @Nullable String tokenSecret) {
        this.controller = controller;
        this.cache = cache;
        this.changes = new VisibleChanges(tokenSecret);
    }

    /// @param timeoutMs how long the client waits, counted from when its request arrived
    /// @param onAnswer takes the controller's response; runs on a thread of the controller, the metadata loader or
    ///     the timer, so it must not block
    /// @param onFailure takes the reason why there is none, on such a thread too
    public void forward(
            RequestContext context,
            Message request,
            long timeoutMs,
            Consumer<Message> onAnswer,
            Consumer<ApiException> onFailure) {
        long deadlineNanos = deadline(context, timeoutMs);
        controller
                .forward(
                        new ControllerContext(
                                context.principal(),
                                context.clientId(),
                                context.clientAddress(),
                                context.apiVersion(),
                                deadlineNanos),
                        request)
                .whenComplete((answer, failure) -> LateAnswer.give(context, () -> {
                    if (failure != null) {
                        onFailure.accept(asApiException(context, failure));
                        return;
                    }
                    Predicate<MetadataImage> visible = changes.condition(request, answer, cache.image());
                    if (visible == null) {
                        onAnswer.accept(answer);
                    } else {
                        cache.whenImage(
                                visible,
                                deadline(context, Math.min(timeoutMs, VISIBLE_WAIT_MS)),
                                _ -> LateAnswer.give(context, () -> onAnswer.accept(answer)));
                    }
                }));
    }

    static long deadline(RequestContext context, long timeoutMs) {
        return context.receivedNanos() + TimeUnit.MILLISECONDS.toNanos(Math.max(0, timeoutMs));
    }

    private static ApiException asApiException(RequestContext context, Throwable failure) {
        Throwable cause = Failures.cause(failure);
        if (cause instanceof ApiException api) {
            return api;
        }
        LOG.error("request to the controller failed apiKey={}", context.apiKey(), cause);
        return new ApiException(Errors.UNKNOWN_SERVER_ERROR);
    }
}
