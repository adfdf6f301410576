package io.moldau.broker.events;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.moldau.common.Uuid;
import io.moldau.common.time.HashedWheelTimer;
import io.moldau.metadata.image.ClientQuotasImage;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataProvenance;
import io.moldau.metadata.image.ScramImage;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.record.ConfigRecord;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionRecord;
import io.moldau.metadata.record.RemoveTopicRecord;
import io.moldau.metadata.record.TopicRecord;
import io.moldau.testing.MockTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MetadataChangeLogTest {

    private static final Uuid OLD = new Uuid(7, 1);
    private static final Uuid NEW = new Uuid(7, 2);

    private final MockTime time = new MockTime();
    private final List<String> lines = new ArrayList<>();
    private final MetadataChangeLog log = new MetadataChangeLog(
            new EventLog(time, new HashedWheelTimer(time.nanoseconds(), () -> {}), lines::add), time);
    private MetadataImage image = MetadataImage.EMPTY;

    @BeforeEach
    void replayIsOneLine() {
        publish(time.milliseconds() - 1, topic("old", OLD, 2));
        publish(List.of());
        assertThat(lines).containsExactly("Metadata loaded offset=1 brokers=0 topics=1");
        lines.clear();
    }

    @Test
    void manyPartitionsShareALine() {
        publish(topic("big", NEW, 10_000));
        publish(IntStream.range(0, 10_000).mapToObj(i -> failover(NEW, i)).toList());

        assertThat(lines)
                .satisfiesExactly(
                        line -> assertThat(line)
                                .matches("Topic created topic=big id=\\S+ partitions=10000 replicationFactor=2"),
                        line -> assertThat(line)
                                .startsWith("Leader changed from=1 to=2 count=10000 partitions=big-0,big-1,")
                                .endsWith(",big-9,..."),
                        line -> assertThat(line).startsWith("ISR changed from=1,2 to=2 count=10000"));
    }

    @Test
    void theLifeOfATopic() {
        publish(List.of(failover(OLD, 1)));
        publish(List.of(partition(OLD, 2), setting(ConfigResource.topic("old"), "retention.ms", "5")));
        publish(List.of(MetadataRecords.of(RemoveTopicRecord.newBuilder()
                .setTopicId(MetadataRecords.id(OLD))
                .build())));

        assertThat(lines)
                .containsExactly(
                        "Leader changed from=1 to=2 count=1 partitions=old-1 leaderEpoch=1",
                        "ISR changed from=1,2 to=2 count=1 partitions=old-1 leaderEpoch=1",
                        "Partitions added topic=old from=2 to=3",
                        "Setting changed resource=topic name=old key=retention.ms from=(unset) to=5",
                        "Topic deleted topic=old id=" + OLD + " partitions=3");
    }

    @Test
    void secretsAreHidden() {
        ByteString secret = ByteString.copyFromUtf8("hunter2");
        publish(List.of(
                setting(ConfigResource.broker(1), "listener.name.ssl.ssl.key.password", "hunter2"),
                MetadataRecords.of(ScramImage.toRecord(
                        new ScramImage.Key("alice", 2), new ScramImage.Credential(secret, secret, secret, 4096))),
                MetadataRecords.of(ClientQuotasImage.toRecord(
                        new ClientQuotasImage.Entity(Map.of("user", Optional.of("alice"))),
                        "producer_byte_rate",
                        9.0))));

        assertThat(lines)
                .containsExactly(
                        "Setting changed resource=broker name=1 key=listener.name.ssl.ssl.key.password from=(unset)"
                                + " to=(hidden)",
                        "SCRAM credential created user=alice mechanism=SCRAM-SHA-512",
                        "Quota changed entity=user:alice key=producer_byte_rate from=(unset) to=9.0");
    }

    private static MetadataRecord setting(ConfigResource resource, String key, String value) {
        return MetadataRecords.of(ConfigRecord.newBuilder()
                .setResourceType(resource.type().code())
                .setResourceName(resource.name())
                .setName(key)
                .setValue(value)
                .build());
    }

    private static List<MetadataRecord> topic(String name, Uuid id, int partitions) {
        List<MetadataRecord> records = new ArrayList<>();
        records.add(MetadataRecords.of(TopicRecord.newBuilder()
                .setName(name)
                .setTopicId(MetadataRecords.id(id))
                .build()));
        IntStream.range(0, partitions).forEach(i -> records.add(partition(id, i)));
        return records;
    }

    private static MetadataRecord partition(Uuid topic, int number) {
        return MetadataRecords.of(
                registration(topic, number).addIsr(1).setLeader(1).build());
    }

    private static MetadataRecord failover(Uuid topic, int number) {
        return MetadataRecords.of(
                registration(topic, number).setLeader(2).setLeaderEpoch(1).build());
    }

    private static PartitionRecord.Builder registration(Uuid topic, int number) {
        return PartitionRecord.newBuilder()
                .setTopicId(MetadataRecords.id(topic))
                .setPartitionId(number)
                .addAllReplicas(List.of(1, 2))
                .addDirectories(MetadataRecords.id(new Uuid(60, 1)))
                .addDirectories(MetadataRecords.id(new Uuid(60, 2)))
                .addIsr(2);
    }

    private void publish(List<MetadataRecord> records) {
        publish(time.milliseconds(), records);
    }

    private void publish(long timestampMs, List<MetadataRecord> records) {
        var delta = new MetadataDelta(image);
        delta.replayAll(records);
        var provenance = new MetadataProvenance(image.offset() + 1, 1, timestampMs);
        image = delta.apply(provenance);
        log.onMetadataUpdate(delta, image, new LoaderManifest.LogDelta(provenance, 1, 0));
    }
}
