package io.moldau.broker.hostile;

import io.moldau.common.Errors;
import io.moldau.wire.message.ApiVersionsRequestData;
import io.moldau.wire.message.RequestHeaderData;
import io.moldau.wire.message.ResponseHeaderData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.ByteBufferReadable;
import io.moldau.wire.protocol.ByteBufferWritable;
import io.moldau.wire.protocol.Message;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Requests as bytes, and what their answers must be like.
final class Requests {

    static final int TRAILER = 0x5EED;

    private Requests() {}

    static byte[] bytes(Message message, short version) {
        var out = new ByteBufferWritable(256);
        message.write(out, version);
        ByteBuffer written = out.toByteBuffer();
        byte[] bytes = new byte[written.remaining()];
        written.get(bytes);
        return bytes;
    }

    static byte[] frame(byte[] content) {
        return ByteBuffer.allocate(Integer.BYTES + content.length)
                .putInt(content.length)
                .put(content)
                .array();
    }

    static byte[] request(ApiKey api, short version, int correlationId, Message body) {
        return request(api, version, correlationId, bytes(body, version));
    }

    static byte[] request(ApiKey api, short version, int correlationId, byte[] body) {
        return request(api.id(), version, correlationId, api.requestHeaderVersion(version), body);
    }

    static byte[] request(short api, short version, int correlationId, short headerVersion, byte[] body) {
        byte[] header = bytes(
                new RequestHeaderData()
                        .setRequestApiKey(api)
                        .setRequestApiVersion(version)
                        .setCorrelationId(correlationId)
                        .setClientId("hostile"),
                headerVersion);
        byte[] all = Arrays.copyOf(header, header.length + body.length);
        System.arraycopy(body, 0, all, header.length, body.length);
        return frame(all);
    }

    /// What is asked behind everything else: its answer shows that nothing before it is still open.
    static byte[] trailer() {
        return request(ApiKey.API_VERSIONS, (short) 0, TRAILER, new ApiVersionsRequestData());
    }

    static boolean isTrailer(byte[] answer) {
        return ByteBuffer.wrap(answer).getInt() == TRAILER;
    }

    static void read(Message into, ApiKey api, short version, byte @Nullable [] answer) {
        var in = new ByteBufferReadable(ByteBuffer.wrap(Objects.requireNonNull(answer)));
        new ResponseHeaderData(in, api.responseHeaderVersion(version));
        into.read(in, version);
    }

    /// The answer has the form of its version, and no error codes but those that the protocol has for such cases.
    ///
    /// @param sent for the message
    static Message check(ApiKey api, short version, byte[] answer, String sent) {
        Message response = api.newResponse();
        read(response, api, api == ApiKey.API_VERSIONS && !api.supports(version) ? 0 : version, answer);
        response.errorCodes(code -> {
            if (code == Errors.UNKNOWN_SERVER_ERROR.code() || Errors.forCode(code) == Errors.UNKNOWN_SERVER_ERROR) {
                throw new AssertionError("error " + code + " in " + response + " to " + sent);
            }
        });
        return response;
    }
}
