package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.runtime.Gather;
import io.moldau.broker.coordinator.runtime.Reply;
import io.moldau.broker.share.ShareGroupState;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.common.time.Time;
import io.moldau.wire.message.AlterShareGroupOffsetsRequestData;
import io.moldau.wire.message.AlterShareGroupOffsetsResponseData;
import io.moldau.wire.message.DeleteGroupsResponseData.DeletableGroupResult;
import io.moldau.wire.message.DeleteShareGroupOffsetsRequestData;
import io.moldau.wire.message.DeleteShareGroupOffsetsResponseData;
import io.moldau.wire.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;
import io.moldau.wire.message.DeleteShareGroupStateResponseData;
import io.moldau.wire.message.InitializeShareGroupStateRequestData;
import io.moldau.wire.message.InitializeShareGroupStateResponseData;
import io.moldau.wire.message.ShareGroupDescribeResponseData;
import io.moldau.wire.message.ShareGroupHeartbeatRequestData;
import io.moldau.wire.message.ShareGroupHeartbeatResponseData;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Serves share groups: what [GroupCoordinator] does for other kinds, and between their shards and the share
/// coordinators, who keep how far each partition is read.
///
/// Thread-safe; replies come on any thread.
public final class ShareGroupCoordinator {

    private final GroupCoordinator groups;
    private final ShareGroupState state;
    private final Time time;
    private final Executor executor;
    private final LostShareState lostState;
    private final ShareStateInitializer initializer;

    /// @param executor where the share coordinators are asked and heard: no shard calls another
    public ShareGroupCoordinator(GroupCoordinator groups, ShareGroupState state, Time time, Executor executor) {
        this.groups = groups;
        this.state = state;
        this.time = time;
        this.executor = executor;
        this.initializer = new ShareStateInitializer(state, executor);
        this.lostState = new LostShareState(state, executor);
    }

    // ---- members ----

    public void heartbeat(
            MemberContext context,
            ShareGroupHeartbeatRequestData request,
            Reply<ShareGroupHeartbeatResponseData> reply) {
        if (!groups.image().features().hasShareGroups()) {
            reply.complete(ShareGroups.error(Errors.UNSUPPORTED_VERSION, null));
            return;
        }
        groups.submit(
                request.groupId(),
                shard -> shard.shares()
                        .heartbeat(
                                context,
                                request,
                                reply,
                                // Whatever comes of it, the member's next heartbeats find out.
                                question -> found(question, false, results -> {}),
                                partitions -> lostState.check(request.groupId(), partitions),
                                time.milliseconds()),
                error -> reply.complete(ShareGroups.error(error, null)));
    }

    /// Has state founded, and tells the group.
    ///
    /// @param replaces whether state that exists is replaced
    /// @param done called once the group knows
    private void found(
            InitializeShareGroupStateRequestData question,
            boolean replaces,
            Consumer<InitializeShareGroupStateResponseData> done) {
        executor.execute(() -> initializer
                .initialize(question, replaces)
                .thenAcceptAsync(
                        answer -> {
                            var founded = new TreeMap<Uuid, Set<Integer>>();
                            var refused = new TreeMap<Uuid, Set<Integer>>();
                            answer.results()
                                    .forEach(topic -> topic.partitions()
                                            .forEach(partition -> (partition.errorCode() == Errors.NONE.code()
                                                            ? founded
                                                            : refused)
                                                    .computeIfAbsent(topic.topicId(), id -> new TreeSet<>())
                                                    .add(partition.partition())));
                            groups.submit(
                                    question.groupId(),
                                    shard -> shard.shares()
                                            .onStateFounded(
                                                    question.groupId(), founded, refused, error -> done.accept(answer)),
                                    // The shard is elsewhere by now, and whoever has it will ask anew.
                                    error -> done.accept(answer));
                        },
                        executor));
    }

    // ---- offsets ----

    public void alterOffsets(
            AlterShareGroupOffsetsRequestData request, Reply<AlterShareGroupOffsetsResponseData> reply) {
        if (request.groupId().isEmpty()) {
            reply.complete(ShareOffsets.alterError(Errors.INVALID_GROUP_ID, null));
            return;
        }
        groups.submit(
                request.groupId(),
                shard -> shard.shares().alterOffsets(request, plan -> {
                    var question = plan.question();
                    if (question == null) {
                        reply.complete(plan.response());
                    } else {
                        found(question, true, answer -> reply.complete(together(plan.response(), answer)));
                    }
                }),
                error -> reply.complete(ShareOffsets.alterError(error, null)));
    }

    /// The answer, with what the share coordinators refused.
    private static AlterShareGroupOffsetsResponseData together(
            AlterShareGroupOffsetsResponseData response, InitializeShareGroupStateResponseData founded) {
        for (var result : founded.results()) {
            var topic = response.responses().stream()
                    .filter(it -> it.topicId().equals(result.topicId()))
                    .findFirst();
            for (var partition : result.partitions()) {
                if (partition.errorCode() != Errors.NONE.code()) {
                    topic.ifPresent(it -> it.partitions()
                            .replaceAll(known -> known.partitionIndex() == partition.partition()
                                    ? ShareOffsets.answer(
                                            partition.partition(),
                                            Errors.forCode(partition.errorCode()),
                                            partition.errorMessage())
                                    : known));
                }
            }
        }
        return response;
    }

    public void deleteOffsets(
            DeleteShareGroupOffsetsRequestData request, Reply<DeleteShareGroupOffsetsResponseData> reply) {
        if (request.groupId().isEmpty()) {
            reply.complete(ShareOffsets.deleteError(Errors.INVALID_GROUP_ID, null));
            return;
        }
        groups.submit(
                request.groupId(),
                shard -> shard.shares().deleteOffsets(request, plan -> {
                    var question = plan.question();
                    if (question == null) {
                        reply.complete(plan.response());
                        return;
                    }
                    executor.execute(() -> state.delete(question)
                            .thenAcceptAsync(
                                    answer -> tellDeleted(request.groupId(), plan.response(), answer, reply),
                                    executor));
                }),
                error -> reply.complete(ShareOffsets.deleteError(error, null)));
    }

    private void tellDeleted(
            String groupId,
            DeleteShareGroupOffsetsResponseData response,
            DeleteShareGroupStateResponseData answer,
            Reply<DeleteShareGroupOffsetsResponseData> reply) {
        var errors = errors(answer);
        var names = groups.image().topics();
        errors.forEach((id, error) -> {
            var topic = names.topic(id);
            response.responses()
                    .add(new DeleteShareGroupOffsetsResponseTopic()
                            .setTopicId(id)
                            .setTopicName(topic == null ? "" : topic.name())
                            .setErrorCode(error.code())
                            .setErrorMessage(error == Errors.NONE ? null : error.defaultMessage()));
        });
        errors.values().removeIf(error -> error != Errors.NONE);
        groups.submit(
                groupId,
                shard -> shard.shares().onStateDeleted(groupId, errors.keySet(), error -> reply.complete(response)),
                // What is still noted as being deleted is deleted once more with the next request.
                error -> reply.complete(response));
    }

    /// By topic: NONE where all of it is deleted.
    private static Map<Uuid, Errors> errors(DeleteShareGroupStateResponseData answer) {
        var errors = new HashMap<Uuid, Errors>();
        for (var topic : answer.results()) {
            errors.put(
                    topic.topicId(),
                    topic.partitions().stream()
                            .map(partition -> Errors.forCode(partition.errorCode()))
                            .filter(error -> error != Errors.NONE)
                            .findFirst()
                            .orElse(Errors.NONE));
        }
        return errors;
    }

    // ---- administration ----

    public void describe(List<String> groupIds, Consumer<List<ShareGroupDescribeResponseData.DescribedGroup>> reply) {
        groups.describeEach(
                groupIds,
                groups.image().features().hasShareGroups(),
                GroupDescriber::share,
                (groupId, error) -> new ShareGroupDescribeResponseData.DescribedGroup()
                        .setGroupId(groupId)
                        .setErrorCode(error.code()),
                reply);
    }

    /// Deletes groups of any kind: of share groups the state of their partitions first.
    public void delete(List<String> groupIds, Consumer<List<DeletableGroupResult>> reply) {
        Gather.<String, DeletableGroupResult>all(groupIds, this::delete, reply);
    }

    private void delete(String groupId, Reply<DeletableGroupResult> reply) {
        groups.submit(
                groupId,
                shard -> shard.shares().deleteState(groupId, plan -> {
                    var question = plan.question();
                    if (plan.response() != Errors.NONE) {
                        reply.complete(GroupShard.deleteResult(groupId, plan.response()));
                    } else if (question == null) {
                        finishDelete(groupId, reply);
                    } else {
                        executor.execute(() -> state.delete(question)
                                .thenAcceptAsync(
                                        answer -> errors(answer).values().stream()
                                                .filter(error -> error != Errors.NONE)
                                                .findFirst()
                                                .ifPresentOrElse(
                                                        error ->
                                                                reply.complete(GroupShard.deleteResult(groupId, error)),
                                                        () -> finishDelete(groupId, reply)),
                                        executor));
                    }
                }),
                error -> reply.complete(GroupShard.deleteResult(groupId, error)));
    }

    private void finishDelete(String groupId, Reply<DeletableGroupResult> reply) {
        executor.execute(() ->
                groups.delete(List.of(groupId), results -> reply.complete(Objects.requireNonNull(results.getFirst()))));
    }
}
