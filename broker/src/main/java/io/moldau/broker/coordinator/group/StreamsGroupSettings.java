package io.moldau.broker.coordinator.group;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Settings that only streams groups have, under the names by which a group may override them.
///
/// @param maxSize `group.streams.max.size`, the same for all groups
/// @param initialRebalanceDelayMs `streams.initial.rebalance.delay.ms`: how long a new group waits for further members
/// @param standbyReplicas `streams.num.standby.replicas`
/// @param taskOffsetIntervalMs `streams.task.offset.interval.ms`: how often members report the offsets of their tasks
/// @param acceptableRecoveryLag `streams.acceptable.recovery.lag`, which only members use
/// @param rackAwareTags `streams.rack.aware.assignment.tags`
public record StreamsGroupSettings(
        int maxSize,
        int initialRebalanceDelayMs,
        int standbyReplicas,
        int taskOffsetIntervalMs,
        long acceptableRecoveryLag,
        List<String> rackAwareTags) {

    /// Kafka's defaults.
    public static final StreamsGroupSettings DEFAULTS =
            new StreamsGroupSettings(Integer.MAX_VALUE, 3_000, 0, 60_000, 10_000L, List.of());

    /// What a change of makes the group assign its tasks anew, as its records have it.
    SortedMap<String, String> ofAssignor() {
        var settings = new TreeMap<String, String>();
        settings.put("num.standby.replicas", Integer.toString(standbyReplicas));
        if (!rackAwareTags.isEmpty()) {
            settings.put("rack.aware.assignment.tags", String.join(",", rackAwareTags));
        }
        return settings;
    }
}
