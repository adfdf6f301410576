package io.moldau.broker.net;

import io.moldau.broker.sasl.PeerExchange;
import io.moldau.broker.sasl.PeerExchange.PeerLoginException;
import io.moldau.broker.sasl.PeerMechanism;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.wire.message.SaslAuthenticateRequestData;
import io.moldau.wire.message.SaslAuthenticateResponseData;
import io.moldau.wire.message.SaslHandshakeRequestData;
import io.moldau.wire.message.SaslHandshakeResponseData;
import io.moldau.wire.protocol.Message;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/// Logs this node in at others by SASL (KIP-43, KIP-152). Thread-safe.
///
/// @param work where passwords are hashed or tickets got, which takes longer than an event loop may spend
record PeerLogin(PeerMechanism mechanism, Executor work) {

    static final short HANDSHAKE_VERSION = 1;
    static final short AUTHENTICATE_VERSION = 2;

    /// One connection, which carries nothing else meanwhile.
    interface Wire {

        <R extends Message> CompletableFuture<R> ask(short version, Message request, Class<R> response);
    }

    /// Logs in once.
    ///
    /// @param host the other node's
    /// @return how long the session lasts, in milliseconds, 0 for ever; fails with [ApiException] if the other node
    /// refuses, or cannot prove that it knows this one
    CompletableFuture<Long> run(String host, Wire wire) {
        PeerExchange exchange = mechanism.begin(host);
        return wire.ask(
                        HANDSHAKE_VERSION,
                        new SaslHandshakeRequestData().setMechanism(mechanism.name()),
                        SaslHandshakeResponseData.class)
                .thenCompose(answer -> {
                    Errors error = Errors.forCode(answer.errorCode());
                    if (error != Errors.NONE) {
                        throw new ApiException(
                                error,
                                error == Errors.UNSUPPORTED_SASL_MECHANISM
                                        ? "it supports " + String.join(", ", answer.mechanisms()) + " and not "
                                                + mechanism.name()
                                        : "that listener does not use SASL");
                    }
                    return step(wire, exchange, new byte[0]);
                });
    }

    private CompletableFuture<Long> step(Wire wire, PeerExchange exchange, byte[] challenge) {
        return CompletableFuture.supplyAsync(() -> next(exchange, challenge), work)
                .thenCompose(message -> wire.ask(
                        AUTHENTICATE_VERSION,
                        new SaslAuthenticateRequestData().setAuthBytes(message),
                        SaslAuthenticateResponseData.class))
                .thenCompose(answer -> {
                    if (answer.errorCode() != Errors.NONE.code()) {
                        throw new ApiException(
                                Errors.forCode(answer.errorCode()), String.valueOf(answer.errorMessage()));
                    }
                    if (!exchange.isLast()) {
                        return step(wire, exchange, answer.authBytes());
                    }
                    finish(exchange, answer.authBytes());
                    return CompletableFuture.completedFuture(answer.sessionLifetimeMs());
                });
    }

    private static byte[] next(PeerExchange exchange, byte[] challenge) {
        try {
            return exchange.next(challenge);
        } catch (PeerLoginException e) {
            throw new CompletionException(asApiException(e));
        }
    }

    private static void finish(PeerExchange exchange, byte[] answer) {
        try {
            exchange.finish(answer);
        } catch (PeerLoginException e) {
            throw new CompletionException(asApiException(e));
        }
    }

    private static ApiException asApiException(PeerLoginException e) {
        return new ApiException(Errors.SASL_AUTHENTICATION_FAILED, String.valueOf(e.getMessage()));
    }
}
