package io.moldau.broker.api.controller;

import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.common.ApiException;
import io.moldau.common.acl.AclOperation;
import io.moldau.wire.message.ElectLeadersRequestData;
import io.moldau.wire.message.ElectLeadersResponseData;
import io.moldau.wire.message.ElectLeadersResponseData.PartitionResult;
import io.moldau.wire.message.ElectLeadersResponseData.ReplicaElectionResult;
import io.moldau.wire.protocol.Message;
import java.util.List;
import java.util.Objects;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// An API that the active controller answers and to which this node has nothing to add: ElectLeaders
/// (KIP-183, KIP-460), AlterPartitionReassignments and ListPartitionReassignments (KIP-455),
/// UnregisterBroker, UnregisterController, UpdateFeatures (KIP-584), DescribeQuorum (KIP-595),
/// AddRaftVoter, RemoveRaftVoter and UpdateRaftVoter (KIP-853), ControllerRegistration (KIP-919).
///
/// Its response has a place for one error, see [io.moldau.broker.request.ErrorResponses].
public final class ForwardingHandler<Q extends Message> implements RequestHandler<Q> {

    /// How long a request may take that has no time-out of its own.
    private static final long DEFAULT_TIMEOUT_MS = 30_000;

    private final Forwarder forwarder;
    private final AclOperation demanded;
    private final ToLongFunction<Q> timeoutMs;

    /// @param demanded what the sender must be allowed to do to the cluster
    public ForwardingHandler(Forwarder forwarder, AclOperation demanded) {
        this(forwarder, demanded, request -> DEFAULT_TIMEOUT_MS);
    }

    /// @param demanded what the sender must be allowed to do to the cluster
    /// @param timeoutMs how long the client waits for the answer to its request
    public ForwardingHandler(Forwarder forwarder, AclOperation demanded, ToLongFunction<Q> timeoutMs) {
        this.forwarder = forwarder;
        this.demanded = demanded;
        this.timeoutMs = timeoutMs;
    }

    @Override
    public void handle(RequestContext context, Q request) {
        context.rights().demandCluster(demanded);
        forwarder.forward(
                context,
                request,
                timeoutMs.applyAsLong(request),
                context::respond,
                failure -> context.respond(Objects.requireNonNull(errorResponse(context, request, failure))));
    }

    @Override
    public @Nullable Message errorResponse(RequestContext context, Q request, ApiException failure) {
        Message response = RequestHandler.super.errorResponse(context, request, failure);
        if (request instanceof ElectLeadersRequestData elect) {
            // Version 0 has no other place for the error.
            var refused = response instanceof ElectLeadersResponseData it ? it : new ElectLeadersResponseData();
            return refused.setReplicaElectionResults(refusals(elect, failure));
        }
        return response;
    }

    private static List<ReplicaElectionResult> refusals(ElectLeadersRequestData request, ApiException failure) {
        var topics = request.topicPartitions();
        return topics == null
                ? List.of()
                : topics.stream()
                        .map(topic -> new ReplicaElectionResult()
                                .setTopic(topic.topic())
                                .setPartitionResult(topic.partitions().stream()
                                        .map(partition -> new PartitionResult()
                                                .setPartitionId(partition)
                                                .setErrorCode(failure.error().code())
                                                .setErrorMessage(failure.getMessage()))
                                        .toList()))
                        .toList();
    }
}
