package io.moldau.metadata.balance;

import io.moldau.common.Uuid;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.message.LoadReportRequest;
import io.moldau.metadata.message.TopicLoad;
import io.moldau.metadata.record.MetadataRecords;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/// The size and write rate of each partition: the highest that one of its replicas reported.
final class PartitionLoads {

    private static final Topic EMPTY = new Topic(new long[0], new long[0]);

    private final Map<Uuid, Topic> topics = new HashMap<>();

    @SuppressWarnings("ArrayRecordComponent") // Private, and never compared.
    private record Topic(long[] bytes, long[] rates) {}

    PartitionLoads(MetadataImage image, Collection<LoadReportRequest> reports) {
        for (TopicImage topic : image.topics().topics()) {
            int count = topic.partitions().size();
            topics.put(topic.id(), new Topic(new long[count], new long[count]));
        }
        for (LoadReportRequest report : reports) {
            for (TopicLoad load : report.getTopicsList()) {
                add(topics.getOrDefault(MetadataRecords.uuid(load.getTopicId()), EMPTY), load);
            }
        }
    }

    private static void add(Topic known, TopicLoad load) {
        for (int i = 0; i < load.getPartitionsCount(); i++) {
            int partition = load.getPartitions(i);
            if (partition >= 0 && partition < known.bytes().length) {
                known.bytes()[partition] = Math.max(known.bytes()[partition], load.getBytes(i));
                known.rates()[partition] = Math.max(known.rates()[partition], load.getBytesPerSecond(i));
            }
        }
    }

    long bytes(Uuid topicId, int partition) {
        return at(topics.getOrDefault(topicId, EMPTY).bytes(), partition);
    }

    long bytesPerSecond(Uuid topicId, int partition) {
        return at(topics.getOrDefault(topicId, EMPTY).rates(), partition);
    }

    private static long at(long[] values, int index) {
        return index < values.length ? values[index] : 0;
    }
}
