package io.moldau.broker.coordinator.share;

import java.util.Map;

/// The internal topic that the state of share groups lives in.
public final class ShareStateTopic {

    public static final String NAME = "__share_group_state";

    private ShareStateTopic() {}

    /// The topic's settings when it is created. It is not compacted: an update is worth nothing without the
    /// snapshot before it, so the coordinator itself deletes what it needs no more.
    ///
    /// @param minInsyncReplicas `share.coordinator.state.topic.min.isr`
    /// @param segmentBytes `share.coordinator.state.topic.segment.bytes`
    public static Map<String, String> configs(int minInsyncReplicas, int segmentBytes) {
        return Map.of(
                "cleanup.policy", "delete",
                "retention.ms", "-1",
                "compression.type", "producer",
                "min.insync.replicas", Integer.toString(minInsyncReplicas),
                "segment.bytes", Integer.toString(segmentBytes));
    }
}
