package io.moldau.ops.state;

import io.moldau.broker.NodeView;
import io.moldau.broker.coordinator.group.GroupCensus;
import io.moldau.broker.coordinator.runtime.Gather;
import io.moldau.broker.peer.PeerResponse;
import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import io.moldau.wire.message.ConsumerGroupDescribeRequestData;
import io.moldau.wire.message.ConsumerGroupDescribeResponseData;
import io.moldau.wire.message.DescribeGroupsRequestData;
import io.moldau.wire.message.DescribeGroupsResponseData;
import io.moldau.wire.message.DescribeShareGroupOffsetsRequestData;
import io.moldau.wire.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import io.moldau.wire.message.DescribeShareGroupOffsetsResponseData;
import io.moldau.wire.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import io.moldau.wire.message.ListGroupsRequestData;
import io.moldau.wire.message.ListGroupsResponseData;
import io.moldau.wire.message.OffsetFetchRequestData;
import io.moldau.wire.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import io.moldau.wire.message.OffsetFetchResponseData;
import io.moldau.wire.message.ShareGroupDescribeRequestData;
import io.moldau.wire.message.ShareGroupDescribeResponseData;
import io.moldau.wire.message.StreamsGroupDescribeRequestData;
import io.moldau.wire.message.StreamsGroupDescribeResponseData;
import io.moldau.wire.protocol.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Asks one broker for the groups that it coordinates: this node directly, another one by Kafka's protocol.
/// Each type of group has a request of its own. Thread-safe.
final class GroupCalls {

    static final int MOST_GROUPS = 1_000;

    private static final int MOST_OFFSETS = 20_000;
    private static final short LIST_VERSION = 5;
    private static final short CLASSIC_VERSION = 5;
    private static final short CONSUMER_VERSION = 0;
    private static final short STREAMS_VERSION = 0;
    private static final short SHARE_VERSION = 1;

    /// The first that has several groups, and the last that names topics by name.
    private static final short OFFSETS_VERSION = 8;

    private static final long UNKNOWN = -1;

    /// What one broker coordinates.
    ///
    /// @param census with the start offsets of share groups
    /// @param described by id; a group whose members or offsets could not be read is missing
    /// @param shareLags by id, as the coordinator counts them
    record Coordinated(
            int broker,
            GroupCensus census,
            Map<String, GroupDescription> described,
            Map<String, Map<TopicPartition, Long>> shareLags) {}

    private final NodeView.Broker here;
    private final BrokerCalls calls;
    private final int broker;
    private final boolean local;

    GroupCalls(NodeView node, NodeView.Broker here, BrokerCalls calls, int broker) {
        this.here = here;
        this.calls = calls;
        this.broker = broker;
        this.local = broker == node.config().nodeId();
    }

    /// Null if the broker does not list its groups.
    @Nullable
    Coordinated ask() {
        GroupCensus listed = local ? census() : list();
        if (listed == null) {
            return null;
        }
        List<String> shares = ids(listed, "share"::equals);
        List<String> others = local ? List.of() : ids(listed, type -> !type.equals("share"));
        var descriptions = List.of(
                classic(ids(listed, "classic"::equals)),
                consumers(ids(listed, "consumer"::equals)),
                streams(ids(listed, "streams"::equals)),
                shares(shares));
        var fetchingShares = shareOffsets(shares);
        Map<String, List<GroupCensus.Offset>> offsets = committedOffsets(others);

        Map<String, Map<TopicPartition, Long>> shareLags = new HashMap<>();
        for (var group : fetchingShares.join()) {
            if (group.errorCode() == Errors.NONE.code()) {
                addShareOffsets(group, offsets, shareLags);
            }
        }
        Map<String, GroupDescription> described = new HashMap<>();
        descriptions.forEach(some -> some.get().forEach(group -> described.put(group.id(), group)));
        Stream.concat(shares.stream(), others.stream())
                .filter(id -> !offsets.containsKey(id))
                .forEach(described::remove);
        return new Coordinated(broker, withOffsets(listed, offsets), described, shareLags);
    }

    private static GroupCensus withOffsets(GroupCensus listed, Map<String, List<GroupCensus.Offset>> offsets) {
        List<GroupCensus.Group> groups = listed.groups().stream()
                .map(group -> new GroupCensus.Group(
                        group.groupId(),
                        group.type(),
                        group.state(),
                        group.protocolType(),
                        group.members(),
                        offsets.getOrDefault(group.groupId(), group.offsets())))
                .toList();
        return new GroupCensus(groups, listed.groupsLeftOff(), listed.offsetsLeftOff(), listed.loadingShards());
    }

    private static List<String> ids(GroupCensus census, Predicate<String> type) {
        return census.groups().stream()
                .filter(group -> type.test(group.type()))
                .map(GroupCensus.Group::groupId)
                .toList();
    }

    private @Nullable GroupCensus census() {
        var census = new CompletableFuture<List<GroupCensus>>();
        here.groups().census(MOST_GROUPS, MOST_OFFSETS, taken -> census.complete(List.of(taken)));
        return inTime(census).join().stream().findFirst().orElse(null);
    }

    private @Nullable GroupCensus list() {
        try (PeerResponse response = calls.ask(broker, LIST_VERSION, new ListGroupsRequestData())) {
            ListGroupsResponseData listed = response == null ? null : response.as(ListGroupsResponseData.class);
            if (listed == null || listed.errorCode() != Errors.NONE.code()) {
                return null;
            }
            List<GroupCensus.Group> groups = listed.groups().stream()
                    .limit(MOST_GROUPS)
                    .map(it -> new GroupCensus.Group(
                            it.groupId(), it.groupType(), it.groupState(), it.protocolType(), 0, List.of()))
                    .toList();
            return new GroupCensus(groups, listed.groups().size() - groups.size(), 0, 0);
        }
    }

    private Supplier<List<GroupDescription>> classic(List<String> ids) {
        var response = call(
                ids,
                reply -> here.groups().describe(ids, false, reply),
                CLASSIC_VERSION,
                new DescribeGroupsRequestData().setGroups(ids),
                it -> it.as(DescribeGroupsResponseData.class).groups());
        return () -> GroupDescription.ofClassic(response.join());
    }

    private Supplier<List<GroupDescription>> consumers(List<String> ids) {
        var response = call(
                ids,
                reply -> here.groups().describeConsumers(ids, reply),
                CONSUMER_VERSION,
                new ConsumerGroupDescribeRequestData().setGroupIds(ids),
                it -> it.as(ConsumerGroupDescribeResponseData.class).groups());
        return () -> GroupDescription.ofConsumers(response.join());
    }

    private Supplier<List<GroupDescription>> streams(List<String> ids) {
        var response = call(
                ids,
                reply -> here.groups().describeStreams(ids, false, reply),
                STREAMS_VERSION,
                new StreamsGroupDescribeRequestData().setGroupIds(ids),
                it -> it.as(StreamsGroupDescribeResponseData.class).groups());
        return () -> GroupDescription.ofStreams(response.join());
    }

    private Supplier<List<GroupDescription>> shares(List<String> ids) {
        var response = call(
                ids,
                reply -> Objects.requireNonNull(here.shareGroups()).describe(ids, reply),
                SHARE_VERSION,
                new ShareGroupDescribeRequestData().setGroupIds(ids),
                it -> it.as(ShareGroupDescribeResponseData.class).groups());
        return () -> GroupDescription.ofShares(response.join());
    }

    private CompletableFuture<List<DescribeShareGroupOffsetsResponseGroup>> shareOffsets(List<String> ids) {
        List<DescribeShareGroupOffsetsRequestGroup> groups = ids.stream()
                .map(id -> new DescribeShareGroupOffsetsRequestGroup()
                        .setGroupId(id)
                        .setTopics(null))
                .toList();
        return call(
                ids,
                reply -> Gather.<DescribeShareGroupOffsetsRequestGroup, DescribeShareGroupOffsetsResponseGroup>all(
                        groups, Objects.requireNonNull(here.shareGroupLags())::describe, reply),
                SHARE_VERSION,
                new DescribeShareGroupOffsetsRequestData().setGroups(groups),
                it -> it.as(DescribeShareGroupOffsetsResponseData.class).groups());
    }

    private static void addShareOffsets(
            DescribeShareGroupOffsetsResponseGroup group,
            Map<String, List<GroupCensus.Offset>> offsets,
            Map<String, Map<TopicPartition, Long>> shareLags) {
        List<GroupCensus.Offset> starts = new ArrayList<>();
        Map<TopicPartition, Long> lags = new HashMap<>();
        for (var topic : group.topics()) {
            for (var it : topic.partitions()) {
                if (it.errorCode() == Errors.NONE.code() && it.startOffset() >= 0) {
                    starts.add(new GroupCensus.Offset(
                            topic.topicName(), it.partitionIndex(), it.startOffset(), UNKNOWN, null));
                    if (it.lag() >= 0) {
                        lags.put(new TopicPartition(topic.topicName(), it.partitionIndex()), it.lag());
                    }
                }
            }
        }
        offsets.put(group.groupId(), starts);
        shareLags.put(group.groupId(), lags);
    }

    /// Of another broker, which does not say when they were committed.
    private Map<String, List<GroupCensus.Offset>> committedOffsets(List<String> ids) {
        Map<String, List<GroupCensus.Offset>> offsets = new HashMap<>();
        if (ids.isEmpty()) {
            return offsets;
        }
        var request = new OffsetFetchRequestData()
                .setGroups(ids.stream()
                        .map(id -> new OffsetFetchRequestGroup().setGroupId(id).setTopics(null))
                        .toList());
        var groups = calls.entries(
                broker,
                OFFSETS_VERSION,
                request,
                it -> it.as(OffsetFetchResponseData.class).groups());
        for (var group : groups.join()) {
            if (group.errorCode() == Errors.NONE.code()) {
                offsets.put(
                        group.groupId(),
                        group.topics().stream()
                                .flatMap(topic -> topic.partitions().stream()
                                        .filter(it -> it.errorCode() == Errors.NONE.code() && it.committedOffset() >= 0)
                                        .map(it -> new GroupCensus.Offset(
                                                topic.name(),
                                                it.partitionIndex(),
                                                it.committedOffset(),
                                                UNKNOWN,
                                                it.metadata())))
                                .toList());
            }
        }
        return offsets;
    }

    /// An entry for each group; none if there is no response in time.
    private <T> CompletableFuture<List<T>> call(
            List<String> ids,
            Consumer<Consumer<List<T>>> directly,
            short version,
            Message request,
            Function<PeerResponse, List<T>> entries) {
        if (ids.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        if (!local) {
            return calls.entries(broker, version, request, entries);
        }
        var result = new CompletableFuture<List<T>>();
        directly.accept(result::complete);
        return inTime(result);
    }

    private static <T> CompletableFuture<List<T>> inTime(CompletableFuture<List<T>> result) {
        return result.completeOnTimeout(List.of(), BrokerCalls.WAIT_MS, TimeUnit.MILLISECONDS);
    }
}
