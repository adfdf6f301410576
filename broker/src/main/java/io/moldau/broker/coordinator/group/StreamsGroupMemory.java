package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.group.streams.StreamsTopology;
import io.moldau.broker.coordinator.group.streams.TaskOffsets;
import io.moldau.broker.coordinator.group.streams.TopicPlan;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What is remembered of streams groups besides their records, and lost with the shard: members say it again, or it is
/// found out anew. Owned by its [GroupShard].
final class StreamsGroupMemory {

    /// What follows from a topology and the topics as they were last looked at.
    ///
    /// @param topicsHash of the topics that the topology needs
    record Checked(StreamsTopology topology, long topicsHash, TopicPlan plan) {}

    private static final class OfGroup {
        private @Nullable Checked checked;
        private boolean waitsForMembers;
        private int endpointEpoch;
        private @Nullable String stoppedBy;
        private final Map<String, TaskOffsets> offsets = new HashMap<>(0);
    }

    private final Map<String, OfGroup> groups = new HashMap<>();
    private final TopologyDescriptions descriptions = new TopologyDescriptions();

    TopologyDescriptions descriptions() {
        return descriptions;
    }

    private OfGroup of(String groupId) {
        return groups.computeIfAbsent(groupId, id -> new OfGroup());
    }

    void forget(String groupId) {
        groups.remove(groupId);
        descriptions.forget(groupId);
    }

    /// Forgets groups that there are none of: those that were refused, too.
    void retain(Predicate<String> exists) {
        groups.keySet().stream().filter(exists.negate()).toList().forEach(this::forget);
    }

    // ---- topics ----

    /// What was found out of this topology, unless a topic has changed since.
    @Nullable
    Checked checked(String groupId, StreamsTopology topology) {
        var it = groups.get(groupId);
        return it == null || it.checked == null || !it.checked.topology().equals(topology) ? null : it.checked;
    }

    void checked(String groupId, Checked checked) {
        of(groupId).checked = checked;
    }

    void topicsChanged(Set<String> names) {
        for (var it : groups.values()) {
            if (it.checked != null
                    && it.checked.topology().requiredTopics().stream().anyMatch(names::contains)) {
                it.checked = null;
            }
        }
    }

    // ---- members ----

    /// Whether the group is new, and its first assignment waits for further members.
    boolean waitsForMembers(String groupId) {
        var it = groups.get(groupId);
        return it != null && it.waitsForMembers;
    }

    void waitForMembers(String groupId, boolean value) {
        of(groupId).waitsForMembers = value;
    }

    /// Grows when members can be asked elsewhere for what they know.
    int endpointEpoch(String groupId) {
        var it = groups.get(groupId);
        return it == null ? 0 : it.endpointEpoch;
    }

    void endpointsChanged(String groupId) {
        of(groupId).endpointEpoch++;
    }

    /// Who has asked all members to stop, or null.
    @Nullable
    String stoppedBy(String groupId) {
        var it = groups.get(groupId);
        return it == null ? null : it.stoppedBy;
    }

    /// The first who asks is named to the others.
    void stop(String groupId, String memberId) {
        var it = of(groupId);
        if (it.stoppedBy == null) {
            it.stoppedBy = memberId;
        }
    }

    TaskOffsets offsets(String groupId, String memberId) {
        var it = groups.get(groupId);
        return it == null ? TaskOffsets.NONE : it.offsets.getOrDefault(memberId, TaskOffsets.NONE);
    }

    void offsets(String groupId, String memberId, TaskOffsets offsets) {
        of(groupId).offsets.put(memberId, offsets);
    }

    /// @param isLast whether nobody is left in the group
    void left(String groupId, String memberId, boolean isLast) {
        var it = groups.get(groupId);
        if (it != null) {
            it.offsets.remove(memberId);
            if (isLast) {
                it.stoppedBy = null;
            }
        }
    }
}
