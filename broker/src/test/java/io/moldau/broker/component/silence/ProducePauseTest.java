package io.moldau.broker.component.silence;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.image.TopicsImage;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionRecord;
import io.moldau.metadata.record.TopicRecord;
import io.moldau.wire.message.ProduceRequestData;
import io.moldau.wire.message.ProduceRequestData.PartitionProduceData;
import io.moldau.wire.message.ProduceRequestData.TopicProduceData;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Broker 0 is isolated, and its follower 2 is silent.
class ProducePauseTest {

    private static final Uuid ORDERS = new Uuid(1, 1);

    private final TopicsImage topics = TestImages.apply(
                    TestImages.withBrokers(3),
                    List.of(
                            MetadataRecords.of(TopicRecord.newBuilder()
                                    .setName("orders")
                                    .setTopicId(MetadataRecords.id(ORDERS))
                                    .build()),
                            partition(0, List.of(0, 1, 2)),
                            partition(1, List.of(0, 1)),
                            partition(2, List.of(1, 0, 2))))
            .topics();

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "it would wait for the silent follower, orders, 0, -1, 1999, true",
        "so would a request by topic id, , 0, -1, 0, true",
        "the pause is over, orders, 0, -1, 2000, false",
        "acks=1 does not wait, orders, 0, 1, 0, false",
        "the partition can commit, orders, 1, -1, 0, false",
        "another broker leads, orders, 2, -1, 0, false",
        "the partition is unknown, orders, 3, -1, 0, false",
        "the topic is unknown, other, 0, -1, 0, false"
    })
    void onlyWhatWouldWaitIsRejected(String why, String topic, int partition, short acks, long ms, boolean rejected) {
        var data = topic == null ? new TopicProduceData().setTopicId(ORDERS) : new TopicProduceData().setName(topic);
        data.partitionData().add(new PartitionProduceData().setIndex(partition));
        var produce = new ProduceRequestData().setAcks(acks);
        produce.topicData().add(data);

        assertThat(new ProducePause(0, List.of(2), 0).rejects(produce, topics, TimeUnit.MILLISECONDS.toNanos(ms)))
                .as(why)
                .isEqualTo(rejected);
    }

    private static MetadataRecord partition(int index, List<Integer> replicas) {
        var record = PartitionRecord.newBuilder()
                .setTopicId(MetadataRecords.id(ORDERS))
                .setPartitionId(index)
                .setLeader(replicas.getFirst())
                .addAllReplicas(replicas)
                .addAllIsr(replicas);
        replicas.forEach(id -> record.addDirectories(MetadataRecords.id(new Uuid(60, id))));
        return MetadataRecords.of(record.build());
    }
}
