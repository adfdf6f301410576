package io.moldau.metadata.controller;

import com.google.protobuf.MessageLite;
import io.moldau.metadata.controller.op.AllocateProducerIds;
import io.moldau.metadata.message.AllocateProducerIdsRequest;
import io.moldau.metadata.message.AllocateProducerIdsResponse;
import io.moldau.wire.message.AlterClientQuotasRequestData;
import io.moldau.wire.message.AlterClientQuotasResponseData;
import io.moldau.wire.message.AlterConfigsRequestData;
import io.moldau.wire.message.AlterConfigsResponseData;
import io.moldau.wire.message.AlterPartitionReassignmentsRequestData;
import io.moldau.wire.message.AlterPartitionReassignmentsResponseData;
import io.moldau.wire.message.AlterUserScramCredentialsRequestData;
import io.moldau.wire.message.AlterUserScramCredentialsResponseData;
import io.moldau.wire.message.AssignReplicasToDirsRequestData;
import io.moldau.wire.message.AssignReplicasToDirsResponseData;
import io.moldau.wire.message.ControllerRegistrationRequestData;
import io.moldau.wire.message.ControllerRegistrationResponseData;
import io.moldau.wire.message.CreateAclsRequestData;
import io.moldau.wire.message.CreateAclsResponseData;
import io.moldau.wire.message.CreateDelegationTokenRequestData;
import io.moldau.wire.message.CreateDelegationTokenResponseData;
import io.moldau.wire.message.CreatePartitionsRequestData;
import io.moldau.wire.message.CreatePartitionsResponseData;
import io.moldau.wire.message.DeleteAclsRequestData;
import io.moldau.wire.message.DeleteAclsResponseData;
import io.moldau.wire.message.DeleteTopicsRequestData;
import io.moldau.wire.message.DeleteTopicsResponseData;
import io.moldau.wire.message.ElectLeadersRequestData;
import io.moldau.wire.message.ElectLeadersResponseData;
import io.moldau.wire.message.ExpireDelegationTokenRequestData;
import io.moldau.wire.message.ExpireDelegationTokenResponseData;
import io.moldau.wire.message.IncrementalAlterConfigsRequestData;
import io.moldau.wire.message.IncrementalAlterConfigsResponseData;
import io.moldau.wire.message.ListPartitionReassignmentsRequestData;
import io.moldau.wire.message.ListPartitionReassignmentsResponseData;
import io.moldau.wire.message.RenewDelegationTokenRequestData;
import io.moldau.wire.message.RenewDelegationTokenResponseData;
import io.moldau.wire.message.UnregisterBrokerRequestData;
import io.moldau.wire.message.UnregisterBrokerResponseData;
import io.moldau.wire.message.UnregisterControllerRequestData;
import io.moldau.wire.message.UnregisterControllerResponseData;
import io.moldau.wire.message.UpdateFeaturesRequestData;
import io.moldau.wire.message.UpdateFeaturesResponseData;
import io.moldau.wire.protocol.Message;
import java.util.concurrent.CompletableFuture;

/// The two generic calls of a [Controller], and deprecated forwarders to them for programs that name an operation
/// by a method. A new operation gets no method here.
public interface ControllerCalls {

    /// Serves one of the nodes' own requests.
    <Q extends MessageLite, R extends MessageLite> CompletableFuture<R> call(
            ControllerContext context, NodeCall<Q, R> call, Q request);

    /// Serves a request of the Kafka protocol with that API's response. Fails with UNSUPPORTED_VERSION if there
    /// is no operation for it.
    CompletableFuture<Message> forward(ControllerContext context, Message request);

    @Deprecated
    default CompletableFuture<DeleteTopicsResponseData> deleteTopics(
            ControllerContext context, DeleteTopicsRequestData request) {
        return forward(context, request).thenApply(DeleteTopicsResponseData.class::cast);
    }

    @Deprecated
    default CompletableFuture<CreatePartitionsResponseData> createPartitions(
            ControllerContext context, CreatePartitionsRequestData request) {
        return forward(context, request).thenApply(CreatePartitionsResponseData.class::cast);
    }

    @Deprecated
    default CompletableFuture<IncrementalAlterConfigsResponseData> incrementalAlterConfigs(
            ControllerContext context, IncrementalAlterConfigsRequestData request) {
        return forward(context, request).thenApply(IncrementalAlterConfigsResponseData.class::cast);
    }

    @Deprecated
    default CompletableFuture<AlterConfigsResponseData> alterConfigs(
            ControllerContext context, AlterConfigsRequestData request) {
        return forward(context, request).thenApply(AlterConfigsResponseData.class::cast);
    }

    @Deprecated
    default CompletableFuture<CreateAclsResponseData> createAcls(
            ControllerContext context, CreateAclsRequestData request) {
        return forward(context, request).thenApply(CreateAclsResponseData.class::cast);
    }

    @Deprecated
    default CompletableFuture<DeleteAclsResponseData> deleteAcls(
            ControllerContext context, DeleteAclsRequestData request) {
        return forward(context, request).thenApply(DeleteAclsResponseData.class::cast);
    }

    @Deprecated
    default CompletableFuture<AlterUserScramCredentialsResponseData> alterUserScramCredentials(
            ControllerContext context, AlterUserScramCredentialsRequestData request) {
        return forward(context, request).thenApply(AlterUserScramCredentialsResponseData.class::cast);
    }

    @Deprecated
    default CompletableFuture<CreateDelegationTokenResponseData> createDelegationToken(
            ControllerContext context, CreateDelegationTokenRequestData request) {
        return forward(context, request).thenApply(CreateDelegationTokenResponseData.class::cast);
    }

    @Deprecated
    default CompletableFuture<RenewDelegationTokenResponseData> renewDelegationToken(
            ControllerContext context, RenewDelegationTokenRequestData request) {
        return forward(context, request).thenApply(RenewDelegationTokenResponseData.class::cast);
    }

    @Deprecated
    default CompletableFuture<ExpireDelegationTokenResponseData> expireDelegationToken(
            ControllerContext context, ExpireDelegationTokenRequestData request) {
        return forward(context, request).thenApply(ExpireDelegationTokenResponseData.class::cast);
    }

    @Deprecated
    default CompletableFuture<AlterClientQuotasResponseData> alterClientQuotas(
            ControllerContext context, AlterClientQuotasRequestData request) {
        return forward(context, request).thenApply(AlterClientQuotasResponseData.class::cast);
    }

    @Deprecated
    default CompletableFuture<ElectLeadersResponseData> electLeaders(
            ControllerContext context, ElectLeadersRequestData request) {
        return forward(context, request).thenApply(ElectLeadersResponseData.class::cast);
    }

    @Deprecated
    default CompletableFuture<AlterPartitionReassignmentsResponseData> alterPartitionReassignments(
            ControllerContext context, AlterPartitionReassignmentsRequestData request) {
        return forward(context, request).thenApply(AlterPartitionReassignmentsResponseData.class::cast);
    }

    @Deprecated
    default CompletableFuture<ListPartitionReassignmentsResponseData> listPartitionReassignments(
            ControllerContext context, ListPartitionReassignmentsRequestData request) {
        return forward(context, request).thenApply(ListPartitionReassignmentsResponseData.class::cast);
    }

    @Deprecated
    default CompletableFuture<UnregisterBrokerResponseData> unregisterBroker(
            ControllerContext context, UnregisterBrokerRequestData request) {
        return forward(context, request).thenApply(UnregisterBrokerResponseData.class::cast);
    }

    @Deprecated
    default CompletableFuture<ControllerRegistrationResponseData> registerController(
            ControllerContext context, ControllerRegistrationRequestData request) {
        return forward(context, request).thenApply(ControllerRegistrationResponseData.class::cast);
    }

    @Deprecated
    default CompletableFuture<UnregisterControllerResponseData> unregisterController(
            ControllerContext context, UnregisterControllerRequestData request) {
        return forward(context, request).thenApply(UnregisterControllerResponseData.class::cast);
    }

    @Deprecated
    default CompletableFuture<UpdateFeaturesResponseData> updateFeatures(
            ControllerContext context, UpdateFeaturesRequestData request) {
        return forward(context, request).thenApply(UpdateFeaturesResponseData.class::cast);
    }

    @Deprecated
    default CompletableFuture<AssignReplicasToDirsResponseData> assignReplicasToDirs(
            ControllerContext context, AssignReplicasToDirsRequestData request) {
        return forward(context, request).thenApply(AssignReplicasToDirsResponseData.class::cast);
    }

    @Deprecated
    default CompletableFuture<AllocateProducerIdsResponse> allocateProducerIds(
            ControllerContext context, AllocateProducerIdsRequest request) {
        return call(context, AllocateProducerIds.CALL, request);
    }
}
