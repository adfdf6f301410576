package io.moldau.broker.net;

import io.moldau.broker.request.RequestCosts;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.DecodeMeter;

/// The heap that the open requests of one connection take, with their responses. Owned by the connection's event loop.
///
/// The first two kilobytes are not reserved in the node's share, and the rest is reserved in steps. So ordinary
/// requests touch no shared counter, and a heartbeat gets through while the share is used up.
final class DecodedMemory implements DecodeMeter {
    /// Counted with the connection itself.
    static final int FREE_BYTES = 2048;
    private static final int STEP_BYTES = 2048;

    /// Stops the decoding of a request.
    static final class Exceeded extends RuntimeException {
        private static final long serialVersionUID = 1L;

        /// Whether waiting does not help, because the request alone needs more than the share.
        final boolean tooLarge;

        private Exceeded(boolean tooLarge) {
            super(null, null, false, false);
            this.tooLarge = tooLarge;
        }
    }

    private final ConnectionMemory memory;
    private long held;
    private long reserved;
    /// Of the request that is being decoded.
    private long cost;

    private int weightOfBytes;

    // The names that the elements of the next array belong to: the request's own, which come before its first array,
    // and the last two strings.
    private boolean inArray;
    private int longestOfRequest;
    private int lastLength;
    private int lengthBefore;

    /// What the request had cost when it was stopped, so that it is not decoded again before that much is free.
    private long awaited;

    DecodedMemory(ConnectionMemory memory) {
        this.memory = memory;
    }

    /// A request is about to be decoded.
    ///
    /// @throws Exceeded if there is no memory for it now
    void begin(ApiKey api) {
        cost = 0;
        beginBody();
        weightOfBytes = RequestCosts.weightOfBytes(api);
        if (awaited > 0 && !tryCover(held + awaited, awaited)) {
            throw new Exceeded(false);
        }
        awaited = 0;
        charge(RequestCosts.ELEMENT_BYTES);
    }

    @Override
    public void elements(int count) {
        inArray = true;
        int name = Math.max(longestOfRequest, Math.max(lastLength, lengthBefore));
        charge((long) count * (RequestCosts.ELEMENT_BYTES + RequestCosts.repeatedBytes(name)));
    }

    @Override
    public void bytes(int length) {
        lengthBefore = lastLength;
        lastLength = length;
        if (!inArray) {
            longestOfRequest = Math.max(longestOfRequest, length);
        }
        charge((long) length * weightOfBytes);
    }

    /// The header is read: its client id is no name that the body's elements refer to.
    void beginBody() {
        inArray = false;
        longestOfRequest = 0;
        lastLength = 0;
        lengthBefore = 0;
    }

    /// Whether the request that is being decoded could ever have that much more.
    boolean couldCharge(long bytes) {
        return bytes == 0 || cost + bytes <= memory.largestDecodedBytes();
    }

    /// Adds to the cost of the request that is being decoded.
    ///
    /// @throws Exceeded if there is no memory for it
    void charge(long bytes) {
        cost += bytes;
        if (held + cost <= FREE_BYTES + reserved) {
            return;
        }
        if (cost > memory.largestDecodedBytes()) {
            throw new Exceeded(true);
        }
        if (!tryCover(held + cost, cost)) {
            awaited = cost;
            throw new Exceeded(false);
        }
    }

    private boolean tryCover(long total, long ofRequest) {
        long missing = total - FREE_BYTES - reserved;
        if (missing <= 0) {
            return true;
        }
        long step = Math.max(missing, STEP_BYTES);
        RequestMemory pool = memory.decoded();
        // A request that needs nearly all must not wait for a moment without any other.
        if (!pool.tryReserve(step)
                && !pool.tryOverdraw(step, pool.limit() / 8 + Math.min(reserved, ofRequest - missing))) {
            return false;
        }
        reserved += step;
        return true;
    }

    /// The request is decoded.
    ///
    /// @return its cost, to be released with its response
    long end() {
        held += cost;
        return cost;
    }

    /// Counts a response that exists already and has to wait for its turn.
    void hold(long bytes) {
        held += bytes;
        long missing = held - FREE_BYTES - reserved;
        if (missing > 0) {
            memory.decoded().reserve(missing);
            reserved += missing;
        }
    }

    /// With 0 it gives back what a request had reserved before its decoding stopped.
    void release(long bytes) {
        held -= bytes;
        if (reserved == 0) {
            return;
        }
        long spare = reserved - Math.max(0, held - FREE_BYTES);
        if (held == 0 || spare > 2 * STEP_BYTES) {
            reserved -= spare;
            memory.decoded().release(spare);
        }
    }

    /// What this connection has of the node's share.
    long reserved() {
        return reserved;
    }
}
