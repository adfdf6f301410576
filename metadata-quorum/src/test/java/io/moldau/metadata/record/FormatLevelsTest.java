package io.moldau.metadata.record;

import static io.moldau.common.MoldauVersion.LEVEL_0;
import static io.moldau.common.MoldauVersion.LEVEL_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.moldau.common.ApiException;
import io.moldau.common.MoldauVersion;
import io.moldau.metadata.message.AllocateProducerIdsRequest;
import io.moldau.metadata.message.BackupProto;
import io.moldau.metadata.message.BalanceProto;
import io.moldau.metadata.message.ControllerStatusProto;
import io.moldau.metadata.message.OperatorProto;
import io.moldau.metadata.message.QueueProto;
import io.moldau.metadata.message.QuorumProto;
import io.moldau.metadata.message.RecoveryProto;
import io.moldau.metadata.message.TierProto;
import io.moldau.metadata.message.TrashProto;
import io.moldau.metadata.record.FormatLevels.Need;
import io.moldau.metadata.record.FormatLevels.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FormatLevelsTest {

    static final List<FileDescriptor> FILES = List.of(
            MetadataRecordsProto.getDescriptor(),
            QuorumProto.getDescriptor(),
            RecoveryProto.getDescriptor(),
            TierProto.getDescriptor(),
            BackupProto.getDescriptor(),
            TrashProto.getDescriptor(),
            QueueProto.getDescriptor(),
            BalanceProto.getDescriptor(),
            ControllerStatusProto.getDescriptor(),
            OperatorProto.getDescriptor());

    /// Types and members in the rows of each released level, counted when it was released.
    static final Map<MoldauVersion, Long> RELEASED = Map.ofEntries(
            Map.entry(LEVEL_0, 379L),
            Map.entry(LEVEL_1, 0L),
            Map.entry(MoldauVersion.LEVEL_2, 176L),
            Map.entry(MoldauVersion.LEVEL_3, 208L),
            Map.entry(MoldauVersion.LEVEL_4, 21L),
            Map.entry(MoldauVersion.LEVEL_5, 0L),
            Map.entry(MoldauVersion.LEVEL_6, 11L),
            Map.entry(MoldauVersion.LEVEL_7, 18L),
            Map.entry(MoldauVersion.LEVEL_8, 4L),
            Map.entry(MoldauVersion.LEVEL_9, 16L),
            Map.entry(MoldauVersion.LEVEL_10, 6L),
            Map.entry(MoldauVersion.LEVEL_11, 2L),
            Map.entry(MoldauVersion.LEVEL_12, 17L),
            Map.entry(MoldauVersion.LEVEL_13, 46L),
            Map.entry(MoldauVersion.LEVEL_14, 14L),
            Map.entry(MoldauVersion.LEVEL_15, 2L),
            Map.entry(MoldauVersion.LEVEL_16, 2L));

    @Test
    void everyMessageFieldAndEnumValueHasALevel() throws IOException {
        try (var sources = Files.list(Path.of("src", "main", "proto"))) {
            assertThat(FILES.stream().map(FileDescriptor::getName))
                    .containsExactlyInAnyOrderElementsOf(
                            sources.map(file -> file.getFileName().toString()).toList());
        }
        var declared = new TreeSet<String>();
        for (FileDescriptor file : FILES) {
            collect(file.getMessageTypes(), file.getEnumTypes(), declared);
        }
        Set<String> listed =
                FormatTable.ROWS.stream().flatMap(FormatLevelsTest::names).collect(Collectors.toSet());
        assertThat(declared.stream().filter(name -> !listed.contains(name)))
                .as("without a level: add a row to FormatTable, at a level that is not released yet")
                .isEmpty();
        assertThat(listed.stream().filter(name -> !declared.contains(name)))
                .as("in FormatTable and in no .proto file")
                .isEmpty();
        assertThat(FormatTable.ROWS).isSortedAccordingTo(Comparator.comparing(Row::level));
    }

    private static void collect(List<Descriptor> messages, List<EnumDescriptor> enums, Set<String> names) {
        for (Descriptor message : messages) {
            names.add(FormatLevels.name(message));
            message.getFields().forEach(field -> names.add(FormatLevels.name(field)));
            collect(message.getNestedTypes(), message.getEnumTypes(), names);
        }
        for (EnumDescriptor type : enums) {
            names.add(FormatLevels.name(type));
            type.getValues().forEach(value -> names.add(FormatLevels.name(value)));
        }
    }

    static Stream<String> names(Row row) {
        return Stream.concat(
                Stream.of(row.type()),
                Stream.of(row.members().split(" ", -1))
                        .filter(member -> !member.isEmpty())
                        .map(member -> row.type() + "." + member));
    }

    @Test
    void aReleasedLevelGetsNothingNew() {
        RELEASED.forEach((level, count) -> assertThat(FormatTable.ROWS.stream()
                        .filter(row -> row.level() == level)
                        .flatMap(FormatLevelsTest::names)
                        .count())
                .as("nodes of %s are released and cannot learn more: add a level to MoldauVersion", level)
                .isEqualTo(count));
    }

    private static FormatLevels withLevelOne(String type, String members) {
        return new FormatLevels(List.of(new Row(LEVEL_0, type, ""), new Row(LEVEL_1, type, members)));
    }

    @Test
    void aNewRecordTypeNeedsItsLevel() {
        FormatLevels formats = withLevelOne("MetadataRecord", "no_op");
        assertThat(formats.beyond(LEVEL_0, MetadataRecords.noOp()))
                .isEqualTo(new Need(LEVEL_1, "MetadataRecord.no_op"));
        assertThat(formats.beyond(LEVEL_1, MetadataRecords.noOp())).isNull();
        assertThat(formats.beyond(LEVEL_0, MetadataRecords.endTransaction())).isNull();
    }

    @Test
    void aNewFieldCountsOnlyWhereItIsSet() {
        FormatLevels formats = withLevelOne("EndpointRecord", "port");
        var broker = RegisterBrokerRecord.newBuilder()
                .addEndpoints(EndpointRecord.newBuilder().setHost("a"));
        assertThat(formats.needed(MetadataRecords.of(broker.build()))).isEqualTo(LEVEL_0);

        MetadataRecord withPort = MetadataRecords.of(
                broker.addEndpoints(EndpointRecord.newBuilder().setPort(1)).build());
        assertThat(formats.needed(withPort)).isEqualTo(LEVEL_1);
        assertThatThrownBy(() -> formats.require(LEVEL_0, withPort))
                .isInstanceOf(ApiException.class)
                .hasMessageContainingAll("EndpointRecord.port needs level 1", "moldau upgrade finalize");
    }

    @Test
    void aNewEnumValueNeedsItsLevel() {
        FormatLevels formats = withLevelOne("LeaderRecoveryState", "RECOVERING");
        var change = PartitionChangeRecord.newBuilder();
        assertThat(formats.needed(change.setLeaderRecoveryState(LeaderRecoveryState.RECOVERED)
                        .build()))
                .isEqualTo(LEVEL_0);
        assertThat(formats.needed(change.setLeaderRecoveryState(LeaderRecoveryState.RECOVERING)
                        .build()))
                .isEqualTo(LEVEL_1);
    }

    @Test
    void aNewRequestNeedsItsLevelEvenIfItIsEmpty() {
        var formats = new FormatLevels(List.of(new Row(LEVEL_1, "AllocateProducerIdsRequest", "broker_id")));
        assertThat(formats.needed(AllocateProducerIdsRequest.getDefaultInstance()))
                .isEqualTo(LEVEL_1);
    }
}
