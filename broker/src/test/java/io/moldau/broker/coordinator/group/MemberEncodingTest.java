package io.moldau.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.group.consumer.ConsumerGroupMember;
import io.moldau.broker.coordinator.group.consumer.ConsumerGroupRecords;
import io.moldau.broker.coordinator.group.consumer.MemberEncoding;
import io.moldau.broker.coordinator.group.consumer.MemberState;
import io.moldau.broker.coordinator.group.generated.ConsumerGroupCurrentMemberAssignmentValue;
import io.moldau.broker.coordinator.group.generated.ConsumerGroupMemberMetadataValue;
import io.moldau.broker.coordinator.group.share.ShareGroupRecords;
import io.moldau.broker.coordinator.group.share.ShareMember;
import io.moldau.broker.coordinator.runtime.CoordinatorRecord;
import io.moldau.common.Errors;
import io.moldau.common.MoldauVersion;
import io.moldau.metadata.record.FeatureLevelRecord;
import io.moldau.metadata.record.MetadataRecords;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordHelpers;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataValue.ClassicMemberMetadata;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataValue.ClassicProtocol;
import org.apache.kafka.coordinator.group.modern.consumer.ConsumerGroupMember.Builder;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupMember;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// The same members as Kafka's coordinator stores them and as commit 62373bb4 did, which wrote the hex strings. Both
/// are loaded alike, and each encoding reproduces its bytes.
class MemberEncodingTest {

    private final GroupCoordinatorRecordSerde kafka = new GroupCoordinatorRecordSerde();

    @ParameterizedTest
    @CsvSource({
        "false, 00000000026302680202740272000000080000",
        "true, 0000000002630268020274027200000008000100100100000009020672616e676502070000"
    })
    void subscriptions(boolean isClassic, String released) {
        var classic = new ClassicMemberMetadata().setSessionTimeoutMs(9);
        classic.supportedProtocols().add(new ClassicProtocol().setName("range").setMetadata(new byte[] {7}));
        var theirs = GroupCoordinatorRecordHelpers.newConsumerGroupMemberSubscriptionRecord(
                "g",
                new Builder("m")
                        .setClientId("c")
                        .setClientHost("h")
                        .setSubscribedTopicNames(List.of("t"))
                        .setSubscribedTopicRegex("r")
                        .setRebalanceTimeoutMs(8)
                        .setClassicMemberMetadata(isClassic ? classic : null)
                        .build());

        var member = load(kafka.serializeKey(theirs), kafka.serializeValue(theirs));

        assertThat(member.isClassic()).isEqualTo(isClassic);
        assertThat(load(kafka.serializeKey(theirs), bytes(released))).isEqualTo(member);
        assertWritten(
                it -> ConsumerGroupRecords.member("g", "m", member.metadata(), it),
                kafka.serializeValue(theirs),
                released);
    }

    @ParameterizedTest
    @CsvSource({
        "STABLE, 0000000000050000000401010100",
        "UNREVOKED_PARTITIONS, 00000000000500000004020102000000000000000100000000000000020200000001010005020000000300",
        "UNRELEASED_PARTITIONS, 0000000000050000000403010100",
        "UNKNOWN, 000000000005000000047f010100"
    })
    void states(MemberState state, String released) {
        var theirs = GroupCoordinatorRecordHelpers.newConsumerGroupCurrentAssignmentRecord(
                "g",
                new Builder("m")
                        .setMemberEpoch(5)
                        .setPreviousMemberEpoch(4)
                        .setState(org.apache.kafka.coordinator.group.modern.MemberState.valueOf(state.name()))
                        .setPartitionsPendingRevocation(
                                state == MemberState.UNREVOKED_PARTITIONS
                                        ? Map.of(new Uuid(1, 2), Map.of(1, 3))
                                        : Map.of())
                        .build());

        var member = load(kafka.serializeKey(theirs), kafka.serializeValue(theirs));

        assertThat(member.current().state()).isEqualTo(state);
        assertThat(load(kafka.serializeKey(theirs), bytes(released))).isEqualTo(member);
        assertWritten(
                it -> ConsumerGroupRecords.current("g", "m", member.current(), it),
                kafka.serializeValue(theirs),
                released);
    }

    @Test
    void theStateOfAShareGroupMember() {
        var theirs = GroupCoordinatorRecordHelpers.newShareGroupCurrentAssignmentRecord(
                "g",
                new ShareGroupMember.Builder("m")
                        .setMemberEpoch(5)
                        .setPreviousMemberEpoch(4)
                        .build());

        assertWritten(
                it -> ShareGroupRecords.current("g", "m", new ShareMember.Assignment(5, 4, Map.of()), it),
                kafka.serializeValue(theirs),
                "00000000000500000004010100");
    }

    @ParameterizedTest
    @EnumSource
    void theFinalizedLevelChoosesTheEncoding(MoldauVersion level) {
        var groups = coordinatorAt(level);

        groups.heartbeat(groups.joining("a", "t"));

        boolean isKafkas = level.level() >= 5;
        assertThat(written(groups, ConsumerGroupMemberMetadataValue.class).classicMemberMetadata() == null)
                .isEqualTo(isKafkas);
        assertThat(written(groups, ConsumerGroupCurrentMemberAssignmentValue.class)
                        .state())
                .isEqualTo((byte) (isKafkas ? 0 : 1));
    }

    /// The one state that neither encoding reads back as it was written.
    @ParameterizedTest
    @EnumSource(names = {"LEVEL_4", "LEVEL_5"})
    void aStaticMemberThatLeftDuringARevocationReturnsToItsTarget(MoldauVersion level) {
        var groups = coordinatorAt(level);
        groups.heartbeat(groups.joining("a", "t").setInstanceId("i"));
        groups.heartbeat(groups.joining("b", "t"));
        groups.heartbeat(groups.beat("a", 2));
        assertThat(groups.consumerGroup().member("a").current().state()).isEqualTo(MemberState.UNREVOKED_PARTITIONS);
        assertThat(groups.errorOf(groups.beat("a", -2).setInstanceId("i"))).isEqualTo(Errors.NONE);
        groups.restart();

        groups.heartbeat(groups.joining("c", "t").setInstanceId("i"));
        groups.heartbeat(groups.beat("b", 3));

        for (String id : List.of("b", "c")) {
            var current = groups.consumerGroup().member(id).current();
            assertThat(current.isReconciledTo(3)).as(id).isTrue();
            assertThat(current.assigned().containsAll(groups.consumerGroup().target(id)))
                    .as(id)
                    .isTrue();
        }
    }

    private static GroupHarness coordinatorAt(MoldauVersion level) {
        var groups = new GroupHarness();
        groups.change(List.of(MetadataRecords.of(FeatureLevelRecord.newBuilder()
                .setName(MoldauVersion.FEATURE)
                .setLevel(level.level())
                .build())));
        groups.topic("t", 2);
        return groups;
    }

    private static <V> V written(GroupHarness groups, Class<V> type) {
        return groups.log().stream()
                .filter(record -> type.isInstance(record.value()))
                .map(record -> type.cast(Objects.requireNonNull(record.value())))
                .findFirst()
                .orElseThrow();
    }

    private static ConsumerGroupMember load(byte[] key, byte[] value) {
        var groups = new GroupHarness();
        groups.log()
                .add(Objects.requireNonNull(
                        new GroupRecordDecoder().decode(ByteBuffer.wrap(key), ByteBuffer.wrap(value))));
        groups.restart();
        return groups.consumerGroup().member("m");
    }

    private static void assertWritten(
            Function<MemberEncoding, CoordinatorRecord> write, byte[] kafkas, String released) {
        assertThat(write.apply(MemberEncoding.KAFKA).encodedValue()).isEqualTo(kafkas);
        assertThat(write.apply(MemberEncoding.LEGACY).encodedValue()).isEqualTo(bytes(released));
    }

    private static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex);
    }
}
