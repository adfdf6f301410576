package io.moldau.sim;

import com.google.protobuf.MessageLite;
import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.metadata.controller.ControllerContext;
import io.moldau.metadata.controller.NodeCall;
import io.moldau.metadata.controller.OperatorCalls;
import io.moldau.metadata.controller.op.AlterRecovery;
import io.moldau.metadata.controller.op.ChangeBroker;
import io.moldau.metadata.controller.op.RestoreCalls;
import io.moldau.metadata.controller.op.TrashCalls;
import io.moldau.metadata.controller.op.TrashPolicy;
import io.moldau.metadata.image.BrokerMode;
import io.moldau.metadata.image.ClusterImage;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.message.AlterRecoveryRequest;
import io.moldau.metadata.message.ChangeBrokerRequest;
import io.moldau.metadata.message.FinishRestoreRequest;
import io.moldau.metadata.message.OperateRequest;
import io.moldau.metadata.message.PurgeTopicsRequest;
import io.moldau.metadata.message.StartRestoreRequest;
import io.moldau.metadata.message.UndeleteTopicRequest;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.RestoreRecord;
import io.moldau.wire.message.AlterPartitionReassignmentsRequestData;
import io.moldau.wire.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import io.moldau.wire.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import io.moldau.wire.message.AlterPartitionReassignmentsResponseData;
import io.moldau.wire.message.AlterReplicaLogDirsRequestData;
import io.moldau.wire.message.AlterReplicaLogDirsResponseData;
import io.moldau.wire.message.CreateTopicsRequestData;
import io.moldau.wire.message.CreateTopicsRequestData.CreatableTopic;
import io.moldau.wire.message.CreateTopicsRequestData.CreatableTopicConfig;
import io.moldau.wire.message.CreateTopicsResponseData;
import io.moldau.wire.message.DeleteTopicsRequestData;
import io.moldau.wire.message.DeleteTopicsRequestData.DeleteTopicState;
import io.moldau.wire.message.DeleteTopicsResponseData;
import io.moldau.wire.message.ElectLeadersRequestData;
import io.moldau.wire.message.ElectLeadersResponseData;
import io.moldau.wire.message.IncrementalAlterConfigsRequestData;
import io.moldau.wire.message.IncrementalAlterConfigsResponseData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.Message;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Creates and deletes topics, moves replicas and leaders at whichever controller is active, one thing
/// after the other, and tries again until it is done.
final class SimulatedAdmin extends SimulatedClient {

    private sealed interface Task {
        record Create(String topic, int partitions) implements Task {}

        record Delete(String topic) implements Task {}

        record DeleteById(Uuid id) implements Task {}

        record Undelete(Uuid id, String name) implements Task {}

        record Purge(Uuid id) implements Task {}

        record KeepDeleted() implements Task {}

        record SetOfGroup(String group, String key, String value) implements Task {}

        record SetOfTopic(String topic, String key, String value) implements Task {}

        record SetOfBrokers(String key, String value) implements Task {}

        /// @param replicas null to call a move off
        record Reassign(TopicPartition partition, @Nullable List<Integer> replicas) implements Task {}

        record ElectPreferred() implements Task {}

        record FinishRecovery() implements Task {}

        record StartRestore(RestoreRecord.Wanted wanted) implements Task {}

        record FinishRestore() implements Task {}

        record Change(int broker, ChangeBrokerRequest.Action action) implements Task {}

        record FromTheBeginning(String shareGroup) implements Task {}
    }

    private final ArrayDeque<Task> tasks = new ArrayDeque<>();
    private boolean busy;
    private int controller;

    SimulatedAdmin(SimulatedCluster cluster) {
        super(cluster, "admin", 400);
    }

    @Override
    void start() {
        refreshMetadata();
    }

    void create(String topic, int partitions) {
        tasks.add(new Task.Create(topic, partitions));
        next();
    }

    void delete(String topic) {
        tasks.add(new Task.Delete(topic));
        next();
    }

    void reassign(TopicPartition partition, @Nullable List<Integer> replicas) {
        tasks.add(new Task.Reassign(partition, replicas));
        next();
    }

    void deleteById(Uuid id) {
        tasks.add(new Task.DeleteById(id));
        next();
    }

    void undelete(Uuid id, String name) {
        tasks.add(new Task.Undelete(id, name));
        next();
    }

    void purge(Uuid id) {
        tasks.add(new Task.Purge(id));
        next();
    }

    void keepDeletedTopics() {
        tasks.add(new Task.KeepDeleted());
        next();
    }

    void electPreferredLeaders() {
        tasks.add(new Task.ElectPreferred());
        next();
    }

    void changeBroker(int broker, ChangeBrokerRequest.Action action) {
        tasks.add(new Task.Change(broker, action));
        next();
    }

    void finishRecovery() {
        tasks.add(new Task.FinishRecovery());
        next();
    }

    void restore(RestoreRecord.Wanted wanted) {
        tasks.add(new Task.StartRestore(wanted));
        next();
    }

    void finishRestore() {
        tasks.add(new Task.FinishRestore());
        next();
    }

    void setOfGroup(String group, String key, String value) {
        tasks.add(new Task.SetOfGroup(group, key, value));
        next();
    }

    /// Has no effect while the topic is in the trash.
    void setOfTopic(String topic, String key, String value) {
        tasks.add(new Task.SetOfTopic(topic, key, value));
        next();
    }

    void setOfBrokers(String key, String value) {
        tasks.add(new Task.SetOfBrokers(key, value));
        next();
    }

    void readFromTheBeginning(String shareGroup) {
        tasks.add(new Task.FromTheBeginning(shareGroup));
        next();
    }

    /// Asks a broker once to move its replica to that log directory; it may refuse, or be down.
    void moveReplica(int broker, TopicPartition partition, Path directory) {
        var topic = new AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic()
                .setName(partition.topic())
                .setPartitions(List.of(partition.partition()));
        var target = new AlterReplicaLogDirsRequestData.AlterReplicaLogDir().setPath(directory.toString());
        target.topics().add(topic);
        var request = new AlterReplicaLogDirsRequestData();
        request.dirs().add(target);
        var _ = send(broker, ApiKey.ALTER_REPLICA_LOG_DIRS, 2, request, AlterReplicaLogDirsResponseData.class);
    }

    boolean isDone() {
        return tasks.isEmpty();
    }

    private void next() {
        if (busy || tasks.isEmpty()) {
            return;
        }
        busy = true;
        // What an operator changes at old voters is lost by design.
        while (cluster().quorumOf(controller) != cluster().quorum()) {
            controller = (controller + 1) % cluster().scenario().controllers();
        }
        Task task = tasks.getFirst();
        switch (task) {
            case Task.Create create ->
                forward((short) 7, createRequest(create)).whenComplete((response, failure) -> {
                    Errors error = response instanceof CreateTopicsResponseData created
                            ? Errors.forCode(created.topics().getFirst().errorCode())
                            : error(failure);
                    done(task, error, Set.of(Errors.TOPIC_ALREADY_EXISTS));
                });
            case Task.Delete delete -> {
                var request = new DeleteTopicsRequestData().setTimeoutMs(2_000);
                request.topics().add(new DeleteTopicState().setName(delete.topic()));
                forward((short) 6, request).whenComplete((response, failure) -> {
                    Errors error = response instanceof DeleteTopicsResponseData deleted
                            ? Errors.forCode(deleted.responses().getFirst().errorCode())
                            : error(failure);
                    done(task, error, Set.of(Errors.UNKNOWN_TOPIC_OR_PARTITION));
                });
            }
            case Task.DeleteById(Uuid id) -> {
                var request = new DeleteTopicsRequestData().setTimeoutMs(2_000);
                request.topics().add(new DeleteTopicState().setName(null).setTopicId(id));
                var _ = forward((short) 6, request).whenComplete((response, failure) -> {
                    Errors error = response instanceof DeleteTopicsResponseData deleted
                            ? Errors.forCode(deleted.responses().getFirst().errorCode())
                            : error(failure);
                    done(task, error, Set.of(Errors.UNKNOWN_TOPIC_ID));
                });
            }
            case Task.Undelete(Uuid id, String name) ->
                operate(
                        task,
                        TrashCalls.UNDELETE,
                        UndeleteTopicRequest.newBuilder()
                                .setTopicId(MetadataRecords.id(id))
                                .setName(name)
                                .build());
            case Task.Purge(Uuid id) ->
                operate(
                        task,
                        TrashCalls.PURGE,
                        PurgeTopicsRequest.newBuilder()
                                .addTopicIds(MetadataRecords.id(id))
                                .build());
            case Task.StartRestore(RestoreRecord.Wanted wanted) ->
                operate(
                        task,
                        RestoreCalls.START,
                        StartRestoreRequest.newBuilder().setWanted(wanted).build());
            case Task.FinishRestore() -> operate(task, RestoreCalls.FINISH, FinishRestoreRequest.getDefaultInstance());
            case Task.SetOfGroup(String group, String key, String value) ->
                set(task, new ConfigResource(ConfigResource.Type.GROUP, group), key, value);
            case Task.SetOfTopic(String topic, String key, String value) ->
                set(task, ConfigResource.topic(topic), key, value);
            case Task.SetOfBrokers(String key, String value) -> set(task, ConfigResource.brokerDefault(), key, value);
            case Task.KeepDeleted() -> set(task, ConfigResource.brokerDefault(), TrashPolicy.KEY, "86400000");
            case Task.Reassign reassign ->
                forward((short) 1, reassignRequest(reassign)).whenComplete((response, failure) -> {
                    Errors error = response instanceof AlterPartitionReassignmentsResponseData altered
                            ? Errors.forCode(altered.responses()
                                    .getFirst()
                                    .partitions()
                                    .getFirst()
                                    .errorCode())
                            : error(failure);
                    done(
                            task,
                            error,
                            Set.of(
                                    Errors.UNKNOWN_TOPIC_OR_PARTITION,
                                    Errors.NO_REASSIGNMENT_IN_PROGRESS,
                                    // A broker that is asked for is not registered, or what was there before is lost.
                                    Errors.INVALID_REPLICA_ASSIGNMENT));
                });
            case Task.FromTheBeginning(String group) ->
                set(task, new ConfigResource(ConfigResource.Type.GROUP, group), "share.auto.offset.reset", "earliest");
            case Task.Change(int broker, ChangeBrokerRequest.Action action) -> {
                var change =
                        ChangeBrokerRequest.newBuilder().setBrokerId(broker).setAction(action);
                var request = OperateRequest.newBuilder()
                        .setCall(ChangeBroker.CALL.key())
                        .setBody(change.build().toByteString())
                        .build();
                var _ = ask(
                                controller,
                                "change broker",
                                process -> Objects.requireNonNull(process.localController())
                                        .call(OperatorCalls.OPERATE, request))
                        .whenComplete((response, failure) -> done(
                                task,
                                response == null ? error(failure) : Errors.NONE,
                                // An operator's quorum may have lost the broker.
                                cluster().operator() == null ? Set.of() : Set.of(Errors.BROKER_ID_NOT_REGISTERED)));
            }
            case Task.FinishRecovery() -> {
                var request = AlterRecoveryRequest.newBuilder().setFinish(true).build();
                var _ = ask(
                                controller,
                                "finish recovery",
                                process -> Objects.requireNonNull(process.localController())
                                        .call(AlterRecovery.CALL, request))
                        .whenComplete((response, failure) -> done(
                                task,
                                response == null
                                        ? error(failure)
                                        : response.getUnfinished() ? Errors.BROKER_NOT_AVAILABLE : Errors.NONE,
                                Set.of()));
            }
            case Task.ElectPreferred() -> {
                var request = new ElectLeadersRequestData()
                        .setElectionType((byte) 0)
                        .setTopicPartitions(null)
                        .setTimeoutMs(2_000);
                forward((short) 2, request).whenComplete((response, failure) -> {
                    Errors error = response instanceof ElectLeadersResponseData elected
                            ? Errors.forCode(elected.errorCode())
                            : error(failure);
                    done(task, error, Set.of());
                });
            }
        }
    }

    private void set(Task task, ConfigResource of, String key, String value) {
        var resource = new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(of.type().code())
                .setResourceName(of.name());
        resource.configs()
                .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                        .setName(key)
                        .setValue(value));
        var request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        var _ = forward((short) 1, request).whenComplete((response, failure) -> {
            Errors error = response instanceof IncrementalAlterConfigsResponseData altered
                    ? Errors.forCode(altered.responses().getFirst().errorCode())
                    : error(failure);
            done(task, error, task instanceof Task.SetOfTopic ? Set.of(Errors.UNKNOWN_TOPIC_OR_PARTITION) : Set.of());
        });
    }

    private <Q extends MessageLite> void operate(Task task, NodeCall<Q, ?> call, Q body) {
        var request = OperateRequest.newBuilder()
                .setCall(call.key())
                .setBody(body.toByteString())
                .build();
        var _ = ask(
                        controller,
                        call.name(),
                        process -> Objects.requireNonNull(process.localController())
                                .call(OperatorCalls.OPERATE, request))
                .whenComplete((response, failure) ->
                        done(task, response == null ? error(failure) : Errors.NONE, Set.of(Errors.UNKNOWN_TOPIC_ID)));
    }

    private CreateTopicsRequestData createRequest(Task.Create create) {
        var topic = new CreatableTopic()
                .setName(create.topic())
                .setNumPartitions(create.partitions())
                .setReplicationFactor((short) cluster().redundancy().replicas());
        topic.configs()
                .add(new CreatableTopicConfig()
                        .setName("min.insync.replicas")
                        .setValue(Integer.toString(cluster().redundancy().minInSync())));
        if (WorkQueues.isIn(cluster().seed()) && !Scenario.isInternal(create.topic())) {
            WorkQueues.topicSettings(create.topic(), cluster().scenario())
                    .forEach((name, value) -> topic.configs()
                            .add(new CreatableTopicConfig().setName(name).setValue(value)));
        }
        if (UncleanElections.isIn(cluster().seed()) && !Scenario.isInternal(create.topic())) {
            UncleanElections.topicSettings(cluster().seed())
                    .forEach((name, value) -> topic.configs()
                            .add(new CreatableTopicConfig().setName(name).setValue(value)));
        }
        boolean isTieredLater =
                TierSwitches.isIn(cluster().seed()) && create.topic().startsWith(SimulatedCluster.TOPIC_PREFIX);
        if (Tiering.isIn(cluster().seed()) && !Scenario.isInternal(create.topic()) && !isTieredLater) {
            Tiering.topicSettings()
                    .forEach((name, value) -> topic.configs()
                            .add(new CreatableTopicConfig().setName(name).setValue(value)));
        }
        var request = new CreateTopicsRequestData().setTimeoutMs(2_000);
        request.topics().add(topic);
        return request;
    }

    private static AlterPartitionReassignmentsRequestData reassignRequest(Task.Reassign reassign) {
        var topic = new ReassignableTopic().setName(reassign.partition().topic());
        topic.partitions()
                .add(new ReassignablePartition()
                        .setPartitionIndex(reassign.partition().partition())
                        .setReplicas(reassign.replicas()));
        var request = new AlterPartitionReassignmentsRequestData().setTimeoutMs(2_000);
        request.topics().add(topic);
        return request;
    }

    private CompletableFuture<Message> forward(short version, Message request) {
        return ask(controller, "forward", process -> {
            SimulatedNode.LocalController local = process.localController();
            if (local == null) {
                throw new AssertionError("node " + controller + " is no controller");
            }
            return local.forward(new ControllerContext("User:admin", name(), version, local.deadline(2_000)), request);
        });
    }

    /// Older metadata can have lost the end of a drain, and two drains leave too few brokers for a topic.
    private void endSecondDrain() {
        ClusterImage brokers = cluster().checks().metadata().image().cluster();
        brokers.brokerMap().keySet().stream()
                .filter(id -> brokers.mode(id).state() == BrokerMode.State.DRAINING)
                .sorted()
                .skip(1)
                .forEach(id -> tasks.addFirst(new Task.Change(id, ChangeBrokerRequest.Action.UNDRAIN)));
    }

    private void done(Task task, Errors error, Set<Errors> alsoFine) {
        busy = false;
        cluster().log().note(this, "admin", task + " " + error);
        boolean waitsForRecovery = task instanceof Task.Purge
                && error == Errors.INVALID_REQUEST
                && cluster().checks().metadata().image().isRecoveryUnfinished();
        boolean waitsForRestore = error == Errors.POLICY_VIOLATION
                && cluster().checks().metadata().image().backups().isRestoring()
                && !(task instanceof Task.StartRestore);
        if (error == Errors.NONE || alsoFine.contains(error) || waitsForRecovery || waitsForRestore) {
            tasks.removeFirst();
            next();
            return;
        }
        switch (error) {
            case NOT_CONTROLLER, NETWORK_EXCEPTION, REQUEST_TIMED_OUT, BROKER_NOT_AVAILABLE ->
                controller = (controller + 1) % cluster().scenario().controllers();
            // A replaced controller may not know that the restore is open.
            case POLICY_VIOLATION -> {
                if (cluster().restore() == null || task instanceof Task.StartRestore) {
                    cluster().fail(task + " was answered " + error, null);
                }
                controller = (controller + 1) % cluster().scenario().controllers();
            }
            // Too few brokers are there at the moment.
            case INVALID_REPLICATION_FACTOR -> endSecondDrain();
            default -> cluster().fail(task + " was answered " + error, null);
        }
        later(50 + random().nextInt(200), "admin", this::next);
    }
}
