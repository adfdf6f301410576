package io.moldau.broker.net;

import io.moldau.common.memory.MemoryUse;
import org.jspecify.annotations.Nullable;

/// The pools that the requests of one connection count in: that of unauthenticated peers until its login is done,
/// then those of clients, or those of nodes. Owned by the connection's event loop, except for [#release].
final class ConnectionMemory {
    /// A million elements. A request is handled on its event loop, and a larger heap does not make that faster.
    private static final long LARGEST_DECODED_BYTES = 256L << 20;

    private final NetworkMemory network;
    private NetworkMemory.Pools pools;
    private boolean stranger;

    ConnectionMemory(NetworkMemory network, boolean isStranger) {
        this.network = network;
        this.pools = network.clients;
        this.stranger = isStranger;
    }

    /// Whether nobody has logged in yet, so that there is less of everything.
    boolean isStrangers() {
        return stranger;
    }

    /// To be called when nothing is reserved.
    void leaveStrangers() {
        stranger = false;
    }

    boolean isNodes() {
        return pools.equals(network.nodes);
    }

    /// To be called when nothing is reserved.
    void joinNodes() {
        pools = network.nodes;
    }

    RequestMemory frames() {
        return stranger ? network.unauthenticated : pools.frames();
    }

    RequestMemory decoded() {
        return stranger ? network.unauthenticated : pools.decoded();
    }

    /// The most that one request may decode to. Alone it may exceed the share: tools describe all topics at once.
    long largestDecodedBytes() {
        return stranger
                ? Math.min(
                                network.unauthenticated.limit(),
                                network.clients.decoded().limit())
                        / 2
                : Math.min(network.clients.decoded().limit() * 3 / 2, LARGEST_DECODED_BYTES);
    }

    /// What a request reserves in advance for a response that describes this state. A description takes a fraction of
    /// what it describes, and a few can always be built at a time.
    long descriptionBytes(@Nullable MemoryUse state) {
        return state == null
                ? 0
                : Math.min(
                                network.budget.share(state).used(),
                                network.clients.decoded().limit())
                        / 4;
    }

    long largestFrameBytes() {
        return network.largestFrameBytes;
    }

    boolean tryReserve(long bytes) {
        return frames().tryReserve(bytes);
    }

    void release(long bytes) {
        if (bytes > 0) {
            frames().release(bytes);
        }
    }
}
