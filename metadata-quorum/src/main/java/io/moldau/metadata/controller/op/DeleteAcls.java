package io.moldau.metadata.controller.op;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.common.acl.AclEntry;
import io.moldau.common.acl.AclFilter;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.AclPermission;
import io.moldau.common.acl.PatternType;
import io.moldau.common.acl.ResourceType;
import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.RemoveAccessControlEntryRecord;
import io.moldau.wire.message.DeleteAclsRequestData;
import io.moldau.wire.message.DeleteAclsRequestData.DeleteAclsFilter;
import io.moldau.wire.message.DeleteAclsResponseData;
import io.moldau.wire.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import io.moldau.wire.message.DeleteAclsResponseData.DeleteAclsMatchingAcl;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Removes the rules that filters find (KIP-140). A rule that several of them find is told in the answer to each, and
/// removed once.
public final class DeleteAcls {

    /// Each filter is compared with each ACL, on the thread that also handles the brokers' heartbeats.
    static final long MAX_COMPARISONS = 20_000_000;

    /// Of the ACLs that the response lists more than once, because several filters match them.
    static final long MAX_REPEATED_BYTES = 4 << 20;

    private static final int LISTED_ACL_BYTES = 64;

    public ControllerResult<DeleteAclsResponseData> plan(MetadataImage image, DeleteAclsRequestData request) {
        var acls = image.security().acls().entries();
        if ((long) request.filters().size() * acls.size() > MAX_COMPARISONS) {
            throw new ApiException(
                    Errors.INVALID_REQUEST,
                    "With " + acls.size() + " ACLs a request has at most " + MAX_COMPARISONS / acls.size()
                            + " filters. Split it.");
        }
        long repeatedBytes = 0;
        Set<Uuid> found = new LinkedHashSet<>();
        List<DeleteAclsFilterResult> results = new ArrayList<>();
        for (DeleteAclsFilter asked : request.filters()) {
            AclFilter filter = filter(asked);
            if (filter.isUnknown()) {
                results.add(new DeleteAclsFilterResult()
                        .setErrorCode(Errors.INVALID_REQUEST.code())
                        .setErrorMessage(
                                filter.resourceType() == ResourceType.UNKNOWN
                                                || filter.patternType() == PatternType.UNKNOWN
                                        ? "The filter has an unknown resource type or pattern type."
                                        : "The filter has an unknown operation or permission."));
                continue;
            }
            List<DeleteAclsMatchingAcl> matching = new ArrayList<>();
            for (var acl : acls.entrySet()) {
                AclEntry entry = acl.getValue();
                if (filter.matches(entry)) {
                    if (!found.add(acl.getKey())) {
                        repeatedBytes += LISTED_ACL_BYTES
                                + entry.resourceName().length()
                                + entry.principal().length()
                                + entry.host().length();
                    }
                    matching.add(matching(entry));
                }
            }
            if (repeatedBytes > MAX_REPEATED_BYTES) {
                throw new ApiException(
                        Errors.INVALID_REQUEST,
                        "The filters match the same ACLs too often. Send filters that overlap less.");
            }
            results.add(new DeleteAclsFilterResult().setErrorMessage(null).setMatchingAcls(matching));
        }
        if (found.size() > CreateAcls.MAX_RECORDS) {
            throw new ApiException(
                    Errors.INVALID_REQUEST,
                    "One request deletes at most " + CreateAcls.MAX_RECORDS + " ACLs. Use narrower filters.");
        }
        List<MetadataRecord> records = new ArrayList<>();
        found.forEach(id -> records.add(MetadataRecords.of(RemoveAccessControlEntryRecord.newBuilder()
                .setId(MetadataRecords.id(id))
                .build())));
        return ControllerResult.atomic(records, new DeleteAclsResponseData().setFilterResults(results));
    }

    private static AclFilter filter(DeleteAclsFilter asked) {
        return new AclFilter(
                ResourceType.forCode(asked.resourceTypeFilter()),
                asked.resourceNameFilter(),
                PatternType.forCode(asked.patternTypeFilter()),
                asked.principalFilter(),
                asked.hostFilter(),
                AclOperation.forCode(asked.operation()),
                AclPermission.forCode(asked.permissionType()));
    }

    private static DeleteAclsMatchingAcl matching(AclEntry entry) {
        return new DeleteAclsMatchingAcl()
                .setErrorMessage(null)
                .setResourceType(entry.resourceType().code())
                .setResourceName(entry.resourceName())
                .setPatternType(entry.patternType().code())
                .setPrincipal(entry.principal())
                .setHost(entry.host())
                .setOperation(entry.operation().code())
                .setPermissionType(entry.permission().code());
    }
}
