package io.moldau.metadata.image;

import io.moldau.common.Uuid;
import io.moldau.metadata.record.FormerNameRecord;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import java.util.Collection;
import java.util.Comparator;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// The names under which topics were deleted that still exist, in the trash or undeleted. Transactions know their
/// topics by name only, and find them here.
///
/// @param byName for each name, when each topic was last deleted under it
/// @param byId the same by topic
public record FormerNames(HashPMap<String, PMap<Uuid, Long>> byName, HashPMap<Uuid, PMap<String, Long>> byId) {
    public static final FormerNames EMPTY = new FormerNames(HashTreePMap.empty(), HashTreePMap.empty());

    private static final int MAX_NAMES_OF_A_TOPIC = 4;

    public boolean isEmpty() {
        return byId.isEmpty();
    }

    /// The topics that were deleted under this name, with the time.
    public PMap<Uuid, Long> of(String name) {
        return byName.getOrDefault(name, HashTreePMap.empty());
    }

    /// Whether another topic was deleted under this name after that one.
    public boolean wasReusedAfter(Uuid id, String name) {
        PMap<Uuid, Long> deletions = of(name);
        return deletions.get(id) instanceof Long deletedMs
                && deletions.minus(id).values().stream().anyMatch(otherMs -> otherMs >= deletedMs);
    }

    private PMap<String, Long> of(Uuid id) {
        return byId.getOrDefault(id, HashTreePMap.empty());
    }

    FormerNames with(Uuid id, String name, long deletedMs) {
        PMap<String, Long> names = of(id);
        if (names.size() >= MAX_NAMES_OF_A_TOPIC && !names.containsKey(name)) {
            String oldest = names.keySet().stream()
                    .min(Comparator.<String, Long>comparing(it -> names.getOrDefault(it, 0L))
                            .thenComparing(Comparator.naturalOrder()))
                    .orElseThrow();
            return without(id, oldest).with(id, name, deletedMs);
        }
        return new FormerNames(
                byName.plus(name, of(name).plus(id, deletedMs)), byId.plus(id, names.plus(name, deletedMs)));
    }

    FormerNames without(Uuid id) {
        FormerNames rest = this;
        for (String name : of(id).keySet()) {
            rest = rest.without(id, name);
        }
        return rest;
    }

    private FormerNames without(Uuid id, String name) {
        PMap<Uuid, Long> ids = of(name).minus(id);
        PMap<String, Long> names = of(id).minus(name);
        return new FormerNames(
                ids.isEmpty() ? byName.minus(name) : byName.plus(name, ids),
                names.isEmpty() ? byId.minus(id) : byId.plus(id, names));
    }

    /// For a snapshot.
    public Collection<MetadataRecord> toRecords() {
        return byId.entrySet().stream()
                .flatMap(topic -> topic.getValue().entrySet().stream()
                        .map(name -> MetadataRecord.newBuilder()
                                .setFormerName(FormerNameRecord.newBuilder()
                                        .setTopicId(MetadataRecords.id(topic.getKey()))
                                        .setName(name.getKey())
                                        .setDeletedMs(name.getValue()))
                                .build()))
                .toList();
    }
}
