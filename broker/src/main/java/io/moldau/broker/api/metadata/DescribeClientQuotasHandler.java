package io.moldau.broker.api.metadata;

import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.ResourceType;
import io.moldau.metadata.controller.op.DescribeClientQuotas;
import io.moldau.wire.message.DescribeClientQuotasRequestData;
import io.moldau.wire.message.DescribeClientQuotasResponseData;

/// DescribeClientQuotas, versions 0 and 1 (KIP-546), from what this node knows.
public final class DescribeClientQuotasHandler implements RequestHandler<DescribeClientQuotasRequestData> {

    private final MetadataCache cache;

    public DescribeClientQuotasHandler(MetadataCache cache) {
        this.cache = cache;
    }

    @Override
    public void handle(RequestContext context, DescribeClientQuotasRequestData request) {
        if (!context.rights().allow(AclOperation.DESCRIBE_CONFIGS, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME)) {
            throw new ApiException(Errors.CLUSTER_AUTHORIZATION_FAILED);
        }
        context.respond(DescribeClientQuotas.answer(cache.image().quotas(), request));
    }

    @Override
    public DescribeClientQuotasResponseData errorResponse(
            RequestContext context, DescribeClientQuotasRequestData request, ApiException failure) {
        return new DescribeClientQuotasResponseData()
                .setErrorCode(failure.error().code())
                .setErrorMessage(failure.getMessage())
                .setEntries(null);
    }
}
