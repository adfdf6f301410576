package io.moldau.metadata.controller;

import com.google.protobuf.MessageLite;
import io.moldau.common.acl.AclOperation;
import io.moldau.metadata.controller.op.AllocateProducerIds;
import io.moldau.metadata.controller.op.AlterClientQuotas;
import io.moldau.metadata.controller.op.AlterConfigs;
import io.moldau.metadata.controller.op.AlterPartition;
import io.moldau.metadata.controller.op.AlterPartitionReassignments;
import io.moldau.metadata.controller.op.AlterRecovery;
import io.moldau.metadata.controller.op.AlterScramCredentials;
import io.moldau.metadata.controller.op.AssignReplicasToDirs;
import io.moldau.metadata.controller.op.BackupCalls;
import io.moldau.metadata.controller.op.BalanceCalls;
import io.moldau.metadata.controller.op.BrokerHeartbeat;
import io.moldau.metadata.controller.op.ChangeBroker;
import io.moldau.metadata.controller.op.CommitTier;
import io.moldau.metadata.controller.op.CreateAcls;
import io.moldau.metadata.controller.op.CreatePartitions;
import io.moldau.metadata.controller.op.CreateTopics;
import io.moldau.metadata.controller.op.DeleteAcls;
import io.moldau.metadata.controller.op.DeleteTopics;
import io.moldau.metadata.controller.op.ElectLeaders;
import io.moldau.metadata.controller.op.ListPartitionReassignments;
import io.moldau.metadata.controller.op.ManualPlacements;
import io.moldau.metadata.controller.op.PermitStop;
import io.moldau.metadata.controller.op.RegisterBroker;
import io.moldau.metadata.controller.op.RegisterController;
import io.moldau.metadata.controller.op.RestoreCalls;
import io.moldau.metadata.controller.op.StoreDeletions;
import io.moldau.metadata.controller.op.TrashCalls;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.AdvanceRestoreRequest;
import io.moldau.metadata.message.AllocateProducerIdsRequest;
import io.moldau.metadata.message.BackupStatusResponse;
import io.moldau.metadata.message.UndeleteTopicRequest;
import io.moldau.metadata.message.UndeleteTopicResponse;
import io.moldau.metadata.partition.StripedReplicaPlacer;
import io.moldau.metadata.quorum.Voter;
import io.moldau.wire.message.AlterClientQuotasRequestData;
import io.moldau.wire.message.AlterConfigsRequestData;
import io.moldau.wire.message.AlterPartitionReassignmentsRequestData;
import io.moldau.wire.message.AlterPartitionReassignmentsResponseData;
import io.moldau.wire.message.AlterUserScramCredentialsRequestData;
import io.moldau.wire.message.AssignReplicasToDirsRequestData;
import io.moldau.wire.message.ControllerRegistrationRequestData;
import io.moldau.wire.message.CreateAclsRequestData;
import io.moldau.wire.message.CreateDelegationTokenRequestData;
import io.moldau.wire.message.CreateDelegationTokenResponseData;
import io.moldau.wire.message.CreatePartitionsRequestData;
import io.moldau.wire.message.CreatePartitionsResponseData;
import io.moldau.wire.message.CreateTopicsRequestData;
import io.moldau.wire.message.CreateTopicsResponseData;
import io.moldau.wire.message.DeleteAclsRequestData;
import io.moldau.wire.message.DeleteTopicsRequestData;
import io.moldau.wire.message.DeleteTopicsResponseData;
import io.moldau.wire.message.ElectLeadersRequestData;
import io.moldau.wire.message.ExpireDelegationTokenRequestData;
import io.moldau.wire.message.ExpireDelegationTokenResponseData;
import io.moldau.wire.message.IncrementalAlterConfigsRequestData;
import io.moldau.wire.message.ListPartitionReassignmentsRequestData;
import io.moldau.wire.message.RenewDelegationTokenRequestData;
import io.moldau.wire.message.RenewDelegationTokenResponseData;
import io.moldau.wire.message.UnregisterBrokerRequestData;
import io.moldau.wire.message.UnregisterControllerRequestData;
import io.moldau.wire.message.UpdateFeaturesRequestData;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The table of everything that the active controller can be asked to do. An operation is built at its first
/// request. Any thread.
public final class ControllerOperations {

    /// The name is a label of metrics and appears in the audit trail.
    private static final List<Row<?, ?>> TABLE = List.of(
            growing("createTopics", CreateTopicsRequestData.class, ControllerOperations::createTopics),
            row("deleteTopics", DeleteTopicsRequestData.class, ControllerOperations::deleteTopics),
            growing("createPartitions", CreatePartitionsRequestData.class, ControllerOperations::createPartitions),
            growing(
                    "incrementalAlterConfigs",
                    IncrementalAlterConfigsRequestData.class,
                    p -> plain(new AlterConfigs(p.validator(), p.settings())::incremental)),
            growing(
                    "alterConfigs",
                    AlterConfigsRequestData.class,
                    p -> plain(new AlterConfigs(p.validator(), p.settings())::replacing)),
            growing("createAcls", CreateAclsRequestData.class, p -> plain(new CreateAcls(p.random())::plan)),
            row("deleteAcls", DeleteAclsRequestData.class, _ -> plain(new DeleteAcls()::plan)),
            growing(
                    "alterUserScramCredentials",
                    AlterUserScramCredentialsRequestData.class,
                    _ -> plain(new AlterScramCredentials()::plan)),
            growing("createDelegationToken", CreateDelegationTokenRequestData.class, ControllerOperations::createToken),
            row("renewDelegationToken", RenewDelegationTokenRequestData.class, ControllerOperations::renewToken),
            row("expireDelegationToken", ExpireDelegationTokenRequestData.class, ControllerOperations::expireToken),
            growing("alterClientQuotas", AlterClientQuotasRequestData.class, _ -> plain(new AlterClientQuotas()::plan)),
            row(
                    "electLeaders",
                    ElectLeadersRequestData.class,
                    p -> plain(new ElectLeaders(p.settings(), p.reports(), p.liveness()::disconnectedFollowers)::plan)),
            growing(
                    "alterPartitionReassignments",
                    AlterPartitionReassignmentsRequestData.class,
                    ControllerOperations::reassign),
            row(
                    "listPartitionReassignments",
                    ListPartitionReassignmentsRequestData.class,
                    _ -> plain(new ListPartitionReassignments()::plan)),
            row(
                    "unregisterBroker",
                    UnregisterBrokerRequestData.class,
                    p -> p.liveness().unregistration()),
            row(
                    "registerController",
                    ControllerRegistrationRequestData.class,
                    _ -> plain(new RegisterController()::register)),
            row(
                    "unregisterController",
                    UnregisterControllerRequestData.class,
                    _ -> plain(new RegisterController()::unregister)),
            row("controllerMoved", RegisterController.Moved.class, _ -> plain(new RegisterController()::moved)),
            row("updateFeatures", UpdateFeaturesRequestData.class, FeatureUpdates::new),
            row(
                    "assignReplicasToDirs",
                    AssignReplicasToDirsRequestData.class,
                    p -> plain(new AssignReplicasToDirs(p.settings(), p.reports())::plan)),
            operator(
                    ChangeBroker.CALL,
                    AclOperation.ALTER,
                    p -> (image, _, request) -> ChangeBroker.plan(
                            image,
                            request,
                            p.quorum().state().voters().stream()
                                    .map(Voter::nodeId)
                                    .toList())),
            operator(
                    ChangeBroker.DESCRIBE,
                    AclOperation.DESCRIBE,
                    _ -> (image, _, _) -> ControllerResult.of(List.of(), ChangeBroker.describe(image))),
            operator(PermitStop.CALL, AclOperation.ALTER, StopRequests::new),
            operator(
                    AlterRecovery.CALL,
                    AclOperation.ALTER,
                    p -> plain(new AlterRecovery(p.time()::milliseconds)::plan)),
            operator(BackupCalls.STATUS, AclOperation.DESCRIBE, _ -> plain(BackupCalls::status)),
            operator(BackupCalls.CREATE, AclOperation.ALTER, _ -> plain(BackupCalls::create)),
            operator(RestoreCalls.START, AclOperation.ALTER, _ -> plain(RestoreCalls::start)),
            operator(RestoreCalls.FINISH, AclOperation.ALTER, _ -> plain(RestoreCalls::finish)),
            row(BackupCalls.REPORT, _ -> plain(BackupCalls::report)),
            row(RestoreCalls.ADVANCE, ControllerOperations::advanceRestore),
            row(RegisterBroker.CALL, p -> p.liveness().registration()),
            row(BrokerHeartbeat.CALL, p -> p.liveness().heartbeat(p.reports())),
            row(SilenceReports.CALL, p -> p.liveness().silence()),
            row(BalanceCalls.LOAD_REPORT, p -> p.balance().loadReport()),
            operator(
                    BalanceCalls.STATUS, AclOperation.DESCRIBE, p -> p.balance().status()),
            operator(
                    BalanceCalls.DRAIN_STATUS,
                    AclOperation.DESCRIBE,
                    p -> p.balance().drainStatus()),
            operator(TrashCalls.LIST, AclOperation.DESCRIBE, p -> plain(new TrashCalls(p.settings())::list)),
            operator(TrashCalls.UNDELETE, AclOperation.ALTER, ControllerOperations::undeleteTopic),
            operator(TrashCalls.PURGE, AclOperation.ALTER, _ -> plain(TrashCalls::purge)),
            row(TrashCalls.RECLAIM, _ -> plain(TrashCalls::reclaim)),
            row(StoreDeletions.CALL, _ -> plain(StoreDeletions::plan)),
            row(CommitTier.CALL, _ -> plain(CommitTier::plan)),
            row(AlterPartition.CALL, p -> plain(new AlterPartition(p.settings())::plan)),
            row(AllocateProducerIds.CALL, _ -> plain(new AllocateProducerIds()::plan)));

    /// They would change the partitions under a restore, or hand out producer ids that the backup holds.
    private static final Set<Class<?>> NOT_WHILE_RESTORING = Set.of(
            CreateTopicsRequestData.class,
            DeleteTopicsRequestData.class,
            CreatePartitionsRequestData.class,
            AlterPartitionReassignmentsRequestData.class,
            AllocateProducerIdsRequest.class);

    /// @param call null if the request is not one of the nodes' own
    /// @param operatorRight what an operator needs on the cluster; null if operators do not send the call
    private record Row<Q, R>(
            String name,
            Class<?> request,
            @Nullable NodeCall<?, ?> call,
            @Nullable AclOperation operatorRight,
            Function<ControllerParts, ControllerOperation<Q, R>> build) {}

    record Named<Q, R>(String name, ControllerOperation<Q, R> operation) {}

    private final ControllerParts parts;
    private final Map<Class<?>, Named<?, ?>> built = new ConcurrentHashMap<>();

    ControllerOperations(ControllerParts parts) {
        this.parts = parts;
    }

    /// The operations that nodes ask for by a call of their own.
    public static List<NodeCall<?, ?>> calls() {
        Stream<NodeCall<?, ?>> own = TABLE.stream()
                .filter(row -> row.operatorRight() == null)
                .<NodeCall<?, ?>>map(Row::call)
                .filter(Objects::nonNull);
        return Stream.concat(own, Stream.of(OperatorCalls.OPERATE)).toList();
    }

    /// What an operator needs on the cluster for the call with this key; null if operators have no such call.
    public static @Nullable AclOperation operatorRight(int key) {
        Row<?, ?> row = operatorRow(key);
        return row == null ? null : row.operatorRight();
    }

    static @Nullable NodeCall<?, ?> operatorCall(int key) {
        Row<?, ?> row = operatorRow(key);
        return row == null ? null : row.call();
    }

    private static @Nullable Row<?, ?> operatorRow(int key) {
        for (Row<?, ?> row : TABLE) {
            NodeCall<?, ?> call = row.call();
            if (row.operatorRight() != null && call != null && call.key() == key) {
                return row;
            }
        }
        return null;
    }

    /// The operation for a request, or null if there is none. The caller knows the type of its response.
    @SuppressWarnings("unchecked") // A row's operation takes requests of the row's class.
    <Q, R> @Nullable Named<Q, R> of(Q request) {
        return (Named<Q, R>) built.computeIfAbsent(request.getClass(), this::build);
    }

    private @Nullable Named<?, ?> build(Class<?> request) {
        for (Row<?, ?> row : TABLE) {
            if (row.request() == request) {
                ControllerOperation<?, ?> operation = row.build().apply(parts);
                return NOT_WHILE_RESTORING.contains(request)
                        ? new Named<>(row.name(), notWhileRestoring(operation))
                        : new Named<>(row.name(), operation);
            }
        }
        return null;
    }

    private static <Q, R> ControllerOperation<Q, R> notWhileRestoring(ControllerOperation<Q, R> operation) {
        return operation.around(inner -> (image, context, request) -> {
            RestoreCalls.refuseWhileRestoring(image);
            return inner.plan(image, context, request);
        });
    }

    private static ControllerOperation<AdvanceRestoreRequest, BackupStatusResponse> advanceRestore(ControllerParts p) {
        var restore = new RestoreCalls(p.validator(), p.random());
        return (image, _, request) -> {
            var result = restore.advance(image, request, p.time().milliseconds());
            return request.getTopicsCount() > 0 ? p.admission().admit(image, result) : result;
        };
    }

    private static ControllerOperation<UndeleteTopicRequest, UndeleteTopicResponse> undeleteTopic(ControllerParts p) {
        var trash = new TrashCalls(p.settings());
        return (image, _, request) -> p.admission().admit(image, trash.undelete(image, request));
    }

    // ---- Kinds of rows.

    private static <Q, R> Row<Q, R> row(
            String name, Class<Q> request, Function<ControllerParts, ControllerOperation<Q, R>> build) {
        return new Row<>(name, request, null, null, build);
    }

    private static <Q extends MessageLite, R extends MessageLite> Row<Q, R> row(
            NodeCall<Q, R> call, Function<ControllerParts, ControllerOperation<Q, R>> build) {
        return new Row<>(call.name(), call.emptyRequest().getClass(), call, null, build);
    }

    /// For one of the [OperatorCalls].
    private static <Q extends MessageLite, R extends MessageLite> Row<Q, R> operator(
            NodeCall<Q, R> call, AclOperation right, Function<ControllerParts, ControllerOperation<Q, R>> build) {
        return new Row<>(call.name(), call.emptyRequest().getClass(), call, right, build);
    }

    /// For an operation that only plans, and by which clients add to the metadata: it is refused when memory is
    /// short.
    private static <Q, R> Row<Q, R> growing(
            String name, Class<Q> type, Function<ControllerParts, ControllerOperation<Q, R>> build) {
        return row(name, type, parts -> {
            ControllerOperation<Q, R> operation = build.apply(parts);
            return operation.around(inner ->
                    (image, context, request) -> parts.admission().admit(image, inner.plan(image, context, request)));
        });
    }

    /// An operation that depends on the image and the request alone.
    private static <Q, R> ControllerOperation<Q, R> plain(BiFunction<MetadataImage, Q, ControllerResult<R>> plan) {
        return (image, _, request) -> plan.apply(image, request);
    }

    // ---- Operations that also depend on who asks.

    private static ControllerOperation<CreateTopicsRequestData, CreateTopicsResponseData> createTopics(
            ControllerParts p) {
        var create =
                new CreateTopics(p.settings(), new StripedReplicaPlacer(), p.validator(), p.describer(), p.random());
        return (image, context, request) -> ManualPlacements.mark(
                image,
                request,
                create.plan(image, request, p.quota(image, context, CreateTopics.STRICT_QUOTA_VERSION)),
                p.time().milliseconds());
    }

    private static ControllerOperation<DeleteTopicsRequestData, DeleteTopicsResponseData> deleteTopics(
            ControllerParts p) {
        var delete = new DeleteTopics(p.settings(), p.time()::milliseconds);
        return (image, context, request) -> delete.plan(
                image, request, context.apiVersion(), p.quota(image, context, DeleteTopics.STRICT_QUOTA_VERSION));
    }

    private static ControllerOperation<CreatePartitionsRequestData, CreatePartitionsResponseData> createPartitions(
            ControllerParts p) {
        var create = new CreatePartitions(p.settings(), new StripedReplicaPlacer(), p.random());
        return (image, context, request) -> ManualPlacements.mark(
                image,
                request,
                create.plan(
                        image,
                        request,
                        p.quota(image, context, CreatePartitions.STRICT_QUOTA_VERSION),
                        p.time().milliseconds()),
                p.time().milliseconds());
    }

    private static ControllerOperation<AlterPartitionReassignmentsRequestData, AlterPartitionReassignmentsResponseData>
            reassign(ControllerParts p) {
        var reassign = new AlterPartitionReassignments(p.settings());
        return new ControllerOperation<>() {
            /// Removed replicas are deleted, so the brokers of the remaining ones must have outlived the request.
            @Override
            public CompletableFuture<
                            ControllerOperation<
                                    AlterPartitionReassignmentsRequestData, AlterPartitionReassignmentsResponseData>>
                    prepare(AlterPartitionReassignmentsRequestData request) {
                return p.liveness()
                        .whenHeardOrFenced(image -> reassign.reliedOn(image, request))
                        .thenApply(_ -> this);
            }

            @Override
            public ControllerResult<AlterPartitionReassignmentsResponseData> plan(
                    MetadataImage image, ControllerContext context, AlterPartitionReassignmentsRequestData request) {
                return ManualPlacements.markReassigned(
                        image, reassign.plan(image, request), p.time().milliseconds());
            }
        };
    }

    private static ControllerOperation<CreateDelegationTokenRequestData, CreateDelegationTokenResponseData> createToken(
            ControllerParts p) {
        return (_, context, request) -> p.tokens()
                .create(
                        request,
                        context.principal(),
                        context.apiVersion(),
                        p.time().milliseconds());
    }

    private static ControllerOperation<RenewDelegationTokenRequestData, RenewDelegationTokenResponseData> renewToken(
            ControllerParts p) {
        return (image, context, request) ->
                p.tokens().renew(image, request, context.principal(), p.time().milliseconds());
    }

    private static ControllerOperation<ExpireDelegationTokenRequestData, ExpireDelegationTokenResponseData> expireToken(
            ControllerParts p) {
        return (image, context, request) ->
                p.tokens().expire(image, request, context.principal(), p.time().milliseconds());
    }
}
