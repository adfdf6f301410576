package io.moldau.broker.net;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;

/// Tells an accepted connection who its client's certificate speaks of, before the first request. Owned by the
/// connection's event loop.
final class TlsLogin extends ChannelInboundHandlerAdapter {

    private final TlsContexts tls;
    private final ConnectionHandler connection;

    TlsLogin(TlsContexts tls, ConnectionHandler connection) {
        this.tls = tls;
        this.connection = connection;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
        if (event instanceof SslHandshakeCompletionEvent handshake) {
            if (handshake.isSuccess()) {
                logIn(ctx);
            } else if (handshake.cause() instanceof SslHandshakeTimeoutException) {
                // All other failures arrive as exceptions too, but for one: a peer that left without a word, as a probe
                // does.
                ctx.fireExceptionCaught(handshake.cause());
            }
        }
        super.userEventTriggered(ctx, event);
    }

    private void logIn(ChannelHandlerContext ctx) {
        if (tls.isSasl()) {
            return;
        }
        String subject;
        try {
            subject = ctx.pipeline()
                    .get(SslHandler.class)
                    .engine()
                    .getSession()
                    .getPeerPrincipal()
                    .getName();
        } catch (SSLPeerUnverifiedException e) {
            return; // no certificate was asked for, or none was shown: nobody in particular
        }
        String name = tls.rules().nameOf(subject);
        if (name == null) {
            ctx.fireExceptionCaught(
                    new SSLException("no rule of ssl.principal.mapping.rules matches the certificate of " + subject));
        } else {
            connection.authenticatedAs("User:" + name);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        ctx.fireExceptionCaught(unwrapped(cause));
    }

    /// What went wrong inside the decoder.
    static Throwable unwrapped(Throwable failure) {
        return failure instanceof DecoderException && failure.getCause() != null ? failure.getCause() : failure;
    }
}
