package io.moldau.ops.access;

import io.moldau.wire.message.RequestHeaderData;
import io.moldau.wire.message.ResponseHeaderData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.ByteBufferReadable;
import io.moldau.wire.protocol.ByteBufferWritable;
import io.moldau.wire.protocol.Message;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// A sender with an address of its own on the loopback network. All are `User:ANONYMOUS`; what they may do goes by
/// where they ask from, so that neither side needs users.
final class Asker implements AutoCloseable {

    private static final int ANSWER_TIMEOUT_MS = 20_000;

    private final InetSocketAddress node;
    private final InetAddress from;
    private Socket socket;
    private int correlationId;

    Asker(InetSocketAddress node, String from) throws IOException {
        this.node = node;
        this.from = InetAddress.ofLiteral(from);
        this.socket = connect();
    }

    private Socket connect() throws IOException {
        var connected = new Socket();
        connected.bind(new InetSocketAddress(from, 0));
        connected.connect(node);
        connected.setSoTimeout(ANSWER_TIMEOUT_MS);
        return connected;
    }

    <M extends Message> M call(ApiKey api, int version, Message request, Class<M> type) throws IOException {
        Message answer = api.newResponse();
        answer.read(new ByteBufferReadable(ByteBuffer.wrap(exchange(api, (short) version, request))), (short) version);
        return type.cast(answer);
    }

    private byte[] exchange(ApiKey api, short version, Message request) throws IOException {
        var frame = new ByteBufferWritable();
        new RequestHeaderData()
                .setRequestApiKey(api.id())
                .setRequestApiVersion(version)
                .setCorrelationId(++correlationId)
                .setClientId("asker")
                .write(frame, api.requestHeaderVersion(version));
        request.write(frame, version);
        byte[] answer = exchange(frame.toByteArray());
        var in = new ByteBufferReadable(ByteBuffer.wrap(answer));
        var _ = new ResponseHeaderData(in, api.responseHeaderVersion(version));
        return in.readBytes(in.remaining());
    }

    byte[] exchange(byte[] frame) throws IOException {
        var out = ByteBuffer.allocate(Integer.BYTES + frame.length)
                .putInt(frame.length)
                .put(frame);
        socket.getOutputStream().write(out.array());
        var in = new DataInputStream(socket.getInputStream());
        byte[] answer = new byte[in.readInt()];
        in.readFully(answer);
        return answer;
    }

    /// Asks as one node asks another, outside the Kafka protocol. Returns the error code.
    short askAsNode(short key, byte[] body) throws IOException {
        var frame = new ByteBufferWritable();
        new RequestHeaderData()
                .setRequestApiKey(key)
                .setCorrelationId(++correlationId)
                .setClientId("asker")
                .write(frame, (short) 2);
        var out = new ByteArrayOutputStream();
        out.write(frame.toByteArray());
        out.write(body);
        var in = new ByteBufferReadable(ByteBuffer.wrap(exchange(out.toByteArray())));
        var _ = new ResponseHeaderData(in, (short) 1);
        return in.readShort();
    }

    /// What an answer comes to: its error codes, and which of the secrets it tells that the request did not;
    /// `closed` where the connection was.
    String ask(ApiKey api, short version, Message request, List<String> secrets) throws IOException {
        byte[] body;
        try {
            body = exchange(api, version, request);
        } catch (EOFException | SocketException e) {
            socket.close();
            socket = connect();
            return "closed";
        }
        Message answer = api.newResponse();
        answer.read(new ByteBufferReadable(ByteBuffer.wrap(body)), version);
        var codes = new TreeSet<Integer>();
        answer.errorCodes(code -> codes.add((int) code));
        var asked = new ByteBufferWritable();
        request.write(asked, version);
        String told = new String(body, StandardCharsets.ISO_8859_1);
        String known = new String(asked.toByteArray(), StandardCharsets.ISO_8859_1);
        String leaks = secrets.stream()
                .filter(secret -> told.contains(secret) && !known.contains(secret))
                .map(secret -> " tells " + secret)
                .collect(Collectors.joining());
        return (codes.isEmpty() ? "0" : codes.stream().map(String::valueOf).collect(Collectors.joining(","))) + leaks;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
