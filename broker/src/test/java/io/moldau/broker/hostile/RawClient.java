package io.moldau.broker.hostile;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Errors;
import io.moldau.wire.message.SaslAuthenticateRequestData;
import io.moldau.wire.message.SaslAuthenticateResponseData;
import io.moldau.wire.message.SaslHandshakeRequestData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.Message;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A connection that sends whatever it is given. Each read fails when nothing comes for [#ANSWER_MS].
final class RawClient implements AutoCloseable {

    static final int ANSWER_MS = 10_000;

    private static final int MOST_FRAME_BYTES = 1 << 24;

    private final Socket socket;
    private final DataInputStream in;

    /// @param socket connected
    RawClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(ANSWER_MS);
        in = new DataInputStream(socket.getInputStream());
    }

    /// @param to host and port
    /// @param address the last byte of the address it comes from
    static RawClient connect(String to, int address) throws IOException {
        return new RawClient(connected(new Socket(), to, address));
    }

    static Socket connected(Socket socket, String to, int address) throws IOException {
        socket.bind(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) address}), 0));
        socket.connect(new InetSocketAddress("127.0.0.1", Integer.parseInt(to.substring(to.lastIndexOf(':') + 1))));
        socket.setTcpNoDelay(true);
        return socket;
    }

    /// False if the node has closed the connection.
    boolean send(byte[] bytes) throws IOException {
        try {
            socket.getOutputStream().write(bytes);
            return true;
        } catch (SocketException e) {
            return false;
        }
    }

    void sendNoMore() throws IOException {
        try {
            socket.shutdownOutput();
        } catch (SocketException e) {
            // The node was faster.
        }
    }

    boolean hasAnswer() throws IOException {
        return in.available() > 0;
    }

    /// One frame without its length; null if the node has closed the connection.
    byte @Nullable [] receive() throws IOException {
        try {
            int length = in.readInt();
            assertThat(length).isBetween(0, MOST_FRAME_BYTES);
            byte[] frame = in.readNBytes(length);
            return frame.length == length ? frame : null;
        } catch (EOFException | SocketException e) {
            return null;
        }
    }

    /// Whatever it says, it must come to an end.
    void receiveAll() throws IOException {
        while (receive() != null) {
            // Until the node closes the connection.
        }
    }

    /// Some requests get nowhere without.
    void logIn(String user, String password) throws IOException {
        send(Requests.request(
                ApiKey.SASL_HANDSHAKE, (short) 1, 1, new SaslHandshakeRequestData().setMechanism("PLAIN")));
        assertThat(receive()).isNotNull();
        byte[] words = ("\0" + user + "\0" + password).getBytes(StandardCharsets.UTF_8);
        send(Requests.request(
                ApiKey.SASL_AUTHENTICATE, (short) 0, 2, new SaslAuthenticateRequestData().setAuthBytes(words)));
        var answer = new SaslAuthenticateResponseData();
        Requests.read(answer, ApiKey.SASL_AUTHENTICATE, (short) 0, receive());
        assertThat(Errors.forCode(answer.errorCode())).as(answer.errorMessage()).isEqualTo(Errors.NONE);
    }

    /// Sends one request, which must be answered properly or end the connection.
    ///
    /// @param sent for the message
    /// @param answers takes what came, which is nothing where the request has no answer
    /// @return false if the connection was closed
    boolean exchange(ApiKey api, short version, byte[] body, String sent, Consumer<Message> answers)
            throws IOException {
        try {
            if (!send(Requests.request(api, version, 7, body)) || !send(Requests.trailer())) {
                return false;
            }
            byte[] answer;
            while ((answer = receive()) != null && !Requests.isTrailer(answer)) {
                answers.accept(Requests.check(api, version, answer, sent));
            }
            return answer != null;
        } catch (SocketTimeoutException e) {
            throw new AssertionError("neither answered nor closed: " + sent, e);
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
