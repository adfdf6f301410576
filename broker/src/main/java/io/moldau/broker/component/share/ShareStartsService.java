package io.moldau.broker.component.share;

import com.google.protobuf.InvalidProtocolBufferException;
import io.moldau.broker.coordinator.share.ShareCoordinator;
import io.moldau.broker.coordinator.share.SharePartitionKey;
import io.moldau.broker.request.NodeRequest;
import io.moldau.broker.request.NodeRequestHandler;
import io.moldau.broker.share.StoredStart;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclOperation;
import io.moldau.metadata.message.ShareStartsRequest;
import io.moldau.metadata.message.ShareStartsResponse;
import io.moldau.metadata.message.ShareStartsResponse.Group;
import io.moldau.metadata.message.ShareStartsResponse.Start;
import io.moldau.metadata.record.MetadataRecords;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// Reports to other brokers the start offsets of the share groups whose state this node coordinates. Any thread.
public record ShareStartsService(ShareCoordinator coordinator, Executor background) implements NodeRequestHandler {
    public static final short KEY = 20_091;

    /// Several times what a broker sends.
    private static final int MAX_BYTES = 1 << 18;

    @Override
    public boolean serves(short key) {
        return key == KEY;
    }

    @Override
    public CompletableFuture<ByteBuffer> handle(NodeRequest request) {
        try {
            request.rights().demandCluster(AclOperation.CLUSTER_ACTION);
        } catch (ApiException e) {
            return CompletableFuture.failedFuture(e);
        }
        return serve(request.body());
    }

    /// Serves an authorized request.
    public CompletableFuture<ByteBuffer> serve(ByteBuffer body) {
        if (body.remaining() > MAX_BYTES) {
            return invalid("The request may have at most " + MAX_BYTES + " bytes.");
        }
        try {
            return serve(ShareStartsRequest.parseFrom(body)).thenApply(it -> ByteBuffer.wrap(it.toByteArray()));
        } catch (InvalidProtocolBufferException e) {
            return invalid("Malformed request: " + e.getMessage());
        }
    }

    private static CompletableFuture<ByteBuffer> invalid(String message) {
        return CompletableFuture.failedFuture(new ApiException(Errors.INVALID_REQUEST, message));
    }

    CompletableFuture<ShareStartsResponse> serve(ShareStartsRequest request) {
        var indexes = new HashMap<ShareStarts.Target, Integer>();
        for (int i = 0; i < request.getPartitionsCount(); i++) {
            var it = request.getPartitions(i);
            indexes.put(new ShareStarts.Target(MetadataRecords.uuid(it.getTopicId()), it.getPartition()), i);
        }
        var byShard = new CompletableFuture<Map<Integer, Map<SharePartitionKey, ShareCoordinator.Start>>>();
        background.execute(() -> coordinator.startOffsets(key -> indexes.containsKey(target(key)), byShard::complete));
        return byShard.thenApplyAsync(offsets -> response(offsets, indexes), background);
    }

    private static ShareStartsResponse response(
            Map<Integer, Map<SharePartitionKey, ShareCoordinator.Start>> byShard,
            Map<ShareStarts.Target, Integer> indexes) {
        var groups = new TreeMap<String, Group.Builder>();
        for (var offsets : byShard.values()) {
            offsets.forEach((key, start) -> groups.computeIfAbsent(
                            key.groupId(), id -> Group.newBuilder().setGroupId(id))
                    .addStarts(message(Objects.requireNonNull(indexes.get(target(key))), start)));
        }
        var response = ShareStartsResponse.newBuilder().addAllShards(byShard.keySet());
        groups.values().forEach(response::addGroups);
        return response.build();
    }

    private static Start.Builder message(int index, ShareCoordinator.Start start) {
        var stored = StoredStart.of(start.offset(), start.queue());
        return Start.newBuilder()
                .setIndex(index)
                .setOffset(stored.offset())
                .setDelays(stored.delays())
                .setPosition(stored.position());
    }

    private static ShareStarts.Target target(SharePartitionKey key) {
        return new ShareStarts.Target(key.topicId(), key.partition());
    }
}
