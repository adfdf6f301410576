package io.moldau.broker.component.silence;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.image.TopicsImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.wire.message.ProduceRequestData;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Which produce requests an isolated broker rejects after a redirect: those that would wait for a silent follower.
/// Each rejection closes a connection, and librdkafka then backs off for up to 10 s. Pure.
record ProducePause(int leader, List<Integer> silentFollowers, long redirectedNanos) {

    /// Longer than a Java client's back-off for metadata by default.
    private static final long NANOS = TimeUnit.SECONDS.toNanos(2);

    boolean rejects(ProduceRequestData produce, TopicsImage topics, long nowNanos) {
        if (produce.acks() != -1 || nowNanos - redirectedNanos >= NANOS) {
            return false;
        }
        for (var data : produce.topicData()) {
            TopicImage topic =
                    data.topicId().equals(Uuid.ZERO) ? topics.topic(data.name()) : topics.topic(data.topicId());
            if (topic != null && data.partitionData().stream().anyMatch(it -> waits(topic, it.index()))) {
                return true;
            }
        }
        return false;
    }

    private boolean waits(TopicImage topic, int index) {
        return topic.partition(index) instanceof PartitionRegistration partition
                && partition.leader() == leader
                && !Collections.disjoint(partition.isr(), silentFollowers);
    }
}
