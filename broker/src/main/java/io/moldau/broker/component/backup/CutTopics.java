package io.moldau.broker.component.backup;

import io.moldau.broker.config.ConfigResolver;
import io.moldau.broker.config.TopicConfigKeys;
import io.moldau.broker.metadata.TopicNames;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/// The topics that a cut holds, and the names of those that it leaves out. Pure.
record CutTopics(List<TopicImage> included, List<String> excluded) {

    static CutTopics of(MetadataImage image, ConfigResolver resolver) {
        return of(
                image.topics().topics(),
                topic -> resolver.ofTopic(TopicConfigKeys.BACKUP_EXCLUDE, topic, image.configs()));
    }

    /// @param hasSetting whether a topic has `moldau.backup.exclude=true`
    static CutTopics of(Collection<TopicImage> topics, Predicate<String> hasSetting) {
        var included = new ArrayList<TopicImage>();
        var excluded = new ArrayList<String>();
        for (TopicImage topic : topics) {
            if (!TopicNames.isInternal(topic.name()) && hasSetting.test(topic.name())) {
                excluded.add(topic.name());
            } else {
                included.add(topic);
            }
        }
        return new CutTopics(included, excluded);
    }

    /// Fails if an included partition has no leader. An internal one is reported first, since no exclusion helps then.
    Set<Integer> leaders() {
        Set<Integer> leaders = new TreeSet<>();
        String problem = "";
        for (TopicImage topic : included) {
            for (var partition : topic.partitions().entrySet()) {
                if (partition.getValue().hasLeader()) {
                    leaders.add(partition.getValue().leader());
                } else if (problem.isEmpty() || TopicNames.isInternal(topic.name())) {
                    problem = topic.name() + "-" + partition.getKey() + " has no leader." + remedy(topic.name());
                }
            }
        }
        if (!problem.isEmpty()) {
            throw Steps.passing(problem);
        }
        return leaders;
    }

    /// A sentence to append to a failure that this topic causes; empty for an internal topic.
    static String remedy(String topic) {
        return TopicNames.isInternal(topic)
                ? ""
                : " If that lasts, back up the other topics without it: 'moldau configs set topic " + topic + " "
                        + TopicConfigKeys.BACKUP_EXCLUDE.name()
                        + "=true', and unset that when the topic is back. Suspend 'backup prune' first if older cuts may be its only copy.";
    }
}
