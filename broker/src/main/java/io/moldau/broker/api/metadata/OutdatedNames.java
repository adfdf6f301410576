package io.moldau.broker.api.metadata;

import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// The names under which a Java producer may still know topics that were undeleted under others.
///
/// It requests only the topics that are new to it, and merges the response into its cache. If that gives one topic
/// id two names, it fails and never updates its metadata again. A response that has the former name too replaces
/// it. Other clients get no topic that they did not request, because some fail on its error.
final class OutdatedNames {
    static final String CLIENT = "apache-kafka-java";

    /// Twelve times the default of `metadata.max.age.ms`, after which the client replaces its whole cache.
    private static final long KEPT_MS = TimeUnit.HOURS.toMillis(1);

    private OutdatedNames() {}

    /// Adds the recent former names of the named topics, and those of the topics that have these names now.
    static void addTo(Set<String> names, MetadataImage image, long nowMs, Predicate<String> isVisible) {
        var open = new ArrayDeque<>(names);
        while (!open.isEmpty()) {
            if (image.topics().topic(open.remove()) instanceof TopicImage topic
                    && image.trash().formerNames().byId().get(topic.id()) instanceof Map<String, Long> former) {
                former.forEach((name, deletedMs) -> {
                    if (nowMs - deletedMs < KEPT_MS && isVisible.test(name) && names.add(name)) {
                        open.add(name);
                    }
                });
            }
        }
    }
}
