package io.moldau.broker.net;

import io.moldau.broker.delayed.Deadlines;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;

/// Puts TLS in front of a connection's other handlers. Functions; nothing of the TLS library is loaded before one
/// of them is called.
final class TlsPipeline {

    private static final long HANDSHAKE_TIMEOUT_MS = 10_000;

    /// How long an ended connection waits to tell its peer so.
    private static final long FAREWELL_MS = 500;

    private TlsPipeline() {}

    static void accept(SocketChannel channel, TlsContexts tls, ConnectionHandler connection, Deadlines clock) {
        begin(channel, tls.accept(channel.alloc()));
        channel.pipeline().addLast(new PacedWriter(tls.readers(), clock::nowNanos), new TlsLogin(tls, connection));
    }

    static void connect(SocketChannel channel, PeerTls tls, String host, int port) {
        begin(channel, tls.connect(channel.alloc(), host, port));
    }

    private static void begin(SocketChannel channel, SslHandler handler) {
        handler.setHandshakeTimeoutMillis(HANDSHAKE_TIMEOUT_MS);
        handler.setCloseNotifyFlushTimeoutMillis(FAREWELL_MS);
        // What comes is decrypted into buffers of its own, so frames are not received in place.
        channel.config().setRecvByteBufAllocator(new ReceiveAllocator());
        channel.pipeline().addLast(handler);
    }
}
