package io.moldau.ops.bench.load;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/// One connection that blocks. One thread may write while another one reads.
public interface Wire extends AutoCloseable {

    /// Writes all of it.
    void write(ByteBuffer bytes) throws IOException;

    /// Reads what has come, at least one byte.
    ///
    /// @return the number of bytes, -1 at the end
    int read(ByteBuffer into) throws IOException;

    @Override
    void close();

    /// Opens connections, plain or not.
    @FunctionalInterface
    interface Dialer {
        Wire dial(InetSocketAddress address) throws IOException;
    }

    static Wire plain(InetSocketAddress address) throws IOException {
        var channel = SocketChannel.open(address);
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        return new Plain(channel);
    }

    /// Direct buffers go to the kernel as they are.
    record Plain(SocketChannel channel) implements Wire {

        @Override
        public void write(ByteBuffer bytes) throws IOException {
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
        }

        @Override
        public int read(ByteBuffer into) throws IOException {
            return channel.read(into);
        }

        @Override
        public void close() {
            try {
                channel.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
