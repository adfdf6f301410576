package io.moldau.ops.bench.node;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.BitSet;

/// Gives each port once, if nobody listens there. Below those that the machine gives to connections by itself: a client
/// that tries again and again at one of these may connect to itself. Owned by one thread.
public final class PortFinder {

    private static final int FIRST = 20_000;
    private static final int LAST = 32_000;

    private final BitSet given = new BitSet();
    private final int first;

    /// @param seed two comparisons at a time had better begin at different ports
    public PortFinder(long seed) {
        this.first = FIRST + (int) Math.floorMod(seed * 50, (long) (LAST - FIRST) / 2);
    }

    public int next() {
        for (int port = first; port < LAST; port++) {
            if (!given.get(port)) {
                given.set(port);
                if (isFree(port)) {
                    return port;
                }
            }
        }
        throw new IllegalStateException("no port between " + first + " and " + LAST + " is free");
    }

    public NodePlan.Ports pair() {
        return new NodePlan.Ports(next(), next());
    }

    private static boolean isFree(int port) {
        try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return true;
        } catch (IOException e) {
            // Taken, or not ours to take.
            return false;
        }
    }
}
