package io.moldau.ops.bench.load;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLSocketFactory;

/// By TLS, through two arrays that are used again.
public final class TlsWire implements Wire {

    private static final int CHUNK = 64 << 10;

    private final Socket socket;
    private final byte[] out = new byte[CHUNK];
    private final byte[] in = new byte[CHUNK];

    private TlsWire(Socket socket) {
        this.socket = socket;
    }

    public static Wire dial(SSLSocketFactory sockets, InetSocketAddress address) throws IOException {
        Socket socket = sockets.createSocket(address.getAddress(), address.getPort());
        socket.setTcpNoDelay(true);
        return new TlsWire(socket);
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            int length = Math.min(bytes.remaining(), out.length);
            bytes.get(out, 0, length);
            socket.getOutputStream().write(out, 0, length);
        }
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        int length = socket.getInputStream().read(in, 0, Math.min(into.remaining(), in.length));
        if (length > 0) {
            into.put(in, 0, length);
        }
        return length;
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
