package io.moldau.metadata.controller;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.moldau.metadata.image.MetadataPosition;
import io.moldau.metadata.record.PositionRecord;
import java.nio.ByteBuffer;
import java.util.function.BiFunction;
import java.util.function.Function;

/// One kind of request that a node sends to a controller, with a protobuf request and response. Instances are
/// constants, compared by identity.
public final class NodeCall<Q extends MessageLite, R extends MessageLite> {

    /// The connection that a call uses. Responses come in the order of requests, so what must be fast shares
    /// none with what may be slow.
    public enum Lane {
        /// To the active controller: what keeps a broker's session.
        HEARTBEATS,
        /// To the active controller: what brokers need for their partitions.
        PARTITIONS,
        /// To the active controller: what clients and operators ask for.
        FORWARDING,
        /// To any controller: long polls of the metadata log.
        METADATA
    }

    private final String name;
    private final short key;
    private final Lane lane;
    private final Q emptyRequest;
    private final R emptyResponse;
    private final Function<Q, PositionRecord> seen;
    private final BiFunction<Q, PositionRecord, Q> withSeen;

    /// @param name for logs and metrics
    /// @param key the API key in the request header; never used again for another call
    /// @param seen reads the metadata position that the sender has seen
    /// @param withSeen sets that position
    public NodeCall(
            String name,
            int key,
            Lane lane,
            Q emptyRequest,
            R emptyResponse,
            Function<Q, PositionRecord> seen,
            BiFunction<Q, PositionRecord, Q> withSeen) {
        this.name = name;
        this.key = (short) key;
        this.lane = lane;
        this.emptyRequest = emptyRequest;
        this.emptyResponse = emptyResponse;
        this.seen = seen;
        this.withSeen = withSeen;
    }

    /// A call that any controller serves, and that checks the sender's position itself if it needs to.
    public static <Q extends MessageLite, R extends MessageLite> NodeCall<Q, R> toAnyController(
            String name, int key, Q emptyRequest, R emptyResponse) {
        return new NodeCall<>(
                name,
                key,
                Lane.METADATA,
                emptyRequest,
                emptyResponse,
                _ -> PositionRecord.getDefaultInstance(),
                (request, _) -> request);
    }

    public String name() {
        return name;
    }

    public short key() {
        return key;
    }

    public Lane lane() {
        return lane;
    }

    public Q emptyRequest() {
        return emptyRequest;
    }

    public MetadataPosition seen(Q request) {
        return MetadataPosition.from(seen.apply(request));
    }

    public Q withSeen(Q request, MetadataPosition position) {
        return withSeen.apply(request, position.toRecord());
    }

    public Q parseRequest(ByteBuffer bytes) throws InvalidProtocolBufferException {
        return asRequest(emptyRequest.getParserForType().parseFrom(bytes));
    }

    public R parseResponse(ByteBuffer bytes) throws InvalidProtocolBufferException {
        return asResponse(emptyResponse.getParserForType().parseFrom(bytes));
    }

    /// @throws ClassCastException if the message is not this call's request
    @SuppressWarnings("unchecked") // Generated messages are final classes.
    public Q asRequest(MessageLite message) {
        return (Q) emptyRequest.getClass().cast(message);
    }

    /// @throws ClassCastException if the message is not this call's response
    @SuppressWarnings("unchecked") // Generated messages are final classes.
    public R asResponse(MessageLite message) {
        return (R) emptyResponse.getClass().cast(message);
    }

    @Override
    public String toString() {
        return name;
    }
}
