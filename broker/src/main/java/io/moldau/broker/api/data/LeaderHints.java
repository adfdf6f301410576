package io.moldau.broker.api.data;

import io.moldau.common.Endpoint;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Collects which brokers to name in an answer, so that a client that asked the wrong one knows at once where to go
/// (KIP-951).
final class LeaderHints {

    /// A broker by the listener the client used.
    record Node(int id, String host, int port, @Nullable String rack) {}

    private final MetadataImage image;
    private final String listenerName;
    private final Map<Integer, Node> nodes = new TreeMap<>();

    LeaderHints(MetadataImage image, String listenerName) {
        this.image = image;
        this.listenerName = listenerName;
    }

    /// Names the broker if it is known and reachable by the listener.
    void add(int brokerId) {
        BrokerRegistration broker = image.cluster().broker(brokerId);
        if (broker == null) {
            return;
        }
        for (Endpoint endpoint : broker.listeners()) {
            if (endpoint.listenerName().equals(listenerName)) {
                nodes.put(brokerId, new Node(brokerId, endpoint.host(), endpoint.port(), broker.rack()));
            }
        }
    }

    /// Who leads a partition that was asked for in vain, and names that broker; null where the error says nothing
    /// about leaders.
    @Nullable
    PartitionRegistration leaderAfter(Errors error, Uuid topicId, int partition) {
        if (error != Errors.NOT_LEADER_OR_FOLLOWER && error != Errors.FENCED_LEADER_EPOCH) {
            return null;
        }
        PartitionRegistration registration = image.topics().partition(topicId, partition);
        if (registration != null) {
            add(registration.leader());
        }
        return registration;
    }

    List<Node> nodes() {
        return new ArrayList<>(nodes.values());
    }
}
