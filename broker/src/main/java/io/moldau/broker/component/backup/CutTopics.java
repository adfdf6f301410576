package io.moldau.broker.component.backup;

import io.moldau.broker.component.backup.CutAttempt.Target;
import io.moldau.broker.config.ConfigResolver;
import io.moldau.broker.config.TopicConfigKeys;
import io.moldau.broker.metadata.TopicNames;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.message.CutResponse.Offsets;
import io.moldau.metadata.record.MetadataRecords;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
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

    /// The included partitions, with their leader epochs and no offsets yet.
    List<Target> partitions() {
        var partitions = new ArrayList<Target>();
        for (TopicImage topic : included) {
            topic.partitions().forEach((index, partition) -> {
                var epoch = Offsets.newBuilder()
                        .setTopicId(MetadataRecords.id(topic.id()))
                        .setPartition(index)
                        .setLeaderEpoch(partition.leaderEpoch());
                partitions.add(new Target(topic.name(), partition.leader(), epoch.build()));
            });
        }
        return partitions;
    }
}
