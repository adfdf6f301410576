package io.moldau.ops.cli;

import io.moldau.common.time.Time;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ByteBufferSend;
import org.apache.kafka.common.network.ChannelState;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.NetworkSend;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.internals.LogContext;

/// One connection for requests that Kafka's Admin client cannot send. It uses that client's network layer, so
/// TLS and every SASL mechanism work from the same settings. Owned by one thread.
final class OperatorConnection implements AutoCloseable {

    private static final String ID = "0";
    private static final byte[] CLIENT_ID = "moldau-cli".getBytes(StandardCharsets.UTF_8);
    private static final int MAX_RESPONSE_BYTES = 64 << 20;
    private static final int POLL_MS = 100;

    private final Time time;
    private final Metrics metrics = new Metrics();
    private final Selector selector;
    private int correlationId;

    OperatorConnection(AdminClientConfig config, Time time) {
        this.time = time;
        var clock = org.apache.kafka.common.utils.Time.SYSTEM;
        var log = new LogContext();
        this.selector = new Selector(
                MAX_RESPONSE_BYTES,
                Selector.NO_IDLE_TIMEOUT_MS,
                metrics,
                clock,
                "operator",
                Map.of(),
                false,
                ClientUtils.createChannelBuilder(config, clock, log),
                log);
    }

    /// @throws org.apache.kafka.common.errors.AuthenticationException if the node refuses the credentials
    void connect(InetSocketAddress address, long deadlineNanos) throws IOException {
        selector.connect(ID, address, Selectable.USE_DEFAULT_BUFFER_SIZE, Selectable.USE_DEFAULT_BUFFER_SIZE);
        while (!selector.isChannelReady(ID)) {
            poll(deadlineNanos, "the connection failed");
        }
    }

    /// @throws org.apache.kafka.common.errors.ApiException with the node's error and message
    ByteBuffer call(short key, byte[] body, long deadlineNanos) throws IOException {
        ByteBuffer request = ByteBuffer.allocate(11 + CLIENT_ID.length + body.length)
                .putShort(key)
                .putShort((short) 0)
                .putInt(++correlationId)
                .putShort((short) CLIENT_ID.length)
                .put(CLIENT_ID)
                .put((byte) 0)
                .put(body)
                .flip();
        selector.send(new NetworkSend(ID, ByteBufferSend.sizePrefixed(request)));
        do {
            poll(deadlineNanos, "the node closed the connection");
        } while (selector.completedReceives().isEmpty());
        NetworkReceive received = selector.completedReceives().iterator().next();
        ByteBuffer response = received.payload();
        if (response.remaining() < 7 || response.getInt() != correlationId || response.get() != 0) {
            throw new IOException("the response does not belong to the request");
        }
        Errors error = Errors.forCode(response.getShort());
        if (error != Errors.NONE) {
            throw error.exception(StandardCharsets.UTF_8.decode(response).toString());
        }
        return response;
    }

    private void poll(long deadlineNanos, String ifClosed) throws IOException {
        if (time.nanoseconds() - deadlineNanos >= 0) {
            throw new IOException("no response was received");
        }
        selector.poll(POLL_MS);
        ChannelState closed = selector.disconnected().get(ID);
        if (closed != null && selector.completedReceives().isEmpty()) {
            if (closed.exception() != null) {
                throw closed.exception();
            }
            throw new IOException(ifClosed);
        }
    }

    @Override
    public void close() {
        selector.close();
        metrics.close();
    }
}
