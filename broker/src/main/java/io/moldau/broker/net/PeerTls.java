package io.moldau.broker.net;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslHandler;

/// What encrypts connections that this node makes. Thread-safe.
@FunctionalInterface
public interface PeerTls {

    /// For one connection.
    SslHandler connect(ByteBufAllocator allocator, String host, int port);
}
