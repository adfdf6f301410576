package io.moldau.broker.api.metadata;

import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.acl.AclEntry;
import io.moldau.common.acl.AclFilter;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.AclPermission;
import io.moldau.common.acl.PatternType;
import io.moldau.common.acl.ResourceType;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.wire.message.DescribeAclsRequestData;
import io.moldau.wire.message.DescribeAclsResponseData;
import io.moldau.wire.message.DescribeAclsResponseData.AclDescription;
import io.moldau.wire.message.DescribeAclsResponseData.DescribeAclsResource;
import io.moldau.wire.protocol.Message;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// DescribeAcls, versions 1 to 3 (KIP-140, KIP-290): the ACLs that a filter finds, as this node has them.
public final class DescribeAclsHandler implements RequestHandler<DescribeAclsRequestData> {

    private final Supplier<MetadataImage> image;
    private final boolean hasAuthorizer;

    /// @param hasAuthorizer whether access is checked; without it there are no ACLs
    public DescribeAclsHandler(Supplier<MetadataImage> image, boolean hasAuthorizer) {
        this.image = image;
        this.hasAuthorizer = hasAuthorizer;
    }

    /// What a resource's ACLs are listed under.
    private record Pattern(ResourceType type, String name, PatternType patternType) {}

    @Override
    public void handle(RequestContext context, DescribeAclsRequestData request) {
        context.rights().demandCluster(AclOperation.DESCRIBE);
        if (!hasAuthorizer) {
            throw new ApiException(
                    Errors.SECURITY_DISABLED,
                    "No authorizer is configured, so ACLs cannot be listed. Set authorizer.class.name on"
                            + " every node.");
        }
        AclFilter filter = new AclFilter(
                ResourceType.forCode(request.resourceTypeFilter()),
                request.resourceNameFilter(),
                PatternType.forCode(request.patternTypeFilter()),
                request.principalFilter(),
                request.hostFilter(),
                AclOperation.forCode(request.operation()),
                AclPermission.forCode(request.permissionType()));
        if (filter.isUnknown()) {
            throw new ApiException(
                    Errors.INVALID_REQUEST, "The filter has an element that this release does not know: " + filter);
        }
        Map<Pattern, List<AclDescription>> found = new LinkedHashMap<>();
        for (AclEntry entry : image.get().security().acls().entries().values()) {
            if (filter.matches(entry)) {
                found.computeIfAbsent(
                                new Pattern(entry.resourceType(), entry.resourceName(), entry.patternType()),
                                pattern -> new ArrayList<>())
                        .add(new AclDescription()
                                .setPrincipal(entry.principal())
                                .setHost(entry.host())
                                .setOperation(entry.operation().code())
                                .setPermissionType(entry.permission().code()));
            }
        }
        List<DescribeAclsResource> resources = new ArrayList<>();
        found.forEach((pattern, acls) -> resources.add(new DescribeAclsResource()
                .setResourceType(pattern.type().code())
                .setResourceName(pattern.name())
                .setPatternType(pattern.patternType().code())
                .setAcls(acls)));
        context.respond(new DescribeAclsResponseData().setErrorMessage(null).setResources(resources));
    }

    @Override
    public Message errorResponse(RequestContext context, DescribeAclsRequestData request, ApiException failure) {
        return new DescribeAclsResponseData()
                .setErrorCode(failure.error().code())
                .setErrorMessage(failure.getMessage());
    }
}
