package io.moldau.metadata.controller.op;

import io.moldau.common.TopicPartition;
import io.moldau.metadata.controller.NodeCall;
import io.moldau.metadata.controller.OperatorCalls;
import io.moldau.metadata.message.QueueStatusRequest;
import io.moldau.metadata.message.QueueStatusRequest.Target;
import io.moldau.metadata.message.QueueStatusResponse;
import java.util.ArrayList;
import java.util.List;

/// The request for the figures of share groups. Brokers serve it themselves, without a controller.
public final class QueueCalls {
    public static final NodeCall<QueueStatusRequest, QueueStatusResponse> STATUS = OperatorCalls.call(
            "queueStatus", 20_090, QueueStatusRequest.getDefaultInstance(), QueueStatusResponse.getDefaultInstance());

    public static final int MAX_TARGETS = 1_000;
    public static final int MAX_BYTES = 1 << 20;

    private QueueCalls() {}

    public static Target target(String groupId, TopicPartition partition) {
        return Target.newBuilder()
                .setGroupId(groupId)
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .build();
    }

    /// Splits the targets, in order, into requests within the limits.
    public static List<QueueStatusRequest> requests(List<Target> targets, boolean forwarded) {
        List<QueueStatusRequest> requests = new ArrayList<>();
        int next = 0;
        while (next < targets.size()) {
            var request = QueueStatusRequest.newBuilder().setForwarded(forwarded);
            // The other half is for the last target and the framing.
            int bytes = 0;
            while (next < targets.size() && request.getTargetsCount() < MAX_TARGETS && bytes < MAX_BYTES / 2) {
                Target target = targets.get(next++);
                request.addTargets(target);
                bytes += target.getSerializedSize();
            }
            requests.add(request.build());
        }
        return requests;
    }
}
