package io.moldau.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.group.consumer.ConsumerGroupRecords;
import io.moldau.broker.coordinator.group.consumer.CurrentAssignment;
import io.moldau.broker.coordinator.group.consumer.MemberEncoding;
import io.moldau.broker.coordinator.group.consumer.MemberMetadata;
import io.moldau.broker.coordinator.group.consumer.MemberState;
import io.moldau.broker.coordinator.group.consumer.PartitionEpochs;
import io.moldau.broker.coordinator.group.consumer.ResolvedRegex;
import io.moldau.broker.coordinator.group.generated.ConsumerGroupPartitionMetadataKey;
import io.moldau.broker.coordinator.group.generated.ConsumerGroupPartitionMetadataValue;
import io.moldau.broker.coordinator.group.generated.ShareGroupStatePartitionMetadataValue;
import io.moldau.broker.coordinator.group.generated.StreamsGroupTopologyValue.CopartitionGroup;
import io.moldau.broker.coordinator.group.generated.StreamsGroupTopologyValue.Subtopology;
import io.moldau.broker.coordinator.group.generated.StreamsGroupTopologyValue.TopicConfig;
import io.moldau.broker.coordinator.group.generated.StreamsGroupTopologyValue.TopicInfo;
import io.moldau.broker.coordinator.group.share.ShareGroupRecords;
import io.moldau.broker.coordinator.group.share.ShareMember;
import io.moldau.broker.coordinator.group.share.SharePartitions;
import io.moldau.broker.coordinator.group.streams.CurrentTasks;
import io.moldau.broker.coordinator.group.streams.HeldTasks;
import io.moldau.broker.coordinator.group.streams.StreamsGroupMetadata;
import io.moldau.broker.coordinator.group.streams.StreamsGroupRecords;
import io.moldau.broker.coordinator.group.streams.StreamsMemberMetadata;
import io.moldau.broker.coordinator.group.streams.StreamsTopology;
import io.moldau.broker.coordinator.group.streams.TaskId;
import io.moldau.broker.coordinator.group.streams.Tasks;
import io.moldau.broker.coordinator.runtime.CoordinatorRecord;
import io.moldau.broker.coordinator.runtime.KafkaRecords;
import io.moldau.common.Uuid;
import io.moldau.testing.Seeds;
import io.moldau.wire.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.CoordinatorRecordType;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Records of `__consumer_offsets`: the same bytes as the reference's, both ways, in every version.
class GroupRecordParityTest {

    private final GroupCoordinatorRecordSerde reference = new GroupCoordinatorRecordSerde();
    private final GroupRecordDecoder ours = new GroupRecordDecoder();

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "LEGACY_OFFSET_COMMIT")
    void kafkasRecordsAreLoadedAndWrittenBack(CoordinatorRecordType type) {
        var records = new KafkaRecords(reference, ours, new GroupHarness()::replayed);
        KafkaRecords.samples(type::newRecordKey, type::newRecordValue, GroupRecordParityTest::makeMembersDistinct)
                .forEach(records::assertRoundTrip);
    }

    private static void makeMembersDistinct(ApiMessage value) {
        if (value instanceof GroupMetadataValue group) {
            int index = 0;
            for (var member : group.members()) {
                member.setMemberId(member.memberId() + ++index);
                member.setGroupInstanceId(member.groupInstanceId() == null ? null : member.groupInstanceId() + index);
            }
        }
    }

    @Seeds
    void consumerGroups(long seed) {
        var random = new SplittableRandom(seed);
        var group = text(random);
        check(ConsumerGroupRecords.epoch(group, random.nextInt(), random.nextLong()));
        check(ConsumerGroupRecords.epoch(group, random.nextInt(), 0));
        check(ConsumerGroupRecords.targetEpoch(group, random.nextInt(), random.nextInt(2) * random.nextLong()));
        check(ConsumerGroupRecords.target(group, text(random), Map.of(Uuid.random(random), Set.of(3, 1, 2))));
        var partitions = new PartitionEpochs.Builder();
        for (int i = random.nextInt(4); i > 0; i--) {
            partitions.add(Uuid.random(random), random.nextInt(9), random.nextInt());
        }
        check(ConsumerGroupRecords.current(
                group,
                text(random),
                new CurrentAssignment(
                        random.nextInt(),
                        random.nextInt(),
                        MemberState.UNREVOKED_PARTITIONS,
                        partitions.build(),
                        PartitionEpochs.of(Map.of(Uuid.random(random), Set.of(1)), 4)),
                MemberEncoding.KAFKA));
        check(ConsumerGroupRecords.member(
                group,
                text(random),
                new MemberMetadata(
                        random.nextBoolean() ? text(random) : null,
                        random.nextBoolean() ? text(random) : null,
                        text(random),
                        text(random),
                        List.of(text(random)),
                        random.nextBoolean() ? text(random) : null,
                        random.nextInt(),
                        random.nextBoolean() ? text(random) : null,
                        random.nextBoolean()
                                ? new MemberMetadata.Classic(
                                        random.nextInt(),
                                        List.of(new JoinGroupRequestProtocol()
                                                .setName(text(random))
                                                .setMetadata(bytes(random))))
                                : null),
                MemberEncoding.KAFKA));
        check(ConsumerGroupRecords.regex(
                group,
                text(random),
                new ResolvedRegex(new TreeSet<>(Set.of("a", "b")), random.nextLong(), random.nextLong())));
        check(CoordinatorRecord.of(
                4,
                new ConsumerGroupPartitionMetadataKey().setGroupId(group),
                new ConsumerGroupPartitionMetadataValue()
                        .setTopics(List.of(new ConsumerGroupPartitionMetadataValue.TopicMetadata()
                                .setTopicId(Uuid.random(random))
                                .setTopicName(text(random))
                                .setNumPartitions(3)
                                .setPartitionMetadata(
                                        List.of(new ConsumerGroupPartitionMetadataValue.PartitionMetadata()
                                                .setPartition(1)
                                                .setRacks(List.of(text(random))))))),
                0));
    }

    @Test
    void tombstonesOfConsumerGroups() {
        check(ConsumerGroupRecords.epochTombstone("g"));
        check(ConsumerGroupRecords.partitionMetadataTombstone("g"));
        check(ConsumerGroupRecords.memberTombstone("g", "m"));
        check(ConsumerGroupRecords.targetEpochTombstone("g"));
        check(ConsumerGroupRecords.targetTombstone("g", "m"));
        check(ConsumerGroupRecords.currentTombstone("g", "m"));
        check(ConsumerGroupRecords.regexTombstone("g", "a.*"));
    }

    @Seeds
    void shareGroups(long seed) {
        var random = new SplittableRandom(seed);
        var group = text(random);
        check(ShareGroupRecords.epoch(group, random.nextInt(), random.nextLong()));
        check(ShareGroupRecords.targetEpoch(group, random.nextInt(), random.nextInt(2) * random.nextLong()));
        check(ShareGroupRecords.target(group, text(random), Map.of(Uuid.random(random), Set.of(3, 1, 2))));
        check(ShareGroupRecords.current(
                group,
                text(random),
                new ShareMember.Assignment(
                        random.nextInt(), random.nextInt(), Map.of(Uuid.random(random), Set.of(0, 5))),
                MemberEncoding.KAFKA));
        check(ShareGroupRecords.member(
                group,
                text(random),
                new ShareMember.Metadata(
                        random.nextBoolean() ? text(random) : null,
                        text(random),
                        text(random),
                        List.of("a", text(random)))));
        var begun = Uuid.random(random);
        var ready = Uuid.random(random);
        var going = Uuid.random(random);
        var partitions = SharePartitions.NONE
                .founding(Map.of(
                        begun, new SharePartitions.Topic(text(random), Set.of(2, 1)),
                        ready, new SharePartitions.Topic(text(random), Set.of(0)),
                        going, new SharePartitions.Topic(text(random), Set.of(7))))
                .founded(Map.of(ready, Set.of(0), going, Set.of(7)))
                .deleting(List.of(going));
        check(ShareGroupRecords.partitions(group, partitions));
        assertThat(ShareGroupRecords.partitions((ShareGroupStatePartitionMetadataValue) Objects.requireNonNull(
                        ShareGroupRecords.partitions(group, partitions).value())))
                .isEqualTo(partitions);
    }

    @Test
    void tombstonesOfShareGroups() {
        check(ShareGroupRecords.epochTombstone("g"));
        check(ShareGroupRecords.memberTombstone("g", "m"));
        check(ShareGroupRecords.targetEpochTombstone("g"));
        check(ShareGroupRecords.targetTombstone("g", "m"));
        check(ShareGroupRecords.currentTombstone("g", "m"));
        check(ShareGroupRecords.partitionsTombstone("g"));
    }

    @Seeds
    void streamsGroups(long seed) {
        var random = new SplittableRandom(seed);
        var group = text(random);
        check(StreamsGroupRecords.metadata(
                group,
                new StreamsGroupMetadata(
                        random.nextInt(),
                        random.nextLong(),
                        random.nextInt(-1, 3),
                        new TreeMap<>(Map.of("num.standby.replicas", text(random))),
                        random.nextInt(-2, 2),
                        random.nextInt(-1, 2))));
        check(StreamsGroupRecords.metadata(group, StreamsGroupMetadata.FIRST));
        check(StreamsGroupRecords.targetEpoch(group, random.nextInt(), random.nextInt(2) * random.nextLong()));
        check(StreamsGroupRecords.target(group, text(random), new Tasks(tasks(random), tasks(random), tasks(random))));
        check(StreamsGroupRecords.current(
                group,
                text(random),
                new CurrentTasks(random.nextInt(), random.nextInt(), MemberState.STABLE, held(random), held(random))));
        check(StreamsGroupRecords.member(
                group,
                text(random),
                new StreamsMemberMetadata(
                        random.nextBoolean() ? text(random) : null,
                        random.nextBoolean() ? text(random) : null,
                        text(random),
                        text(random),
                        random.nextInt(),
                        random.nextInt(),
                        text(random),
                        random.nextBoolean()
                                ? new StreamsMemberMetadata.Endpoint(text(random), random.nextInt(1 << 16))
                                : null,
                        new TreeMap<>(Map.of("zone", text(random))))));
        var topic = new TopicInfo()
                .setName(text(random))
                .setPartitions(random.nextInt())
                .setReplicationFactor((short) 3)
                .setTopicConfigs(List.of(new TopicConfig().setKey(text(random)).setValue(text(random))));
        check(StreamsGroupRecords.topology(
                group,
                new StreamsTopology(
                        random.nextInt(9),
                        new TreeMap<>(Map.of(
                                "0",
                                new Subtopology()
                                        .setSubtopologyId("0")
                                        .setSourceTopics(List.of(text(random)))
                                        .setSourceTopicRegex(List.of(text(random)))
                                        .setStateChangelogTopics(List.of(topic))
                                        .setRepartitionSinkTopics(List.of(text(random)))
                                        .setRepartitionSourceTopics(List.of(topic))
                                        .setCopartitionGroups(List.of(new CopartitionGroup()
                                                .setSourceTopics(List.of((short) 0))
                                                .setSourceTopicRegex(List.of((short) 1))
                                                .setRepartitionSourceTopics(List.of((short) 2)))))))));
    }

    private static TreeSet<TaskId> tasks(RandomGenerator random) {
        var tasks = new TreeSet<TaskId>();
        for (int i = random.nextInt(5); i > 0; i--) {
            tasks.add(new TaskId(Integer.toString(random.nextInt(3)), random.nextInt(9)));
        }
        return tasks;
    }

    private static HeldTasks held(RandomGenerator random) {
        var active = new TreeMap<TaskId, Integer>();
        tasks(random).forEach(task -> active.put(task, random.nextInt(100)));
        return new HeldTasks(active, tasks(random), tasks(random));
    }

    @Test
    void tombstonesOfStreamsGroups() {
        check(StreamsGroupRecords.metadataTombstone("g"));
        check(StreamsGroupRecords.topologyTombstone("g"));
        check(StreamsGroupRecords.memberTombstone("g", "m"));
        check(StreamsGroupRecords.targetEpochTombstone("g"));
        check(StreamsGroupRecords.targetTombstone("g", "m"));
        check(StreamsGroupRecords.currentTombstone("g", "m"));
    }

    /// 9 was in the early access of share groups, which Kafka 4.1 took back.
    @Test
    void unknownRecordTypesAreSkipped() {
        for (short type : new short[] {9, 18, 24, 29}) {
            assertThat(ours.decode(ByteBuffer.allocate(8).putShort(type).rewind(), ByteBuffer.allocate(8)))
                    .isNull();
        }
    }

    @Test
    void legacyOffsetsAreReadAsOffsetsOfVersionZero() {
        var type = CoordinatorRecordType.LEGACY_OFFSET_COMMIT;
        for (var theirs : KafkaRecords.samples(type::newRecordKey, type::newRecordValue, _ -> {})) {
            byte[] key = reference.serializeKey(theirs);
            byte[] value = reference.serializeValue(theirs);
            var record = Objects.requireNonNull(ours.decode(ByteBuffer.wrap(key), KafkaRecords.wrap(value)));
            assertThat(record.encodedKey())
                    .isEqualTo(ByteBuffer.wrap(key)
                            .putShort(GroupRecords.OFFSET_COMMIT)
                            .array());
            assertThat(record.encodedValue()).isEqualTo(value);
            check(record);
        }
    }

    /// Our bytes are read by the reference and written by it as the same bytes; these are read by us as the same
    /// record.
    private void check(CoordinatorRecord record) {
        var key = record.encodedKey();
        var value = record.encodedValue();
        var theirs = reference.deserialize(ByteBuffer.wrap(key), value == null ? null : ByteBuffer.wrap(value));
        assertThat(reference.serializeKey(theirs)).isEqualTo(key);
        assertThat(reference.serializeValue(theirs)).isEqualTo(value);
        var back = Objects.requireNonNull(
                ours.decode(ByteBuffer.wrap(key), value == null ? null : ByteBuffer.wrap(value)));
        assertThat(back).isEqualTo(record);
    }

    private static String text(RandomGenerator random) {
        var text = new StringBuilder();
        for (int i = random.nextInt(8); i > 0; i--) {
            text.append((char) random.nextInt('a', 0x600));
        }
        return text.toString();
    }

    private static byte[] bytes(RandomGenerator random) {
        var bytes = new byte[random.nextInt(20)];
        random.nextBytes(bytes);
        return bytes;
    }
}
