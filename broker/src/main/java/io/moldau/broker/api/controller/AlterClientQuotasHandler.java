package io.moldau.broker.api.controller;

import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.broker.request.RequestTasks;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.ResourceType;
import io.moldau.metadata.controller.op.AlterClientQuotas;
import io.moldau.metadata.quota.QuotaShare;
import io.moldau.wire.message.AlterClientQuotasRequestData;
import io.moldau.wire.message.AlterClientQuotasRequestData.EntryData;
import io.moldau.wire.message.AlterClientQuotasResponseData;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/// AlterClientQuotas, versions 0 and 1 (KIP-546). The controller decides; this node only looks whether the hosts
/// exist that are named instead of an address, because that may take time.
public final class AlterClientQuotasHandler implements RequestHandler<AlterClientQuotasRequestData> {

    private static final long TIMEOUT_MS = 30_000;

    private final Forwarder forwarder;
    private final Executor background;

    /// @param background may wait for a name service
    public AlterClientQuotasHandler(Forwarder forwarder, Executor background) {
        this.forwarder = forwarder;
        this.background = background;
    }

    @Override
    public void handle(RequestContext context, AlterClientQuotasRequestData request) {
        if (!context.rights().allow(AclOperation.ALTER_CONFIGS, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME)) {
            throw new ApiException(Errors.CLUSTER_AUTHORIZATION_FAILED);
        }
        if (request.entries().stream()
                .flatMap(AlterClientQuotasHandler::hosts)
                .findAny()
                .isEmpty()) {
            forward(context, request, List.of());
            return;
        }
        RequestTasks.answer(
                background, context, () -> unknownHosts(request), refused -> forward(context, request, refused));
    }

    /// The names of an entity that are no addresses as they stand.
    private static Stream<String> hosts(EntryData entry) {
        return entry.entity().stream()
                .filter(part -> part.entityType().equals(QuotaShare.IP))
                .flatMap(part -> Stream.ofNullable(part.entityName()))
                .filter(name -> !name.isEmpty() && !isAddress(name));
    }

    private static boolean isAddress(String name) {
        try {
            InetAddress.ofLiteral(name);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /// Takes the entries out of the request that cannot be kept to, and answers them.
    private static List<AlterClientQuotasResponseData.EntryData> unknownHosts(AlterClientQuotasRequestData request) {
        List<AlterClientQuotasResponseData.EntryData> refused = new ArrayList<>();
        List<EntryData> left = new ArrayList<>();
        for (EntryData entry : request.entries()) {
            hosts(entry)
                    .filter(host -> !isKnown(host))
                    .findFirst()
                    .ifPresentOrElse(
                            host -> refused.add(AlterClientQuotas.failure(
                                    entry,
                                    new ApiException(
                                            Errors.INVALID_REQUEST,
                                            host
                                                    + " is neither an IP address nor a host name that this broker can resolve. Use the"
                                                    + " clients' IP address."))),
                            () -> left.add(entry));
        }
        request.setEntries(left);
        return refused;
    }

    private static boolean isKnown(String host) {
        try {
            return InetAddress.getAllByName(host).length > 0;
        } catch (UnknownHostException e) {
            return false;
        }
    }

    private void forward(
            RequestContext context,
            AlterClientQuotasRequestData request,
            List<AlterClientQuotasResponseData.EntryData> refused) {
        forwarder.forward(
                context,
                request,
                TIMEOUT_MS,
                answer -> {
                    if (answer instanceof AlterClientQuotasResponseData data && !refused.isEmpty()) {
                        List<AlterClientQuotasResponseData.EntryData> all = new ArrayList<>(data.entries());
                        all.addAll(refused);
                        data.setEntries(all);
                    }
                    context.respond(answer);
                },
                failure -> context.respond(errorResponse(context, request, failure)));
    }

    @Override
    public AlterClientQuotasResponseData errorResponse(
            RequestContext context, AlterClientQuotasRequestData request, ApiException failure) {
        return AlterClientQuotas.failure(request, failure);
    }
}
