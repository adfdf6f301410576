package io.moldau.broker.coordinator.group.share;

import io.moldau.common.Uuid;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The partitions that a share group keeps state of with the share coordinators. What is begun there is noted here
/// first, so that nothing is left behind that the group does not know of. Immutable: changes make another value.
///
/// @param initializing partitions whose state is being founded
/// @param initialized partitions that members may read
/// @param deleting names of the topics whose state is being deleted
public record SharePartitions(
        SortedMap<Uuid, Topic> initializing, SortedMap<Uuid, Topic> initialized, SortedMap<Uuid, String> deleting) {

    /// Some partitions of a topic.
    public record Topic(String name, Set<Integer> partitions) {

        private Topic with(Set<Integer> more) {
            var all = new TreeSet<>(partitions);
            all.addAll(more);
            return new Topic(name, all);
        }

        private @Nullable Topic without(Set<Integer> some) {
            var rest = new TreeSet<>(partitions);
            rest.removeAll(some);
            return rest.isEmpty() ? null : new Topic(name, rest);
        }
    }

    public static final SharePartitions NONE = new SharePartitions(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());

    /// Whether the state of the partition can be read and written.
    public boolean isInitialized(Uuid topic, int partition) {
        var found = initialized.get(topic);
        return found != null && found.partitions().contains(partition);
    }

    public boolean isInitializing(Uuid topic, int partition) {
        var found = initializing.get(topic);
        return found != null && found.partitions().contains(partition);
    }

    /// The state of these is about to be founded. A topic whose state was being deleted gets another.
    public SharePartitions founding(Map<Uuid, Topic> topics) {
        var begun = new TreeMap<>(initializing);
        var stillDeleting = new TreeMap<>(deleting);
        topics.forEach((id, topic) -> {
            begun.merge(id, topic, (known, more) -> known.with(more.partitions()));
            stillDeleting.remove(id);
        });
        return new SharePartitions(begun, initialized, stillDeleting);
    }

    /// The state of these is there. What is not waited for any more stays out: it is being deleted by now.
    public SharePartitions founded(Map<Uuid, Set<Integer>> partitions) {
        var ready = new TreeMap<>(initialized);
        partitions.forEach((id, indexes) -> {
            var begun = initializing.get(id);
            if (begun != null) {
                var waitedFor = new TreeSet<>(indexes);
                waitedFor.retainAll(begun.partitions());
                if (!waitedFor.isEmpty()) {
                    ready.merge(id, new Topic(begun.name(), waitedFor), (known, more) -> known.with(more.partitions()));
                }
            }
        });
        return new SharePartitions(without(initializing, partitions), ready, deleting);
    }

    /// The state of these could not be founded.
    public SharePartitions notFounded(Map<Uuid, Set<Integer>> partitions) {
        return new SharePartitions(without(initializing, partitions), initialized, deleting);
    }

    private static SortedMap<Uuid, Topic> without(SortedMap<Uuid, Topic> topics, Map<Uuid, Set<Integer>> partitions) {
        var rest = new TreeMap<>(topics);
        partitions.forEach((id, indexes) -> rest.computeIfPresent(id, (key, topic) -> topic.without(indexes)));
        return rest;
    }

    /// The state of these topics is about to be deleted.
    public SharePartitions deleting(Collection<Uuid> topics) {
        var begun = new TreeMap<>(deleting);
        for (var id : topics) {
            var topic = initialized.getOrDefault(id, initializing.get(id));
            if (topic != null) {
                begun.put(id, topic.name());
            }
        }
        return new SharePartitions(withoutAll(initializing, topics), withoutAll(initialized, topics), begun);
    }

    /// There is no state of these topics any more.
    public SharePartitions without(Collection<Uuid> topics) {
        return new SharePartitions(
                withoutAll(initializing, topics), withoutAll(initialized, topics), withoutAll(deleting, topics));
    }

    private static <T> SortedMap<Uuid, T> withoutAll(SortedMap<Uuid, T> topics, Collection<Uuid> gone) {
        var rest = new TreeMap<>(topics);
        rest.keySet().removeAll(Set.copyOf(gone));
        return rest;
    }

    /// All topics that there may be state of.
    public Set<Uuid> topics() {
        var all = new TreeSet<>(initializing.keySet());
        all.addAll(initialized.keySet());
        all.addAll(deleting.keySet());
        return all;
    }
}
