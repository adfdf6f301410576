package io.moldau.broker;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/// Forwards connections to a port of the loopback interface, or drops their packets. The kernel drops those of new
/// connections while the backlog is full. Controlled by one thread.
final class InboundFirewall implements AutoCloseable {
    private static final int POLL_MS = 20;

    private final ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final int target;
    private final Semaphore accepting = new Semaphore(1, true);
    private final Semaphore forwarding = new Semaphore(1, true);
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final List<SocketChannel> backlog = new ArrayList<>();

    InboundFirewall(int target) throws IOException {
        this.target = target;
        server.setSoTimeout(POLL_MS);
        Thread.ofPlatform().daemon().start(this::acceptAll);
    }

    int port() {
        return server.getLocalPort();
    }

    void drop() throws IOException {
        accepting.acquireUninterruptibly();
        forwarding.acquireUninterruptibly();
        for (int i = 0; i < 4; i++) {
            SocketChannel filler = SocketChannel.open();
            backlog.add(filler);
            filler.configureBlocking(false);
            filler.connect(server.getLocalSocketAddress());
        }
    }

    void pass() throws IOException {
        for (SocketChannel filler : backlog) {
            filler.close();
        }
        accepting.release();
        forwarding.release();
    }

    private void acceptAll() {
        while (!server.isClosed()) {
            accepting.acquireUninterruptibly();
            try {
                Socket client = server.accept();
                sockets.add(client);
                var node = new Socket(InetAddress.getLoopbackAddress(), target);
                sockets.add(node);
                Thread.ofVirtual().start(() -> forward(client, node));
                Thread.ofVirtual().start(() -> forward(node, client));
            } catch (IOException _) {
                // The timeout gives drop() its turn.
            } finally {
                accepting.release();
            }
        }
    }

    private void forward(Socket from, Socket to) {
        byte[] buffer = new byte[8192];
        try (from;
                to) {
            for (int count; (count = from.getInputStream().read(buffer)) >= 0; ) {
                forwarding.acquireUninterruptibly();
                forwarding.release();
                to.getOutputStream().write(buffer, 0, count);
            }
        } catch (IOException _) {
            // The other direction has ended.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        pass();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
