package io.moldau.metadata.controller.op;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.common.acl.AclEntry;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.AclPermission;
import io.moldau.common.acl.HostPattern;
import io.moldau.common.acl.PatternType;
import io.moldau.common.acl.ResourceType;
import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.image.AclsImage;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.wire.message.CreateAclsRequestData;
import io.moldau.wire.message.CreateAclsRequestData.AclCreation;
import io.moldau.wire.message.CreateAclsResponseData;
import io.moldau.wire.message.CreateAclsResponseData.AclCreationResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/// Adds rules of who may do what (KIP-140). One that is there already counts as created and is not written again.
public final class CreateAcls {

    /// Kafka's bound for what one request may change.
    static final int MAX_RECORDS = 10_000;

    private final RandomGenerator random;

    public CreateAcls(RandomGenerator random) {
        this.random = random;
    }

    public ControllerResult<CreateAclsResponseData> plan(MetadataImage image, CreateAclsRequestData request) {
        AclsImage acls = image.security().acls();
        Map<String, Set<AclEntry>> known = new HashMap<>();
        List<MetadataRecord> records = new ArrayList<>();
        List<AclCreationResult> results = new ArrayList<>();
        for (AclCreation creation : request.creations()) {
            AclEntry entry = entry(creation);
            String reason = reasonAgainst(entry);
            if (!reason.isEmpty()) {
                results.add(new AclCreationResult()
                        .setErrorCode(Errors.INVALID_REQUEST.code())
                        .setErrorMessage(reason));
                continue;
            }
            Set<AclEntry> ofPrincipal = known.computeIfAbsent(
                    entry.principal(), name -> new HashSet<>(acls.of(name).values()));
            if (ofPrincipal.add(entry)) {
                records.add(MetadataRecords.of(AclsImage.toRecord(newId(acls), entry)));
            }
            results.add(new AclCreationResult().setErrorMessage(null));
        }
        if (records.size() > MAX_RECORDS) {
            throw new ApiException(
                    Errors.POLICY_VIOLATION,
                    "A request can create at most " + MAX_RECORDS + " ACLs, this one has " + records.size()
                            + ". Split it.");
        }
        return ControllerResult.atomic(records, new CreateAclsResponseData().setResults(results));
    }

    private Uuid newId(AclsImage acls) {
        Uuid id = Uuid.random(random);
        while (acls.entries().containsKey(id)) {
            id = Uuid.random(random);
        }
        return id;
    }

    private static AclEntry entry(AclCreation creation) {
        return new AclEntry(
                ResourceType.forCode(creation.resourceType()),
                creation.resourceName(),
                PatternType.forCode(creation.resourcePatternType()),
                creation.principal(),
                creation.host(),
                AclOperation.forCode(creation.operation()),
                AclPermission.forCode(creation.permissionType()));
    }

    private static String reasonAgainst(AclEntry entry) {
        ResourceType type = entry.resourceType();
        if (type == ResourceType.CLUSTER && !entry.resourceName().equals(ResourceType.CLUSTER_NAME)) {
            return "An ACL for the cluster must call it " + ResourceType.CLUSTER_NAME;
        }
        if (entry.resourceName().isEmpty()) {
            return "The ACL names no resource. Give a name, or * for all.";
        }
        if (type == ResourceType.UNKNOWN || type == ResourceType.ANY) {
            return "An ACL needs a definite resource type, not " + type;
        }
        if (entry.patternType() != PatternType.LITERAL && entry.patternType() != PatternType.PREFIXED) {
            return "An ACL needs a definite pattern type, not " + entry.patternType();
        }
        if (entry.operation() == AclOperation.UNKNOWN || entry.operation() == AclOperation.ANY) {
            return "An ACL needs a definite operation, not " + entry.operation();
        }
        if (entry.permission() != AclPermission.ALLOW && entry.permission() != AclPermission.DENY) {
            return "An ACL needs a definite permission, not " + entry.permission();
        }
        if (entry.principal().indexOf(':') < 0) {
            return "The principal '" + entry.principal() + "' has no type. Write it like User:alice.";
        }
        return HostPattern.reasonAgainst(entry.host());
    }
}
