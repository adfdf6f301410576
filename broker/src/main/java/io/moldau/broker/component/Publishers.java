package io.moldau.broker.component;

import io.moldau.metadata.image.publisher.MetadataPublisher;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// The metadata publishers of a node. They hear of a change on one thread, phase by phase, and within a phase in the
/// order in which they were added. Owned by the thread that starts the node.
public final class Publishers {
    /// When a publisher hears of a change.
    public enum Phase {
        /// Before handlers can see it: access rights must be in force by then.
        ACCESS,
        /// As soon as handlers can see it.
        VISIBLE,
        /// Only once the metadata has this process's own registration, and of a partition only when its log is
        /// recovered.
        REPLICAS,
        /// Under the same conditions, after the partitions have their new roles.
        COORDINATORS,
        /// After those, without their conditions. Requests that wait for the change are completed next.
        SETTINGS,
        /// Last, for those that only watch.
        OBSERVERS
    }

    private final Map<Phase, List<MetadataPublisher>> byPhase = new EnumMap<>(Phase.class);

    public Publishers add(Phase phase, MetadataPublisher... publishers) {
        Collections.addAll(byPhase.computeIfAbsent(phase, _ -> new ArrayList<>()), publishers);
        return this;
    }

    /// Those of the given phases, one phase after the other.
    public List<MetadataPublisher> of(Phase... phases) {
        List<MetadataPublisher> all = new ArrayList<>();
        for (Phase phase : phases) {
            all.addAll(byPhase.getOrDefault(phase, List.of()));
        }
        return all;
    }
}
