package io.moldau.broker.net;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/// A TLS handshake in memory, which shows whether key, cipher suites and protocols fit together before a client does.
final class TrialHandshake {

    /// A handshake has at most three round trips.
    private static final int MAX_ROUNDS = 8;

    private @Nullable Throwable failure;

    private TrialHandshake() {}

    /// @return why it fails; null if it succeeds
    static @Nullable String failure(SslContext server, SslContext client, String protocol) {
        return new TrialHandshake().run(server, client, protocol);
    }

    private @Nullable String run(SslContext server, SslContext client, String protocol) {
        SslHandler accepting = server.newHandler(UnpooledByteBufAllocator.DEFAULT);
        // A node's own certificate need not be one that it accepts from clients.
        accepting.engine().setNeedClientAuth(false);
        SslHandler connecting = client.newHandler(UnpooledByteBufAllocator.DEFAULT);
        connecting.engine().setEnabledProtocols(new String[] {protocol});
        EmbeddedChannel serverEnd = channel(accepting);
        EmbeddedChannel clientEnd = channel(connecting);
        try {
            for (int round = 0; round < MAX_ROUNDS && failure == null; round++) {
                deliver(clientEnd, serverEnd);
                deliver(serverEnd, clientEnd);
            }
            if (accepting.handshakeFuture().isSuccess()
                    && connecting.handshakeFuture().isSuccess()) {
                return null;
            }
            Throwable cause =
                    failure != null ? failure : connecting.handshakeFuture().cause();
            return cause == null ? "the handshake does not end" : String.valueOf(cause.getMessage());
        } finally {
            serverEnd.finishAndReleaseAll();
            clientEnd.finishAndReleaseAll();
        }
    }

    private EmbeddedChannel channel(SslHandler handler) {
        var channel = new EmbeddedChannel();
        channel.config().setAllocator(UnpooledByteBufAllocator.DEFAULT);
        channel.pipeline().addLast(handler, new ChannelInboundHandlerAdapter() {
            @Override
            public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
                if (failure == null) {
                    failure = cause.getCause() == null ? cause : cause.getCause();
                }
            }
        });
        return channel;
    }

    private static void deliver(EmbeddedChannel from, EmbeddedChannel to) {
        while (to.isOpen() && !from.outboundMessages().isEmpty()) {
            to.writeInbound(from.<Object>readOutbound());
        }
    }

    /// Trusts exactly one certificate, whatever its dates and issuer: those are not on trial.
    record Pinned(X509Certificate certificate) implements X509TrustManager {

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            if (!chain[0].equals(certificate)) {
                throw new CertificateException("another certificate than the listener's");
            }
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            throw new CertificateException("a trial has no client certificates");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
