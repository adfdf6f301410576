package io.moldau.metadata.controller;

import com.google.protobuf.MessageLite;
import io.moldau.metadata.message.OperateRequest;
import io.moldau.metadata.message.OperateResponse;
import io.moldau.metadata.record.PositionRecord;

/// Requests of operators that the Kafka protocol has no API for. A command sends one to any listener under the
/// call's key. That node authorizes it and passes it to the active controller inside [#OPERATE]. A request may
/// arrive twice, so each must be idempotent.
public final class OperatorCalls {

    public static final NodeCall<OperateRequest, OperateResponse> OPERATE = new NodeCall<>(
            "operate",
            20_011,
            NodeCall.Lane.FORWARDING,
            OperateRequest.getDefaultInstance(),
            OperateResponse.getDefaultInstance(),
            OperateRequest::getSeen,
            (request, seen) -> request.toBuilder().setSeen(seen).build());

    private OperatorCalls() {}

    /// Defines a call. Its request needs no `seen` field, because [#OPERATE] has one.
    public static <Q extends MessageLite, R extends MessageLite> NodeCall<Q, R> call(
            String name, int key, Q emptyRequest, R emptyResponse) {
        return new NodeCall<>(
                name,
                key,
                NodeCall.Lane.FORWARDING,
                emptyRequest,
                emptyResponse,
                _ -> PositionRecord.getDefaultInstance(),
                (request, _) -> request);
    }
}
