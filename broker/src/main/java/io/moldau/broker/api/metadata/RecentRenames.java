package io.moldau.broker.api.metadata;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.image.TrashImage;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// The topics that were undeleted under another name so recently that clients may not have seen their deletion.
/// Such a client still has the topic's id under the former name. Thread-safe.
public final class RecentRenames {
    static final String JAVA_CLIENT = "apache-kafka-java";

    /// Twelve times the default of `metadata.max.age.ms`, after which a client replaces its whole cache.
    private static final long RECENT_MS = TimeUnit.HOURS.toMillis(1);

    private static final long NEVER = Long.MIN_VALUE;

    private record Latest(TrashImage trash, long deletedMs) {}

    private volatile Latest latest = new Latest(TrashImage.EMPTY, NEVER);

    /// Whether there is such a topic. The trash is searched once for each change, since strangers can request this.
    @SuppressWarnings("ReferenceEquality")
    boolean exist(MetadataImage image, long nowMs) {
        Latest known = latest;
        if (known.trash() != image.trash()) {
            long deletedMs = image.trash().formerNames().byId().keySet().stream()
                    .mapToLong(id -> deletedUnderAnotherNameMs(id, image))
                    .max()
                    .orElse(NEVER);
            known = new Latest(image.trash(), deletedMs);
            latest = known;
        }
        return isRecent(known.deletedMs(), nowMs);
    }

    public static boolean include(Uuid topicId, MetadataImage image, long nowMs) {
        return isRecent(deletedUnderAnotherNameMs(topicId, image), nowMs);
    }

    private static long deletedUnderAnotherNameMs(Uuid topicId, MetadataImage image) {
        long deletedMs = NEVER;
        if (image.trash().formerNames().byId().get(topicId) instanceof Map<String, Long> former
                && image.topics().topic(topicId) instanceof TopicImage topic) {
            for (var name : former.entrySet()) {
                deletedMs = name.getKey().equals(topic.name()) ? deletedMs : Math.max(deletedMs, name.getValue());
            }
        }
        return deletedMs;
    }

    private static boolean isRecent(long deletedMs, long nowMs) {
        return deletedMs > nowMs - RECENT_MS;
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
                    && image.trash().formerNames().byId().get(topic.id()) instanceof Map<String, Long> former) {
                former.forEach((name, deletedMs) -> {
                    if (isRecent(deletedMs, nowMs) && isVisible.test(name) && names.add(name)) {
                        open.add(name);
                    }
                });
            }
        }
    }
}
