package io.moldau.broker.coordinator.group;

import static io.moldau.broker.coordinator.group.GroupHarness.GROUP;

import io.moldau.broker.coordinator.group.ShareOffsets.Plan;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.wire.message.AlterShareGroupOffsetsRequestData;
import io.moldau.wire.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import io.moldau.wire.message.AlterShareGroupOffsetsResponseData;
import io.moldau.wire.message.DeleteShareGroupOffsetsRequestData;
import io.moldau.wire.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import io.moldau.wire.message.DeleteShareGroupOffsetsResponseData;
import io.moldau.wire.message.DeleteShareGroupStateRequestData;
import io.moldau.wire.message.InitializeShareGroupStateRequestData;
import io.moldau.wire.message.ShareGroupHeartbeatRequestData;
import io.moldau.wire.message.ShareGroupHeartbeatResponseData;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A [GroupHarness] with a share group, whose questions to the share coordinators the test answers.
final class ShareHarness {

    private final GroupHarness base;
    private final List<InitializeShareGroupStateRequestData> questions = new ArrayList<>();
    private final List<Map<Uuid, Set<Integer>>> checks = new ArrayList<>();

    /// @param assignmentIntervalMs of the group
    ShareHarness(GroupCoordinatorConfig config, long seed, int assignmentIntervalMs) {
        this.base = new GroupHarness(config, seed, assignmentIntervalMs);
    }

    GroupHarness base() {
        return base;
    }

    @Nullable
    Group find() {
        return base.shard().find(GROUP);
    }

    ShareGroup group() {
        return (ShareGroup) Objects.requireNonNull(find(), "no share group");
    }

    // ---- members ----

    ShareGroupHeartbeatRequestData joining(String memberId, String... topics) {
        return beat(memberId, 0).setSubscribedTopicNames(List.of(topics));
    }

    /// A heartbeat that says nothing new.
    ShareGroupHeartbeatRequestData beat(String memberId, int epoch) {
        return new ShareGroupHeartbeatRequestData()
                .setGroupId(GROUP)
                .setMemberId(memberId)
                .setMemberEpoch(epoch);
    }

    Answer<ShareGroupHeartbeatResponseData> send(ShareGroupHeartbeatRequestData request) {
        var answer = new Answer<ShareGroupHeartbeatResponseData>();
        base.run(base.shard()
                .shares()
                .heartbeat(GroupHarness.context(1), request, answer, questions::add, checks::add, base.nowMs()));
        return answer;
    }

    ShareGroupHeartbeatResponseData heartbeat(ShareGroupHeartbeatRequestData request) {
        return send(request).get();
    }

    Errors errorOf(ShareGroupHeartbeatRequestData request) {
        return Errors.forCode(heartbeat(request).errorCode());
    }

    void leave(String memberId) {
        heartbeat(beat(memberId, -1));
    }

    /// Lets the member beat until it has all it is to have.
    ///
    /// @param topics it joins with; none if it is in the group
    void settle(String memberId, String... topics) {
        if (topics.length > 0) {
            heartbeat(joining(memberId, topics));
        }
        for (int i = 0; i < 3; i++) {
            found();
            heartbeat(beat(memberId, group().member(memberId).epoch()));
        }
    }

    static Map<Uuid, Set<Integer>> assigned(ShareGroupHeartbeatResponseData response) {
        var assigned = new TreeMap<Uuid, Set<Integer>>();
        Objects.requireNonNull(response.assignment(), "nothing is said of the assignment")
                .topicPartitions()
                .forEach(topic -> assigned.put(topic.topicId(), new TreeSet<>(topic.partitions())));
        return assigned;
    }

    // ---- the share coordinators ----

    List<InitializeShareGroupStateRequestData> questions() {
        return questions;
    }

    List<Map<Uuid, Set<Integer>>> checks() {
        return checks;
    }

    /// Founds the state that was asked for.
    void found() {
        found(Set.of());
    }

    /// @param refused partitions that get none
    void found(Set<Integer> refused) {
        for (var question : List.copyOf(questions)) {
            questions.remove(question);
            var founded = new TreeMap<Uuid, Set<Integer>>();
            var not = new TreeMap<Uuid, Set<Integer>>();
            question.topics()
                    .forEach(topic -> topic.partitions()
                            .forEach(partition -> (refused.contains(partition.partition()) ? not : founded)
                                    .computeIfAbsent(topic.topicId(), id -> new TreeSet<>())
                                    .add(partition.partition())));
            base.run(base.shard().shares().onStateFounded(question.groupId(), founded, not, new Answer<>()));
        }
    }

    void deleted(Uuid... topics) {
        base.run(base.shard().shares().onStateDeleted(GROUP, Set.of(topics), new Answer<>()));
    }

    // ---- offsets ----

    /// What is to be asked of the share coordinators is among [#questions].
    Plan<AlterShareGroupOffsetsResponseData, InitializeShareGroupStateRequestData> alter(
            AlterShareGroupOffsetsRequestTopic... topics) {
        var answer = new Answer<Plan<AlterShareGroupOffsetsResponseData, InitializeShareGroupStateRequestData>>();
        base.run(base.shard()
                .shares()
                .alterOffsets(
                        new AlterShareGroupOffsetsRequestData()
                                .setGroupId(GROUP)
                                .setTopics(List.of(topics)),
                        answer));
        var question = answer.get().question();
        if (question != null) {
            questions.add(question);
        }
        return answer.get();
    }

    Plan<DeleteShareGroupOffsetsResponseData, DeleteShareGroupStateRequestData> deleteOffsets(String... topics) {
        var answer = new Answer<Plan<DeleteShareGroupOffsetsResponseData, DeleteShareGroupStateRequestData>>();
        base.run(base.shard()
                .shares()
                .deleteOffsets(
                        new DeleteShareGroupOffsetsRequestData()
                                .setGroupId(GROUP)
                                .setTopics(Stream.of(topics)
                                        .map(topic -> new DeleteShareGroupOffsetsRequestTopic().setTopicName(topic))
                                        .toList()),
                        answer));
        return answer.get();
    }

    Plan<Errors, DeleteShareGroupStateRequestData> deleteState() {
        var answer = new Answer<Plan<Errors, DeleteShareGroupStateRequestData>>();
        base.run(base.shard().shares().deleteState(GROUP, answer));
        return answer.get();
    }
}
