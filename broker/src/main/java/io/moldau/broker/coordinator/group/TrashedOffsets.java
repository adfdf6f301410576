package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.runtime.CoordinatorResult;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.dir.TrashNames;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Decides where the committed offsets of deleted and undeleted topics belong. Offsets are stored by topic name, and
/// a new topic may take that name, so those of a topic in the trash move to its name in [TrashNames] and back. Reads go
/// by topic id and do not wait for a move. A recovery of the quorum can lose the deletion and the former name. Pure.
///
/// @param deleted topics that were just deleted, by name. They own the offsets that were stored without a topic id
record TrashedOffsets(MetadataImage image, Map<String, Uuid> deleted) {
    private record Stored(TopicPartition key, CommittedOffset offset) {}

    static TrashedOffsets of(MetadataImage image) {
        return new TrashedOffsets(image, Map.of());
    }

    static boolean isHidden(TopicPartition key) {
        return TrashNames.topicId(key.topic()) != null;
    }

    private Uuid topicId(TopicPartition key, CommittedOffset offset) {
        if (!offset.topicId().equals(Uuid.ZERO)) {
            return offset.topicId();
        }
        Uuid id = isHidden(key) ? TrashNames.topicId(key.topic()) : deleted.get(key.topic());
        if (id != null) {
            return id;
        }
        TopicImage live = image.topics().topic(key.topic());
        return live != null
                ? live.id()
                : image.trash().formerNames().of(key.topic()).entrySet().stream()
                        .filter(it -> image.trash().contains(it.getKey()))
                        .max(Map.Entry.comparingByValue())
                        .map(Map.Entry::getKey)
                        .orElse(Uuid.ZERO);
    }

    /// The key under which the offset belongs, null if its topic is gone for good.
    @Nullable
    TopicPartition home(TopicPartition key, CommittedOffset offset) {
        Uuid id = topicId(key, offset);
        TopicImage live = image.topics().topic(id);
        if (live != null) {
            return live.name().equals(key.topic()) ? key : new TopicPartition(live.name(), key.partition());
        }
        return image.trash().contains(id) ? TrashNames.of(id, key.partition()) : null;
    }

    /// Whether the offset is of a topic in the trash, or has yet to follow an undelete.
    boolean isKeptAway(TopicPartition key, CommittedOffset offset) {
        TopicPartition home = home(key, offset);
        return home != null && (isHidden(home) || !home.equals(key));
    }

    /// A group's offsets as clients see them.
    Map<TopicPartition, CommittedOffset> visible(Iterable<Map.Entry<TopicPartition, CommittedOffset>> stored) {
        var visible = new LinkedHashMap<TopicPartition, CommittedOffset>();
        boolean misplaced = false;
        for (var entry : stored) {
            if (isHidden(entry.getKey()) || isKeptAway(entry.getKey(), entry.getValue())) {
                misplaced = true;
            } else {
                visible.put(entry.getKey(), entry.getValue());
            }
        }
        if (misplaced) {
            newest(stored).forEach((home, it) -> {
                if (!isHidden(home)) {
                    visible.put(home, it.offset());
                }
            });
        }
        return visible;
    }

    /// For each home the offset that counts.
    private Map<TopicPartition, Stored> newest(Iterable<Map.Entry<TopicPartition, CommittedOffset>> stored) {
        var newest = new LinkedHashMap<TopicPartition, Stored>();
        for (var entry : stored) {
            TopicPartition home = home(entry.getKey(), entry.getValue());
            if (home != null) {
                newest.merge(
                        home,
                        new Stored(entry.getKey(), entry.getValue()),
                        (a, b) -> rank(b.key(), home) > rank(a.key(), home) ? b : a);
            }
        }
        return newest;
    }

    /// A hidden offset is a copy, so it is the oldest. One under the current name was committed after the undelete.
    private static int rank(TopicPartition key, TopicPartition home) {
        return isHidden(key) ? 0 : key.equals(home) ? 2 : 1;
    }

    /// Copies an offset to its hidden key, so that its own key may be overwritten.
    void hide(String groupId, TopicPartition key, CommittedOffset offset, CoordinatorResult.Builder out) {
        out.write(GroupRecords.offset(groupId, TrashNames.of(topicId(key, offset), key.partition()), offset));
    }

    /// Writes what brings a group's offsets home and removes the hidden ones of purged topics. Any prefix of the
    /// records loses no offset.
    ///
    /// @param isPending whether a transaction is committing under a key. Any record for that key would cancel it
    /// @return whether something was written or is left to do
    boolean move(
            String groupId,
            Iterable<Map.Entry<TopicPartition, CommittedOffset>> stored,
            Predicate<TopicPartition> isPending,
            CoordinatorResult.Builder out) {
        var outdated = new LinkedHashSet<TopicPartition>();
        for (var entry : stored) {
            var key = entry.getKey();
            if (isHidden(key) ? !key.equals(home(key, entry.getValue())) : isKeptAway(key, entry.getValue())) {
                outdated.add(key);
            }
        }
        if (outdated.isEmpty()) {
            return false;
        }
        var moving = newest(stored);
        moving.entrySet().removeIf(it -> it.getKey().equals(it.getValue().key()));
        moving.values().stream()
                .filter(it -> !isHidden(it.key()))
                .forEach(it -> hide(groupId, it.key(), it.offset(), out));
        moving.forEach((home, it) -> {
            if (isHidden(home) || isPending.test(home)) {
                outdated.remove(TrashNames.of(topicId(it.key(), it.offset()), home.partition()));
            } else {
                out.write(GroupRecords.offset(groupId, home, it.offset()));
                outdated.remove(home);
            }
        });
        outdated.stream()
                .filter(isPending.negate())
                .forEach(key -> out.write(GroupRecords.offsetTombstone(groupId, key)));
        return true;
    }
}
