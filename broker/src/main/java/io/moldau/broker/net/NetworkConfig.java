package io.moldau.broker.net;

import java.util.Map;

/// Bounds of the network edge. Byte counts are real memory, not payload.
///
/// @param eventLoops threads that read, serve and answer; 0 means one per core
/// @param maxConnections connections of the whole node (`max.connections`)
/// @param maxConnectionsPerIp connections of one address (`max.connections.per.ip`)
/// @param maxConnectionsPerIpOverrides the same for single addresses or host names
/// @param idleMs a connection without traffic and without open requests for that long is closed
///     (`connections.max.idle.ms`); not positive: never
/// @param requestMaxBytes largest frame accepted (`socket.request.max.bytes`)
/// @param requestMemoryBytes request bytes held by the node at a time, over all connections
///     (`queued.max.request.bytes`, which is unlimited in Kafka by default and here is not); as many again may be
///     held by answers that peers have not taken, before peers that owe some are not served further
/// @param maxRequestsInFlight requests of one connection that may be open at a time; then reading stops
/// @param maxPendingResponseBytes response bytes of one connection that the peer has not taken yet; then reading
///     stops
/// @param receiveBufferBytes `SO_RCVBUF` (`socket.receive.buffer.bytes`), -1 leaves it to the kernel
/// @param sendBufferBytes `SO_SNDBUF` (`socket.send.buffer.bytes`), -1 leaves it to the kernel
/// @param backlog connections the kernel completes before they are accepted (`socket.listen.backlog.size`)
/// @param strangers for those who have not logged in, where that is asked for
public record NetworkConfig(
        int eventLoops,
        int maxConnections,
        int maxConnectionsPerIp,
        Map<String, Integer> maxConnectionsPerIpOverrides,
        long idleMs,
        int requestMaxBytes,
        long requestMemoryBytes,
        int maxRequestsInFlight,
        int maxPendingResponseBytes,
        int receiveBufferBytes,
        int sendBufferBytes,
        int backlog,
        Strangers strangers) {

    /// Bounds of a connection before its login is done.
    ///
    /// @param requestMaxBytes largest frame accepted (`sasl.server.max.receive.size`)
    /// @param loginTimeoutMs how long the login may take (`moldau.login.timeout.ms`)
    public record Strangers(int requestMaxBytes, long loginTimeoutMs) {

        public static final Strangers DEFAULTS = new Strangers(512 * 1024, 30_000L);
    }

    /// Kafka's defaults where Kafka has the setting.
    public static final NetworkConfig DEFAULTS = new NetworkConfig(
            0,
            Integer.MAX_VALUE,
            Integer.MAX_VALUE,
            Map.of(),
            600_000L,
            100 * 1024 * 1024,
            128L * 1024 * 1024,
            100,
            1024 * 1024,
            -1,
            -1,
            50,
            Strangers.DEFAULTS);

    /// With what strangers may do by default.
    public NetworkConfig(
            int eventLoops,
            int maxConnections,
            int maxConnectionsPerIp,
            Map<String, Integer> maxConnectionsPerIpOverrides,
            long idleMs,
            int requestMaxBytes,
            long requestMemoryBytes,
            int maxRequestsInFlight,
            int maxPendingResponseBytes,
            int receiveBufferBytes,
            int sendBufferBytes,
            int backlog) {
        this(
                eventLoops,
                maxConnections,
                maxConnectionsPerIp,
                maxConnectionsPerIpOverrides,
                idleMs,
                requestMaxBytes,
                requestMemoryBytes,
                maxRequestsInFlight,
                maxPendingResponseBytes,
                receiveBufferBytes,
                sendBufferBytes,
                backlog,
                Strangers.DEFAULTS);
    }

    public NetworkConfig {
        maxConnectionsPerIpOverrides = Map.copyOf(maxConnectionsPerIpOverrides);
    }

    /// With a limit on requests of at least `bytes`.
    public NetworkConfig withRequestsOfAtLeast(int bytes) {
        return new NetworkConfig(
                eventLoops,
                maxConnections,
                maxConnectionsPerIp,
                maxConnectionsPerIpOverrides,
                idleMs,
                Math.max(requestMaxBytes, bytes),
                requestMemoryBytes,
                maxRequestsInFlight,
                maxPendingResponseBytes,
                receiveBufferBytes,
                sendBufferBytes,
                backlog,
                strangers);
    }
}
