package io.moldau.common.acl;

import org.jspecify.annotations.Nullable;

/// Which ACLs somebody means (KIP-290). Null, and `ANY`, stand for all.
///
/// @param patternType [PatternType#MATCH] finds every entry that counts for the resource of that name
public record AclFilter(
        ResourceType resourceType,
        @Nullable String resourceName,
        PatternType patternType,
        @Nullable String principal,
        @Nullable String host,
        AclOperation operation,
        AclPermission permission) {

    /// Whether it has an element that this release does not know, so that nobody can say what it means.
    public boolean isUnknown() {
        return resourceType == ResourceType.UNKNOWN
                || patternType == PatternType.UNKNOWN
                || operation == AclOperation.UNKNOWN
                || permission == AclPermission.UNKNOWN;
    }

    public boolean matches(AclEntry entry) {
        return (resourceType == ResourceType.ANY || resourceType == entry.resourceType())
                && matchesName(entry)
                && (principal == null || principal.equals(entry.principal()))
                && (host == null || host.equals(entry.host()))
                && (operation == AclOperation.ANY || operation == entry.operation())
                && (permission == AclPermission.ANY || permission == entry.permission());
    }

    private boolean matchesName(AclEntry entry) {
        if (patternType != PatternType.MATCH) {
            return (patternType == PatternType.ANY || patternType == entry.patternType())
                    && (resourceName == null || resourceName.equals(entry.resourceName()));
        }
        if (resourceName == null) {
            return true;
        }
        return entry.patternType() == PatternType.PREFIXED
                ? resourceName.startsWith(entry.resourceName())
                : entry.resourceName().equals(AclEntry.WILDCARD)
                        || entry.resourceName().equals(resourceName);
    }
}
