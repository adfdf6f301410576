package io.moldau.broker.coordinator.group.streams;

import java.util.Collections;
import java.util.SortedMap;

/// What drives a streams group on.
///
/// @param epoch grows when an assignment is due
/// @param topicsHash of the topology's topics, as they were in this epoch
/// @param validatedTopologyEpoch of the topology whose topics were found complete and right, or [#NO_TOPOLOGY]
/// @param assignorSettings what the assignor is to respect besides, as it was in this epoch
/// @param storedDescriptionEpoch kept for brokers with a plug-in for descriptions (KIP-1331), as is the next
/// @param failedDescriptionEpoch see there
public record StreamsGroupMetadata(
        int epoch,
        long topicsHash,
        int validatedTopologyEpoch,
        SortedMap<String, String> assignorSettings,
        int storedDescriptionEpoch,
        int failedDescriptionEpoch) {

    public static final int NO_TOPOLOGY = -1;

    /// Of a group without anything.
    public static final StreamsGroupMetadata FIRST =
            new StreamsGroupMetadata(1, 0, NO_TOPOLOGY, Collections.emptySortedMap(), NO_TOPOLOGY, NO_TOPOLOGY);

    /// In the next epoch.
    public StreamsGroupMetadata next(
            long newTopicsHash, int newValidatedTopologyEpoch, SortedMap<String, String> newAssignorSettings) {
        return new StreamsGroupMetadata(
                epoch + 1,
                newTopicsHash,
                newValidatedTopologyEpoch,
                newAssignorSettings,
                storedDescriptionEpoch,
                failedDescriptionEpoch);
    }

    /// The same in the next epoch.
    public StreamsGroupMetadata next() {
        return next(topicsHash, validatedTopologyEpoch, assignorSettings);
    }
}
