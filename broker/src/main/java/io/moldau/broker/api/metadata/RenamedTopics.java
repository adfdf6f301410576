package io.moldau.broker.api.metadata;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.image.TrashImage;
import io.moldau.metadata.partition.PartitionHistory;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// The topics that were undeleted under another name, from level 14 on. A client may still have such a topic's id
/// under the former name, and some keep it for as long as they run. Thread-safe.
public final class RenamedTopics {
    /// Twelve times the default of `metadata.max.age.ms`, after which a Java client replaces its whole cache.
    private static final long RECENT_MS = TimeUnit.HOURS.toMillis(1);

    private record Known(TrashImage trash, boolean exist) {}

    private volatile Known known = new Known(TrashImage.EMPTY, false);

    /// The trash is searched once for each change, since strangers can request this.
    @SuppressWarnings("ReferenceEquality")
    boolean exist(MetadataImage image) {
        Known now = known;
        if (now.trash() != image.trash()) {
            now = new Known(
                    image.trash(),
                    image.trash().formerNames().byId().keySet().stream().anyMatch(id -> include(id, image)));
            known = now;
        }
        return now.exist();
    }

    public static boolean include(Uuid topicId, MetadataImage image) {
        return !image.trash().formerNames().isEmpty()
                && image.topics().partition(topicId, 0) instanceof PartitionRegistration first
                && first.history().renamedEpoch() > 0
                && !hasKeptItsName(topicId, first.history(), image);
    }

    /// An undelete after another topic has had the name is stored like a rename, but leaves the id its name. What a
    /// recovery stores is later than the deletion that it knows of.
    private static boolean hasKeptItsName(Uuid topicId, PartitionHistory history, MetadataImage image) {
        return image.topics().topic(topicId) instanceof TopicImage topic
                && image.trash().formerNames().byId().get(topicId) instanceof Map<String, Long> former
                && former.size() == 1
                && former.get(topic.name()) instanceof Long deletedMs
                && deletedMs >= history.deletedMs();
    }

    /// Adds the recent former names of the named topics, and those of the topics that have these names now.
    ///
    /// A Java producer requests only the topics that are new to it, and merges the response into its cache. If that
    /// gives one id two names, it fails and never updates its metadata again. Other clients get no topic that they
    /// did not request, because some fail on its error.
    static void addFormerNames(Set<String> names, MetadataImage image, long nowMs, Predicate<String> isVisible) {
        var open = new ArrayDeque<>(names.stream().filter(isVisible).toList());
        while (!open.isEmpty()) {
            if (image.topics().topic(open.remove()) instanceof TopicImage topic
                    && include(topic.id(), image)
                    && image.trash().formerNames().byId().get(topic.id()) instanceof Map<String, Long> former) {
                former.forEach((name, deletedMs) -> {
                    if (nowMs - deletedMs < RECENT_MS && isVisible.test(name) && names.add(name)) {
                        open.add(name);
                    }
                });
            }
        }
    }
}
