package io.moldau.ops.parity.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// A connection to one port, which is opened when needed and again after the node has closed it. Owned by one thread.
final class Connection implements AutoCloseable {

    private static final int ANSWER_TIMEOUT_MS = 90_000;

    private final int port;
    private @Nullable Socket socket;
    private int correlationId;

    Connection(int port) {
        this.port = port;
    }

    /// A node that hangs up has answered `{errorCode: 'DISCONNECTED'}`.
    JsonNode exchange(ApiKeys api, short version, String json) {
        // Produce is advertised from version 0, which has no schema any more (KAFKA-18659): only the header says so.
        var messages = new Messages((short) Math.max(version, api.oldestVersion()));
        var header = new RequestHeader(api, version, "raw", ++correlationId);
        ByteBuffer request = RequestUtils.serialize(
                header.data(), header.headerVersion(), messages.request(api, json), messages.version());
        try {
            ByteBuffer response = exchange(request);
            assertThat(ResponseHeader.parse(response, api.responseHeaderVersion(version))
                            .correlationId())
                    .isEqualTo(correlationId);
            return messages.response(api, response);
        } catch (EOFException | SocketException closedByNode) {
            close();
            return Messages.JSON.createObjectNode().put("errorCode", "DISCONNECTED");
        } catch (IOException | RuntimeException e) {
            // An error, so that no wait repeats the request and hides this.
            throw new AssertionError("No readable answer to " + api + " v" + version + " " + json, e);
        }
    }

    private ByteBuffer exchange(ByteBuffer request) throws IOException {
        if (socket == null) {
            socket = new Socket(InetAddress.getLoopbackAddress(), port);
            socket.setSoTimeout(ANSWER_TIMEOUT_MS);
        }
        int size = request.remaining();
        socket.getOutputStream()
                .write(ByteBuffer.allocate(Integer.BYTES + size)
                        .putInt(size)
                        .put(request)
                        .array());
        var in = new DataInputStream(socket.getInputStream());
        return ByteBuffer.wrap(in.readNBytes(in.readInt()));
    }

    @Override
    public void close() {
        try {
            if (socket != null) {
                socket.close();
                socket = null;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
