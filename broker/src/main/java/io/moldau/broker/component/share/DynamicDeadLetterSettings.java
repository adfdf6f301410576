package io.moldau.broker.component.share;

import io.moldau.broker.config.ConfigResolver;
import io.moldau.broker.config.GroupConfigKeys;
import io.moldau.broker.config.GroupKeys;
import io.moldau.broker.config.TopicConfigKeys;
import io.moldau.broker.share.DeadLetterSettings;
import io.moldau.metadata.image.ConfigurationsImage;
import io.moldau.metadata.image.MetadataImage;
import java.util.function.Supplier;

/// Settings about dead letters out of the metadata as it is now. Thread-safe.
record DynamicDeadLetterSettings(ConfigResolver resolver, Supplier<MetadataImage> image) implements DeadLetterSettings {

    private ConfigurationsImage configs() {
        return image.get().configs();
    }

    @Override
    public String topic(String groupId) {
        return resolver.ofGroupAlone(GroupConfigKeys.DEAD_LETTER_TOPIC_NAME, groupId, configs());
    }

    @Override
    public boolean copiesRecords(String groupId) {
        return resolver.ofGroupAlone(GroupConfigKeys.DEAD_LETTER_COPY_RECORD_ENABLE, groupId, configs());
    }

    @Override
    public String namePrefix() {
        return resolver.ofBroker(GroupKeys.DEAD_LETTER_TOPIC_NAME_PREFIX, configs());
    }

    @Override
    public boolean createsTopics() {
        return resolver.ofBroker(GroupKeys.DEAD_LETTER_AUTO_CREATE_TOPICS_ENABLE, configs());
    }

    @Override
    public boolean accepts(String topic) {
        return resolver.ofTopic(TopicConfigKeys.DEAD_LETTER_GROUP_ENABLE, topic, configs());
    }

    @Override
    public int maxMessageBytes(String topic) {
        return resolver.logConfig(topic, configs()).maxMessageBytes();
    }
}
