package io.moldau.ops.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.wire.message.SaslAuthenticateRequestData;
import io.moldau.wire.message.SaslHandshakeRequestData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.ByteBufferWritable;
import io.moldau.wire.protocol.Message;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.types.Struct;
import org.jspecify.annotations.Nullable;

/// Sends the fuzzer's requests and reads each response by Kafka's schema.
final class Connections implements AutoCloseable {

    /// These may wait for as long as the request says. The fuzzer goes on without their response.
    private static final Set<ApiKey> MAY_WAIT =
            EnumSet.of(ApiKey.FETCH, ApiKey.SHARE_FETCH, ApiKey.JOIN_GROUP, ApiKey.SYNC_GROUP, ApiKey.ADD_RAFT_VOTER);

    private static final int SHORT_WAIT_MS = 60;

    /// Longer than any deadline that the node sets itself.
    private static final int RESPONSE_MS = 45_000;

    private static final int MAX_WAITING = 20;

    private final FuzzedNode.Ports ports;
    private final Map<Integer, Socket> open = new HashMap<>();
    private final ArrayDeque<Socket> waiting = new ArrayDeque<>();

    Connections(FuzzedNode.Ports ports) {
        this.ports = ports;
    }

    /// @return null if the node closed the connection, or may respond later or never
    @Nullable
    Struct exchange(int port, RequestWriter.Request request) throws IOException {
        Socket socket = open.remove(port);
        socket = socket != null ? socket : connect(port);
        boolean mayWait = MAY_WAIT.contains(request.api());
        try {
            socket.getOutputStream().write(request.frame());
            if (request.expectsResponse()) {
                Struct response = decode(request, receive(socket, mayWait ? SHORT_WAIT_MS : RESPONSE_MS));
                // The node does not read from a throttled connection, and closes one after a failed login.
                boolean throttled = response.hasField("throttle_time_ms") && response.getInt("throttle_time_ms") > 0;
                if (throttled || request.api() == ApiKey.SASL_HANDSHAKE || request.api() == ApiKey.SASL_AUTHENTICATE) {
                    socket.close();
                } else {
                    open.put(port, socket);
                }
                return response;
            }
        } catch (SocketTimeoutException e) {
            if (!mayWait) {
                socket.close();
                throw new AssertionError("No response within " + RESPONSE_MS + " ms", e);
            }
        } catch (IOException closedByNode) {
            socket.close();
            return null;
        }
        waiting.addLast(socket);
        if (waiting.size() > MAX_WAITING) {
            waiting.removeFirst().close();
        }
        return null;
    }

    private Socket connect(int port) throws IOException {
        var socket = new Socket(FuzzedNode.ADDRESS, port);
        socket.setTcpNoDelay(true);
        if (port == ports.sasl()) {
            call(socket, ApiKey.SASL_HANDSHAKE, new SaslHandshakeRequestData().setMechanism("PLAIN"));
            call(
                    socket,
                    ApiKey.SASL_AUTHENTICATE,
                    new SaslAuthenticateRequestData().setAuthBytes("\0alice\0secret".getBytes(StandardCharsets.UTF_8)));
        }
        return socket;
    }

    /// In version 1, without a client id.
    private static void call(Socket socket, ApiKey api, Message request) throws IOException {
        ByteBuffer body = ByteBufferWritable.toByteBuffer(request, (short) 1);
        var frame = ByteBuffer.allocate(14 + body.remaining());
        frame.putInt(frame.capacity() - Integer.BYTES)
                .putShort(api.id())
                .putShort((short) 1)
                .putInt(0)
                .putShort((short) -1)
                .put(body);
        socket.getOutputStream().write(frame.array());
        receive(socket, RESPONSE_MS);
    }

    private static ByteBuffer receive(Socket socket, int waitMs) throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        socket.setSoTimeout(waitMs);
        byte[] frame = new byte[in.readInt()];
        socket.setSoTimeout(RESPONSE_MS);
        in.readFully(frame);
        return ByteBuffer.wrap(frame);
    }

    private static Struct decode(RequestWriter.Request request, ByteBuffer frame) {
        frame.position(Integer.BYTES + request.api().responseHeaderVersion(request.version()));
        Struct response = ApiMessageType.fromApiKey(request.api().id())
                .responseSchemas()[request.version()]
                .read(frame);
        assertThat(frame.remaining()).as("bytes after the response").isZero();
        return response;
    }

    @Override
    public void close() throws IOException {
        waiting.addAll(open.values());
        open.clear();
        while (!waiting.isEmpty()) {
            waiting.removeFirst().close();
        }
    }
}
