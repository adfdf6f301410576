package io.moldau.metadata.image;

import io.moldau.common.Uuid;
import io.moldau.common.acl.AclEntry;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.AclPermission;
import io.moldau.common.acl.PatternType;
import io.moldau.common.acl.ResourceType;
import io.moldau.metadata.record.AccessControlEntryRecord;
import io.moldau.metadata.record.MetadataRecords;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;

/// The rules of who may do what, by their ids, and once more by whom they are about, so that nobody has to look at
/// those of all others.
public record AclsImage(HashPMap<Uuid, AclEntry> entries, HashPMap<String, HashPMap<Uuid, AclEntry>> byPrincipal) {

    public static final AclsImage EMPTY = new AclsImage(HashTreePMap.empty(), HashTreePMap.empty());

    private static final HashPMap<Uuid, AclEntry> NONE = HashTreePMap.empty();

    /// The rules that name exactly this principal, such as `User:alice` or `User:*`. The same object as long as none of
    /// them changes.
    public HashPMap<Uuid, AclEntry> of(String principal) {
        return byPrincipal.getOrDefault(principal, NONE);
    }

    /// Whether all of these rules hold.
    public boolean hasAll(Collection<AclEntry> wanted) {
        Set<AclEntry> missing = new HashSet<>(wanted);
        wanted.stream()
                .map(AclEntry::principal)
                .distinct()
                .forEach(principal -> missing.removeAll(Set.copyOf(of(principal).values())));
        return missing.isEmpty();
    }

    /// Whether one of these rules holds.
    public boolean hasAny(Collection<AclEntry> wanted) {
        Set<AclEntry> set = Set.copyOf(wanted);
        return set.stream()
                .map(AclEntry::principal)
                .distinct()
                .anyMatch(principal -> of(principal).values().stream().anyMatch(set::contains));
    }

    AclsImage with(AccessControlEntryRecord record) {
        Uuid id = MetadataRecords.uuid(record.getId());
        AclEntry entry = new AclEntry(
                ResourceType.forCode(record.getResourceType()),
                record.getResourceName(),
                PatternType.forCode(record.getPatternType()),
                record.getPrincipal(),
                record.getHost(),
                AclOperation.forCode(record.getOperation()),
                AclPermission.forCode(record.getPermissionType()));
        AclsImage base = without(id);
        return new AclsImage(
                base.entries.plus(id, entry),
                base.byPrincipal.plus(
                        entry.principal(), base.of(entry.principal()).plus(id, entry)));
    }

    AclsImage without(Uuid id) {
        AclEntry old = entries.get(id);
        if (old == null) {
            return this;
        }
        HashPMap<Uuid, AclEntry> rest = of(old.principal()).minus(id);
        return new AclsImage(
                entries.minus(id),
                rest.isEmpty() ? byPrincipal.minus(old.principal()) : byPrincipal.plus(old.principal(), rest));
    }

    public static AccessControlEntryRecord toRecord(Uuid id, AclEntry entry) {
        return AccessControlEntryRecord.newBuilder()
                .setId(MetadataRecords.id(id))
                .setResourceType(entry.resourceType().code())
                .setResourceName(entry.resourceName())
                .setPatternType(entry.patternType().code())
                .setPrincipal(entry.principal())
                .setHost(entry.host())
                .setOperation(entry.operation().code())
                .setPermissionType(entry.permission().code())
                .build();
    }
}
