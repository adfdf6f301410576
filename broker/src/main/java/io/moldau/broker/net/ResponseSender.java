package io.moldau.broker.net;

import io.moldau.broker.request.RequestMetrics;
import io.moldau.wire.message.SaslAuthenticateResponseData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.ErrorCodes;
import io.moldau.wire.protocol.Message;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Writes the answers of one connection, many in one flush, and counts what the peer has not taken yet.
///
/// Owned by the connection's event loop.
final class ResponseSender {

    private final ChannelHandlerContext context;
    private final ResponseEncoder encoder;
    private final AnsweredErrors errors;
    private final UnsentMemory unsent;
    private final Runnable whenTaken;

    /// What this connection adds to the count of unsent bytes.
    private long unsentBytes;

    private boolean drainAwaited;

    /// @param whenTaken called when a peer that was behind has taken what it was sent
    ResponseSender(ChannelHandlerContext context, RequestMetrics metrics, UnsentMemory unsent, Runnable whenTaken) {
        this.context = context;
        this.encoder = new ResponseEncoder(context.alloc(), unsent.largestEncodedBytes());
        this.errors = new AnsweredErrors(metrics);
        this.unsent = unsent;
        this.whenTaken = whenTaken;
    }

    /// Adds the answer of a request; it leaves with the next [#flush].
    ///
    /// @return its size
    /// @throws IOException if its records cannot be read; nothing more may then be sent
    int add(ServerRequest request, Message response) throws IOException {
        ApiKey api = request.api();
        if (api == null) {
            return encoder.encode(request.correlationId(), response);
        }
        int bytes = request.isBare()
                ? encoder.encodeBare((SaslAuthenticateResponseData) response)
                : encoder.encode(api, request.apiVersion(), request.correlationId(), response);
        errors.api = api;
        response.errorCodes(errors);
        return bytes;
    }

    /// Bytes added since the last flush.
    long unflushed() {
        return encoder.unflushed();
    }

    /// Whether the peer had not taken everything when it was written to last.
    boolean isPeerBehind() {
        return unsentBytes > 0;
    }

    /// Changes whenever the peer has read something.
    long progress() {
        ChannelOutboundBuffer outbound = context.channel().unsafe().outboundBuffer();
        return outbound == null ? 0 : outbound.totalPendingWriteBytes() - outbound.currentProgress();
    }

    /// Sends what was added since the last call. False if that was nothing.
    boolean flush() {
        if (!encoder.flush(context)) {
            return false;
        }
        ChannelOutboundBuffer outbound = context.channel().unsafe().outboundBuffer();
        long left = outbound == null ? 0 : outbound.totalPendingWriteBytes();
        if (left > 0) { // hardly ever: the socket takes everything
            owe(left);
            awaitDrain();
        }
        return true;
    }

    private void awaitDrain() {
        if (drainAwaited) {
            return;
        }
        drainAwaited = true;
        context.write(Unpooled.EMPTY_BUFFER).addListener(sent -> {
            drainAwaited = false;
            owe(0);
            if (sent.isSuccess()) {
                whenTaken.run();
            }
        });
        context.flush();
    }

    /// The peer has so many bytes to take. More may be under way behind those that are waited for; they are counted
    /// at the next flush.
    private void owe(long bytes) {
        unsent.add(bytes - unsentBytes);
        unsentBytes = bytes;
    }

    /// Gives up what was not sent.
    void close() {
        encoder.close();
        owe(0);
    }

    /// Counts the errors in the answers of this connection. One object for all of them.
    private static final class AnsweredErrors implements ErrorCodes {
        private final RequestMetrics metrics;
        private @Nullable ApiKey api;

        AnsweredErrors(RequestMetrics metrics) {
            this.metrics = metrics;
        }

        @Override
        public void add(short code) {
            metrics.errorAnswered(Objects.requireNonNull(api), code);
        }
    }
}
