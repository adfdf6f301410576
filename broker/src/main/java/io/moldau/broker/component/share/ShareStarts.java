package io.moldau.broker.component.share;

import io.moldau.broker.coordinator.share.SharePartitionKey;
import io.moldau.common.Uuid;
import io.moldau.metadata.message.ShareStartsRequest;
import io.moldau.metadata.message.ShareStartsResponse;
import io.moldau.metadata.record.MetadataRecords;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Combines the share coordinators' responses to one request, and decides from them what may be removed. Pure; for one
/// thread at a time.
final class ShareStarts {

    record Target(Uuid topicId, int partition) {
        private Target first() {
            return new Target(topicId, 0);
        }
    }

    /// A topic's `moldau.queue.headers`.
    enum Headers {
        /// Each of its groups is a work queue.
        ON,
        /// Set to false, so delayed records from the time when it was true may still be waiting.
        OFF,
        /// They may be waiting too. But this is true of most topics, which must not depend on every coordinator.
        UNSET
    }

    sealed interface Verdict {
        /// A coordinator that may have the state of a work queue has not responded.
        ///
        /// @param groups those whose own settings make them work queues, and whose state it would have
        record Unknown(SortedSet<String> groups) implements Verdict {}

        /// @param end every work queue has finished the records below it
        /// @param groups those that have unfinished records below the wanted end
        record Known(long end, SortedSet<String> groups) implements Verdict {}
    }

    private final List<Target> targets;
    private final int shardCount;
    private final Set<Integer> missingShards = new TreeSet<>();
    private final Map<Target, Map<String, Long>> offsets = new HashMap<>();
    private final Map<Target, Set<String>> groupsWithDelays = new HashMap<>();

    /// @param shardCount the partitions of `__share_group_state`
    ShareStarts(Collection<Target> partitions, int shardCount) {
        // A group without members gets no state for an added partition, but is found in the topic's first one.
        this.targets = partitions.stream()
                .flatMap(it -> Stream.of(it, it.first()))
                .distinct()
                .toList();
        this.shardCount = shardCount;
        IntStream.range(0, shardCount).forEach(missingShards::add);
    }

    ShareStartsRequest request() {
        var request = ShareStartsRequest.newBuilder();
        targets.forEach(it -> request.addPartitionsBuilder()
                .setTopicId(MetadataRecords.id(it.topicId()))
                .setPartition(it.partition()));
        return request.build();
    }

    void add(ShareStartsResponse response) {
        for (var group : response.getGroupsList()) {
            for (var start : group.getStartsList()) {
                Target target = targets.get(start.getIndex());
                // Two brokers can report a shard while its leader changes.
                offsets.computeIfAbsent(target, _ -> new HashMap<>())
                        .merge(group.getGroupId(), start.getOffset(), Math::min);
                if (start.getDelays()) {
                    groupsWithDelays
                            .computeIfAbsent(target, _ -> new HashSet<>())
                            .add(group.getGroupId());
                }
            }
        }
        response.getShardsList().forEach(missingShards::remove);
    }

    /// @param queueGroups those whose own settings make them work queues
    Verdict judge(Target target, long wantedEnd, Headers headers, Set<String> queueGroups) {
        if (!missingShards.isEmpty()) {
            var unknown = queueGroups.stream()
                    .filter(it -> isMissing(it, target) || isMissing(it, target.first()))
                    .collect(Collectors.toCollection(TreeSet::new));
            if (headers != Headers.UNSET || !unknown.isEmpty()) {
                return new Verdict.Unknown(unknown);
            }
        }
        var starts = new TreeMap<>(offsets.getOrDefault(target, Map.of()));
        offsets.getOrDefault(target.first(), Map.of()).keySet().forEach(group -> starts.putIfAbsent(group, 0L));
        Set<String> withDelays = groupsWithDelays.getOrDefault(target, Set.of());
        starts.keySet().removeIf(it -> headers != Headers.ON && !queueGroups.contains(it) && !withDelays.contains(it));
        starts.values().removeIf(offset -> offset >= wantedEnd);
        return new Verdict.Known(starts.values().stream().reduce(wantedEnd, Math::min), starts.navigableKeySet());
    }

    /// Whether the group's state can be loaded.
    boolean hasState(String groupId, Target target) {
        return offsets.getOrDefault(target, Map.of()).containsKey(groupId);
    }

    private boolean isMissing(String groupId, Target target) {
        return missingShards.contains(
                new SharePartitionKey(groupId, target.topicId(), target.partition()).statePartition(shardCount));
    }
}
