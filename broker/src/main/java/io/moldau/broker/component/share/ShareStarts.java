package io.moldau.broker.component.share;

import com.google.protobuf.ByteString;
import io.moldau.broker.coordinator.share.SharePartitionKey;
import io.moldau.broker.share.StoredStart;
import io.moldau.common.Uuid;
import io.moldau.log.epoch.LeaderEpochHistory;
import io.moldau.metadata.message.ShareStartsRequest;
import io.moldau.metadata.message.ShareStartsResponse;
import io.moldau.metadata.record.MetadataRecords;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Combines the share coordinators' responses to one request, and decides from them what may be removed. Pure; for one
/// thread at a time.
final class ShareStarts {
    private static final List<StoredStart> NOT_BEGUN = List.of(new StoredStart(0, false, ByteString.EMPTY));

    record Target(Uuid topicId, int partition) {
        private Target first() {
            return new Target(topicId, 0);
        }
    }

    /// A topic's `moldau.queue.headers`.
    enum Headers {
        /// Each of its groups is a work queue.
        ON,
        /// False or removed, so delayed records from the time when it was true may still be waiting.
        OFF,
        /// Never set, or removed below level 12. Most topics are so, and must not depend on every coordinator.
        UNSET
    }

    /// The log from which records are to be removed.
    ///
    /// @param logStart including the tier
    record Replica(
            Target target, Headers headers, LeaderEpochHistory epochs, long logStart, long logEnd, int uncleanEpoch) {
        private long finishedEnd(StoredStart start) {
            return start.offsetIn(epochs, logStart, logEnd, uncleanEpoch);
        }
    }

    sealed interface Verdict {
        /// A coordinator that may have the state of a work queue has not responded.
        ///
        /// @param groups those whose own settings make them work queues, and whose state it would have
        record Unknown(SortedSet<String> groups) implements Verdict {}

        /// @param end every work queue has finished the records below it
        /// @param groups those that have unfinished records below the wanted end
        record Known(long end, SortedSet<String> groups) implements Verdict {}

        /// A coordinator has not responded, but nothing suggests that it has a work queue in this partition.
        ///
        /// @param others the verdict of the other coordinators
        /// @param isMissing whether it would have the state of a group
        record Incomplete(Known others, Predicate<String> isMissing) implements Verdict {}
    }

    private final List<Target> targets;
    private final int shardCount;
    private final Set<Integer> missingShards = new TreeSet<>();

    /// By group. Two brokers can report a shard while its leader changes.
    private final Map<Target, Map<String, List<StoredStart>>> starts = new HashMap<>();

    private final List<GroupTopics> groupTopics = new ArrayList<>();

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
                starts.computeIfAbsent(targets.get(start.getIndex()), _ -> new HashMap<>())
                        .computeIfAbsent(group.getGroupId(), _ -> new ArrayList<>())
                        .add(new StoredStart(start.getOffset(), start.getDelays(), start.getPosition()));
            }
        }
        response.getShardsList().forEach(missingShards::remove);
    }

    void add(GroupTopics topics) {
        groupTopics.add(topics);
    }

    /// Those of the groups that may read the partition, and whose state there a missing coordinator would have.
    SortedSet<String> unknownGroups(Target target, Set<String> groups) {
        return missingShards.isEmpty()
                ? new TreeSet<>()
                : groups.stream()
                        .filter(it -> isMissing(it, target) || isMissing(it, target.first()))
                        .filter(it -> groupTopics.stream().noneMatch(topics -> topics.rulesOut(it, target.topicId())))
                        .collect(Collectors.toCollection(TreeSet::new));
    }

    /// @param queueGroups those whose own settings make them work queues
    Verdict judge(Replica replica, long wantedEnd, Set<String> queueGroups) {
        Target target = replica.target();
        if (!missingShards.isEmpty()) {
            var unknown = unknownGroups(target, queueGroups);
            if (replica.headers() != Headers.UNSET || !unknown.isEmpty()) {
                return new Verdict.Unknown(unknown);
            }
        }
        var groups = new HashMap<>(starts.getOrDefault(target, Map.of()));
        starts.getOrDefault(target.first(), Map.of()).keySet().forEach(group -> groups.putIfAbsent(group, NOT_BEGUN));
        var holding = new TreeMap<String, Long>();
        groups.forEach((group, reported) -> {
            for (StoredStart start : reported) {
                if (replica.headers() == Headers.ON || queueGroups.contains(group) || start.delays()) {
                    holding.merge(group, replica.finishedEnd(start), Math::min);
                }
            }
        });
        holding.values().removeIf(offset -> offset >= wantedEnd);
        var known =
                new Verdict.Known(holding.values().stream().reduce(wantedEnd, Math::min), holding.navigableKeySet());
        return missingShards.isEmpty() ? known : new Verdict.Incomplete(known, group -> isMissing(group, target));
    }

    /// Whether the group's state can be loaded.
    boolean hasState(String groupId, Target target) {
        return starts.getOrDefault(target, Map.of()).containsKey(groupId);
    }

    private boolean isMissing(String groupId, Target target) {
        return missingShards.contains(
                new SharePartitionKey(groupId, target.topicId(), target.partition()).statePartition(shardCount));
    }
}
