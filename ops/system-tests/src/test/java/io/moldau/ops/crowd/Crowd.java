package io.moldau.ops.crowd;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Connections that cost a node something and bring it nothing. They begin when one is made and end with [#close].
final class Crowd implements AutoCloseable {

    private static final int SASL_HANDSHAKE = 17;
    private static final int SASL_AUTHENTICATE = 36;

    /// Of a request that says it is longer, and comes in pieces of two bytes.
    private static final int ANNOUNCED = 1_000;

    private final AtomicBoolean open = new AtomicBoolean(true);
    private final AtomicInteger done = new AtomicInteger();
    private final AtomicInteger refused = new AtomicInteger();
    private final AtomicReference<@Nullable IOException> failure = new AtomicReference<>();
    private final List<Thread> threads = new ArrayList<>();

    private interface Work {
        void run() throws IOException;
    }

    private Crowd() {}

    /// What they have done: connections made, or guesses answered.
    int done() {
        return done.get();
    }

    /// Connections that the node ended or did not take.
    int refused() {
        return refused.get();
    }

    /// Connect and say nothing.
    static Crowd idle(InetSocketAddress address, int count) throws IOException {
        var crowd = new Crowd();
        var connections = connections(address, count);
        crowd.done.addAndGet(count);
        crowd.start(() -> {
            while (crowd.open.get()) {
                pause(50);
            }
            closeAll(connections);
        });
        return crowd;
    }

    /// Each sends two bytes a second of a request that never ends. Whoever is cut off comes again.
    static Crowd dripping(InetSocketAddress address, int count) throws IOException {
        var crowd = new Crowd();
        var connections = connections(address, count);
        for (var connection : connections) {
            connection.write(ByteBuffer.allocate(4).putInt(0, ANNOUNCED));
        }
        crowd.done.addAndGet(count);
        crowd.start(() -> {
            while (crowd.open.get()) {
                // In ten portions, so that it is not a burst each second.
                for (int portion = 0; portion < 10; portion++) {
                    for (int i = portion; i < connections.size(); i += 10) {
                        try {
                            connections.get(i).write(ByteBuffer.allocate(2));
                        } catch (IOException e) {
                            crowd.refused.incrementAndGet();
                            connections.get(i).close();
                            connections.set(i, connect(address));
                            connections.get(i).write(ByteBuffer.allocate(4).putInt(0, ANNOUNCED));
                        }
                    }
                    pause(100);
                }
            }
            closeAll(connections);
        });
        return crowd;
    }

    /// So many connect each second, and leave at once.
    static Crowd storm(InetSocketAddress address, int perSecond) {
        var crowd = new Crowd();
        crowd.start(() -> {
            long began = System.nanoTime();
            while (crowd.open.get()) {
                long due = (System.nanoTime() - began) * perSecond / 1_000_000_000L;
                while (crowd.done.get() < due) {
                    try (var connection = connect(address)) {
                        // Else the ports of this machine are soon used up.
                        connection.setOption(StandardSocketOptions.SO_LINGER, 0);
                    } catch (IOException e) {
                        crowd.refused.incrementAndGet();
                    }
                    crowd.done.incrementAndGet();
                }
                pause(5);
            }
        });
        return crowd;
    }

    /// Each tries one password after the other, by SASL PLAIN.
    static Crowd guessers(InetSocketAddress address, int count) {
        var crowd = new Crowd();
        for (int i = 0; i < count; i++) {
            var user = "user-" + i % 5;
            crowd.start(() -> {
                for (int guess = 0; crowd.open.get(); guess++) {
                    try (var connection = connect(address)) {
                        ask(connection, SASL_HANDSHAKE, string("PLAIN"));
                        ask(connection, SASL_AUTHENTICATE, bytes("\0" + user + "\0guess-" + guess));
                        crowd.done.incrementAndGet();
                    } catch (IOException e) {
                        crowd.refused.incrementAndGet();
                    }
                }
            });
        }
        return crowd;
    }

    private void start(Work work) {
        threads.add(Thread.ofPlatform().daemon().name("crowd").start(() -> {
            try {
                work.run();
            } catch (IOException e) {
                failure.compareAndSet(null, e);
            }
        }));
    }

    private static List<SocketChannel> connections(InetSocketAddress address, int count) throws IOException {
        var connections = new ArrayList<SocketChannel>();
        for (int i = 0; i < count; i++) {
            connections.add(connect(address));
        }
        return connections;
    }

    private static SocketChannel connect(InetSocketAddress address) throws IOException {
        return SocketChannel.open(address);
    }

    private static void closeAll(List<SocketChannel> connections) throws IOException {
        for (var connection : connections) {
            connection.close();
        }
    }

    private static void ask(SocketChannel connection, int apiKey, ByteBuffer body) throws IOException {
        var request = ByteBuffer.allocate(14 + body.remaining());
        request.putInt(request.capacity() - 4)
                .putShort((short) apiKey)
                .putShort((short) 1)
                .putInt(1)
                .putShort((short) -1)
                .put(body)
                .flip();
        while (request.hasRemaining()) {
            connection.write(request);
        }
        var size = read(connection, 4);
        read(connection, size.getInt(0));
    }

    private static ByteBuffer read(SocketChannel connection, int count) throws IOException {
        var bytes = ByteBuffer.allocate(count);
        while (bytes.hasRemaining()) {
            if (connection.read(bytes) < 0) {
                throw new IOException("the node has closed the connection");
            }
        }
        return bytes;
    }

    private static ByteBuffer string(String value) {
        var bytes = value.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(2 + bytes.length)
                .putShort((short) bytes.length)
                .put(bytes)
                .flip();
    }

    private static ByteBuffer bytes(String value) {
        var bytes = value.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(4 + bytes.length)
                .putInt(bytes.length)
                .put(bytes)
                .flip();
    }

    private static void pause(long millis) {
        LockSupport.parkNanos(millis * 1_000_000);
    }

    /// @throws IOException what ended one of them early
    @Override
    public void close() throws IOException, InterruptedException {
        open.set(false);
        for (var thread : threads) {
            thread.join();
        }
        var early = failure.get();
        if (early != null) {
            throw early;
        }
    }
}
