package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.group.ShareOffsets.Plan;
import io.moldau.broker.coordinator.runtime.CoordinatorResult;
import io.moldau.broker.coordinator.runtime.Reply;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.metadata.image.TopicImage;
import io.moldau.wire.message.AlterShareGroupOffsetsRequestData;
import io.moldau.wire.message.AlterShareGroupOffsetsResponseData;
import io.moldau.wire.message.DeleteShareGroupOffsetsRequestData;
import io.moldau.wire.message.DeleteShareGroupOffsetsResponseData;
import io.moldau.wire.message.DeleteShareGroupStateRequestData;
import io.moldau.wire.message.InitializeShareGroupStateRequestData;
import io.moldau.wire.message.ShareGroupHeartbeatRequestData;
import io.moldau.wire.message.ShareGroupHeartbeatResponseData;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// What can be asked of the share groups of one shard. Owned by its [GroupShard], and as pure: each method returns
/// records, answers and timers.
final class ShareOperations {

    private static final long STATE_CHECK_INTERVAL_MS = 60_000;

    private final GroupTable groups;
    private final ConsumerGroupMemory memory;
    private final ShareGroups members;
    private final ShareOffsets offsets;
    private final PlannedChanges changes;
    private final GroupSurroundings surroundings;

    ShareOperations(
            GroupTable groups,
            ShareGroupConfig config,
            GroupSurroundings surroundings,
            ConsumerGroupMemory memory,
            PlannedChanges changes) {
        this.changes = changes;
        this.surroundings = surroundings;
        this.groups = groups;
        this.memory = memory;
        this.members = new ShareGroups(groups, config, surroundings, memory);
        this.offsets = new ShareOffsets(groups, surroundings);
    }

    ShareGroups groups() {
        return members;
    }

    /// @param founder where state for new partitions is asked for
    /// @param checker gets the initialized partitions from time to time, see [LostShareState]
    CoordinatorResult heartbeat(
            MemberContext context,
            ShareGroupHeartbeatRequestData request,
            Reply<ShareGroupHeartbeatResponseData> reply,
            Reply<InitializeShareGroupStateRequestData> founder,
            Reply<Map<Uuid, Set<Integer>>> checker,
            long nowMs) {
        return changes.planned(request.groupId(), reply, ShareGroups::error, out -> {
            boolean subscribes = request.subscribedTopicNames() != null || request.rackId() != null;
            groups.admission()
                    .admitHeartbeat(groups.find(request.groupId()), request.memberEpoch(), subscribes, request);
            members.heartbeat(context, request, reply, founder, nowMs, out);
            if (groups.find(request.groupId()) instanceof ShareGroup group
                    && !group.partitions().initialized().isEmpty()
                    && memory.takeStateCheck(
                            request.groupId(), existingPartitions(group), nowMs, STATE_CHECK_INTERVAL_MS)) {
                out.then(new ShareStateQuestion<>(checker, initialized(group)));
            }
        });
    }

    private int existingPartitions(ShareGroup group) {
        var topics = surroundings.image().get().topics();
        int count = 0;
        for (Uuid id : group.partitions().initialized().keySet()) {
            count += topics.topic(id) instanceof TopicImage topic
                    ? topic.partitions().size()
                    : 0;
        }
        return count;
    }

    /// See [ShareOffsets#onFounded].
    CoordinatorResult onStateFounded(
            String groupId, Map<Uuid, Set<Integer>> founded, Map<Uuid, Set<Integer>> refused, Reply<Errors> done) {
        var out = new CoordinatorResult.Builder();
        offsets.onFounded(groupId, founded, refused, done, out);
        return out.build();
    }

    /// See [ShareOffsets#onDeleted].
    CoordinatorResult onStateDeleted(String groupId, Set<Uuid> deleted, Reply<Errors> done) {
        var out = new CoordinatorResult.Builder();
        offsets.onDeleted(groupId, deleted, done, out);
        return out.build();
    }

    CoordinatorResult alterOffsets(
            AlterShareGroupOffsetsRequestData request,
            Reply<Plan<AlterShareGroupOffsetsResponseData, InitializeShareGroupStateRequestData>> reply) {
        return changes.planned(
                request.groupId(),
                reply,
                (error, text) -> new Plan<>(ShareOffsets.alterError(error, text), null),
                out -> {
                    groups.admission().admit(groups.find(request.groupId()), GroupWeights.ofRequest(request));
                    offsets.alter(request, reply, out);
                });
    }

    CoordinatorResult deleteOffsets(
            DeleteShareGroupOffsetsRequestData request,
            Reply<Plan<DeleteShareGroupOffsetsResponseData, DeleteShareGroupStateRequestData>> reply) {
        return GroupShard.planned(
                reply,
                (error, text) -> new Plan<>(ShareOffsets.deleteError(error, text), null),
                out -> offsets.delete(request, reply, out));
    }

    /// See [ShareOffsets#deleteAll].
    CoordinatorResult deleteState(String groupId, Reply<Plan<Errors, DeleteShareGroupStateRequestData>> reply) {
        var out = new CoordinatorResult.Builder();
        offsets.deleteAll(groupId, reply, out);
        return out.build();
    }

    /// The partitions that a share group has state of; none of a group of another kind, or of none.
    CoordinatorResult partitions(String groupId, Reply<Map<Uuid, Set<Integer>>> reply) {
        Map<Uuid, Set<Integer>> partitions =
                groups.map().committed(groupId) instanceof ShareGroup group ? initialized(group) : Map.of();
        return new CoordinatorResult.Builder().answer(reply, partitions).build();
    }

    private static Map<Uuid, Set<Integer>> initialized(ShareGroup group) {
        var partitions = new TreeMap<Uuid, Set<Integer>>();
        group.partitions().initialized().forEach((id, topic) -> partitions.put(id, topic.partitions()));
        return partitions;
    }
}
