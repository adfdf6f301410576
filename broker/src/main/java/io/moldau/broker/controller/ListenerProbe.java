package io.moldau.broker.controller;

import io.moldau.broker.peer.Reachability;
import io.moldau.common.Endpoint;
import io.moldau.metadata.controller.LivenessProbe;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/// Translates the result of a connection attempt for the controller. A timeout is neither a refusal nor an acceptance.
///
/// @param connect takes the listener and the timeout in milliseconds
public record ListenerProbe(BiFunction<Endpoint, Long, CompletableFuture<Reachability>> connect)
        implements LivenessProbe {

    @Override
    public CompletableFuture<Boolean> isGone(Endpoint listener, long timeoutMs) {
        return connect.apply(listener, timeoutMs).thenApply(seen -> seen == Reachability.REFUSED);
    }

    @Override
    public CompletableFuture<Boolean> accepts(Endpoint listener, long timeoutMs) {
        return connect.apply(listener, timeoutMs).thenApply(seen -> seen == Reachability.ACCEPTS);
    }
}
