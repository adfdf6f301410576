package io.moldau.broker.component.share;

import com.google.protobuf.InvalidProtocolBufferException;
import io.moldau.broker.request.NodeRequest;
import io.moldau.broker.request.NodeRequestHandler;
import io.moldau.broker.request.Rights;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclOperation;
import io.moldau.metadata.controller.op.QueueCalls;
import io.moldau.metadata.message.QueueStatusRequest;
import io.moldau.metadata.message.QueueStatusRequest.Target;
import io.moldau.metadata.message.QueueStatusResponse;
import io.moldau.metadata.message.QueueStatusResponse.Result;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// Checks and authorizes [QueueCalls#STATUS]. Event loops call it.
public record QueueStatusService(QueueInspector inspector, Executor background) implements NodeRequestHandler {

    @Override
    public boolean serves(short key) {
        return key == QueueCalls.STATUS.key();
    }

    @Override
    public CompletableFuture<ByteBuffer> handle(NodeRequest request) {
        return serve(request.body(), request.rights());
    }

    public CompletableFuture<ByteBuffer> serve(ByteBuffer body, Rights rights) {
        QueueStatusRequest request;
        try {
            request = parse(body);
            if (request.getForwarded()) {
                rights.demandCluster(AclOperation.CLUSTER_ACTION);
            }
        } catch (ApiException e) {
            return CompletableFuture.failedFuture(e);
        }
        List<Optional<Result>> refusals = new ArrayList<>();
        List<Target> allowed = new ArrayList<>();
        for (Target target : request.getTargetsList()) {
            Optional<Result> refusal = request.getForwarded() ? Optional.empty() : refusal(target, rights);
            refusals.add(refusal);
            if (refusal.isEmpty()) {
                allowed.add(target);
            }
        }
        return CompletableFuture.completedFuture(allowed)
                .thenComposeAsync(targets -> inspector.inspect(targets, !request.getForwarded()), background)
                .thenApply(results -> {
                    Iterator<Result> inspected = results.iterator();
                    var response = QueueStatusResponse.newBuilder();
                    refusals.forEach(refusal -> response.addResults(refusal.orElseGet(inspected::next)));
                    return ByteBuffer.wrap(response.build().toByteArray());
                });
    }

    private static Optional<Result> refusal(Target target, Rights rights) {
        if (!rights.allowGroup(AclOperation.DESCRIBE, target.getGroupId())) {
            return Optional.of(QueueInspector.error(
                    Errors.GROUP_AUTHORIZATION_FAILED, "not authorized: this needs DESCRIBE on the group"));
        }
        if (!rights.allowTopic(AclOperation.DESCRIBE, target.getTopic())) {
            return Optional.of(QueueInspector.error(
                    Errors.TOPIC_AUTHORIZATION_FAILED, "not authorized: this needs DESCRIBE on the topic"));
        }
        return Optional.empty();
    }

    private static QueueStatusRequest parse(ByteBuffer body) {
        if (body.remaining() > QueueCalls.MAX_BYTES) {
            throw invalid("The request may have at most " + QueueCalls.MAX_BYTES + " bytes.");
        }
        QueueStatusRequest request;
        try {
            request = QueueStatusRequest.parseFrom(body);
        } catch (InvalidProtocolBufferException e) {
            throw invalid("Malformed request: " + e.getMessage());
        }
        if (request.getTargetsCount() > QueueCalls.MAX_TARGETS) {
            throw invalid("The request may name at most " + QueueCalls.MAX_TARGETS + " partitions.");
        }
        for (Target target : request.getTargetsList()) {
            int length = target.getGroupIdBytes().size();
            if (length == 0 || length > Short.MAX_VALUE) {
                throw invalid("A group id must have 1 to " + Short.MAX_VALUE + " bytes.");
            }
        }
        return request;
    }

    private static ApiException invalid(String message) {
        return new ApiException(Errors.INVALID_REQUEST, message);
    }
}
