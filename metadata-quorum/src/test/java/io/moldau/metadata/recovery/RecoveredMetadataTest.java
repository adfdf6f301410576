package io.moldau.metadata.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.Errors;
import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.metadata.controller.BrokerHeartbeats;
import io.moldau.metadata.controller.ControllerResult;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.controller.op.AlterRecovery;
import io.moldau.metadata.controller.op.BrokerHeartbeat;
import io.moldau.metadata.controller.op.CreatePartitions;
import io.moldau.metadata.controller.op.TrashCalls;
import io.moldau.metadata.controller.op.TrashPolicy;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataPosition;
import io.moldau.metadata.image.MetadataPosition.Relation;
import io.moldau.metadata.image.MetadataProvenance;
import io.moldau.metadata.image.TrashedTopic;
import io.moldau.metadata.message.AlterRecoveryRequest;
import io.moldau.metadata.message.AlterRecoveryResponse;
import io.moldau.metadata.message.BrokerHeartbeatRequest;
import io.moldau.metadata.message.ReplicaPosition;
import io.moldau.metadata.message.UndeleteTopicRequest;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.partition.StripedReplicaPlacer;
import io.moldau.metadata.record.ClusterRecord;
import io.moldau.metadata.record.ConfigRecord;
import io.moldau.metadata.record.FeatureLevelRecord;
import io.moldau.metadata.record.Id;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionRecord;
import io.moldau.metadata.record.TopicRecord;
import io.moldau.metadata.recovery.RecoverySource.Kind;
import io.moldau.wire.message.CreatePartitionsRequestData;
import io.moldau.wire.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import io.moldau.wire.message.CreatePartitionsResponseData;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RecoveredMetadataTest {
    private static final long FINISH_MS = 9_000_000;
    private static final Id TOPIC = MetadataRecords.id(new Uuid(7, 7));

    private final SplittableRandom random = new SplittableRandom(1);
    private final BrokerHeartbeat heartbeats = new BrokerHeartbeat(ControllerSettings.DEFAULTS);
    /// Broker 0 leads alone, and the topic allows unclean elections.
    private final MetadataImage lost = apply(
            TestImages.withBrokers(3),
            level(2),
            MetadataRecords.of(
                    TopicRecord.newBuilder().setName("t").setTopicId(TOPIC).build()),
            MetadataRecords.of(PartitionRecord.newBuilder()
                    .setTopicId(TOPIC)
                    .addAllReplicas(List.of(0, 1, 2))
                    .addIsr(0)
                    .setLeaderEpoch(5)
                    .build()),
            MetadataRecords.of(ConfigRecord.newBuilder()
                    .setResourceType(ConfigResource.Type.TOPIC.code())
                    .setResourceName("t")
                    .setName("unclean.leader.election.enable")
                    .setValue("true")
                    .build()));

    private MetadataImage image = recover(source(Kind.CONTROLLER, lost));

    @Test
    void aTopicWhoseUndeleteMayBeLostGetsItsFullTimeInTheTrashAfterTheFinish() {
        Uuid id = MetadataRecords.uuid(TOPIC);
        image = recover(source(Kind.CONTROLLER, apply(lost, level(3), TrashedTopic.record(id, 5))));

        assertThat(alter(true).getUnfinished()).isFalse();

        assertThat(TrashPolicy.purge(image, 1_000, 0, Long.MAX_VALUE, FINISH_MS + 999)
                        .records())
                .isEmpty();
        assertThat(TrashPolicy.purge(image, 1_000, 0, Long.MAX_VALUE, FINISH_MS + 1_000)
                        .records())
                .hasSize(1);
        assertThat(image.trash().formerNames().of("t")).containsEntry(id, 5L);
    }

    @ParameterizedTest
    @CsvSource({"14, true, true", "14, false, false", "13, true, false"})
    void aTopicInTheTrashMayHaveHadAnotherName(int level, boolean trashed, boolean renamed) {
        Uuid id = MetadataRecords.uuid(TOPIC);
        MetadataImage live = apply(lost, level(level));

        image = recover(source(Kind.CONTROLLER, trashed ? apply(live, TrashedTopic.record(id, 5)) : live));

        PartitionRegistration partition = Objects.requireNonNull(image.liveOrTrashed(id, 0));
        assertThat(partition.history().renamedEpoch()).isEqualTo(renamed ? partition.leaderEpoch() : 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"__consumer_offsets", "__share_group_state"})
    void partitionsAreAddedOnlyOnceTheCoordinatorsHaveLeaders(String offsets) {
        Id other = MetadataRecords.id(new Uuid(8, 8));
        image = recover(source(
                Kind.CONTROLLER,
                apply(
                        TestImages.withBrokers(3),
                        level(2),
                        topic(offsets, TOPIC),
                        soleReplica(TOPIC),
                        topic("orders", other),
                        soleReplica(other))));
        assertThat(addPartition("orders")).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);

        report(0, 10);

        assertThat(addPartition("orders")).isEqualTo(Errors.NONE);
    }

    @Test
    void partitionsAreNotAddedWhileTheGroupCoordinatorsCannotWrite() {
        Id other = MetadataRecords.id(new Uuid(8, 8));
        image = recover(source(
                Kind.CONTROLLER,
                apply(
                        TestImages.withBrokers(3),
                        level(2),
                        topic("__consumer_offsets", TOPIC),
                        MetadataRecords.of(PartitionRecord.newBuilder()
                                .setTopicId(TOPIC)
                                .addAllReplicas(List.of(0, 1))
                                .addIsr(0)
                                .build()),
                        MetadataRecords.of(ConfigRecord.newBuilder()
                                .setResourceType(ConfigResource.Type.TOPIC.code())
                                .setResourceName("__consumer_offsets")
                                .setName("min.insync.replicas")
                                .setValue("2")
                                .build()),
                        topic("orders", other),
                        soleReplica(other))));

        report(0, 10);
        report(1, 10);

        assertThat(partition().hasLeader()).isTrue();
        assertThat(addPartition("orders")).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);

        image = apply(image, image.history().recovery().finished().toRecord());
        assertThat(addPartition("orders")).as("after --finish").isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);

        image = apply(image, level(14));
        assertThat(addPartition("orders")).as("with a stored first epoch").isEqualTo(Errors.NONE);
    }

    @Test
    void anAddedPartitionStartsAtTheHighestEpochOfTheCluster() {
        Id other = MetadataRecords.id(new Uuid(8, 8));
        image = apply(
                TestImages.withBrokers(3),
                level(14),
                topic("accepted", TOPIC),
                MetadataRecords.of(soleReplica(TOPIC).getPartition().toBuilder()
                        .setLeaderEpoch(65_536)
                        .build()),
                topic("orders", other),
                soleReplica(other));

        MetadataImage added = TestImages.apply(image, planPartition("orders").records());

        assertThat(TestImages.partition(added, "orders", 1).history().firstEpoch())
                .isEqualTo(65_536);
    }

    private static MetadataRecord topic(String name, Id id) {
        return MetadataRecords.of(
                TopicRecord.newBuilder().setName(name).setTopicId(id).build());
    }

    private static MetadataRecord soleReplica(Id topic) {
        return MetadataRecords.of(PartitionRecord.newBuilder()
                .setTopicId(topic)
                .addReplicas(0)
                .addIsr(0)
                .build());
    }

    private Errors addPartition(String topic) {
        return Errors.forCode(
                planPartition(topic).response().results().getFirst().errorCode());
    }

    private ControllerResult<CreatePartitionsResponseData> planPartition(String topic) {
        var request = new CreatePartitionsRequestData()
                .setTopics(List.of(
                        new CreatePartitionsTopic().setName(topic).setCount(2).setAssignments(null)));
        return new CreatePartitions(new StripedReplicaPlacer(), random).plan(image, request);
    }

    @Test
    void theNewestSourceHasTheHighestTermUnlessItLacksCommittedEntries() {
        RecoverySource copy = source(Kind.BROKER, at(5, 95));
        RecoverySource tail = source(Kind.CONTROLLER, at(5, 97));
        RecoverySource deposed = source(Kind.CONTROLLER, at(4, 99));
        RecoverySource overwritten = source(Kind.CONTROLLER, at(6, 90));

        assertThat(newest(copy, tail, deposed)).isSameAs(tail);
        assertThat(newest(deposed, copy)).isSameAs(copy);
        assertThat(newest(overwritten, copy)).isSameAs(copy);
    }

    @Test
    void aCorruptCopyCountsAsMissing() {
        var corrupt = new RecoverySource("copy", Kind.BROKER, 1, lost, 0, "a frame fails its checksum");

        assertThat(RecoverySources.of(List.of(source(Kind.BROKER, lost), corrupt))
                        .missingCopies())
                .containsExactly(1, 2);
    }

    @Test
    void theEndOfACorruptLogNeedsACopyToConfirmIt() {
        var corrupt = new RecoverySource("log", Kind.CONTROLLER, 1, at(5, 97), 0, "entry 98 is missing");

        assertThat(RecoverySources.of(List.of(corrupt)).endsUnconfirmed()).isTrue();
        assertThat(RecoverySources.of(List.of(corrupt, source(Kind.BROKER, at(5, 95))))
                        .endsUnconfirmed())
                .isFalse();
        assertThat(RecoverySources.of(List.of(source(Kind.CONTROLLER, lost))).endsUnconfirmed())
                .isFalse();
    }

    @Test
    void sourcesOfAnotherFoundingOrBelowLevel2AreRefused() {
        MetadataImage refounded = apply(
                lost,
                MetadataRecords.of(ClusterRecord.newBuilder()
                        .setClusterId(MetadataRecords.id(TestImages.CLUSTER))
                        .setIncarnation(MetadataRecords.id(new Uuid(9, 9)))
                        .build()));

        assertThatThrownBy(() -> newest(source(Kind.BROKER, lost), source(Kind.BROKER, refounded)))
                .isInstanceOf(RecoveryRefusal.class)
                .hasMessageContaining("incarnation");
        assertThatThrownBy(() -> newest(source(Kind.CONTROLLER, apply(lost, level(1)))))
                .hasMessageContaining("a recovery needs 2");
    }

    @Test
    void twoRecoveriesRefuseEachOtherAndAThirdReplacesBoth() {
        MetadataImage first = apply(image, MetadataRecords.noOp());
        MetadataImage second = apply(recover(source(Kind.CONTROLLER, lost)), MetadataRecords.noOp());
        MetadataPosition before = MetadataPosition.of(at(9, 1_000_000));

        assertThat(before.relationOf(first)).isEqualTo(Relation.CONTAINS);
        assertThat(before.isProvenPartOf(first)).isFalse();
        assertThat(MetadataPosition.ofRecovery(first).relationOf(second)).isEqualTo(Relation.FOREIGN);
        assertThat(MetadataPosition.ofRecovery(first).relationOf(lost)).isEqualTo(Relation.FOREIGN);
        assertThat(first.producerIds()).isNotEqualTo(second.producerIds());

        MetadataImage third = recover(source(Kind.CONTROLLER, first), source(Kind.CONTROLLER, second));
        for (MetadataImage earlier : List.of(lost, first, second)) {
            assertThat(MetadataPosition.of(earlier).relationOf(third)).isEqualTo(Relation.CONTAINS);
            assertThat(TestImages.partition(third, "t", 0).leaderEpoch())
                    .isGreaterThan(TestImages.partition(earlier, "t", 0).leaderEpoch());
        }
    }

    @Test
    void aTransactionThatNeverEndedIsDropped() {
        MetadataImage open = apply(lost, MetadataRecords.beginTransaction("large"), level(0));

        MetadataImage recovered = recover(source(Kind.CONTROLLER, open));

        assertThat(recovered.openTransaction()).isEmpty();
        assertThat(recovered.features().moldauVersion()).isEqualTo(MoldauVersion.LEVEL_2);
        assertThat(recovered.isRecoveryUnfinished()).isTrue();
    }

    @Test
    void theLongestLogLeadsOnceAllHaveReportedWhateverTheIsrAndTheSettings() {
        report(0, 10);
        report(1, 20);
        assertThat(partition().hasLeader()).isFalse();
        assertThat(alter(true).getAbsentBrokersList()).containsExactly(2);
        assertThat(image.isRecoveryUnfinished()).isTrue();

        report(2, 30);
        assertThat(partition().leader()).isEqualTo(2);
        assertThat(alter(true).getUnfinished()).isFalse();
        assertThat(image.isRecoveryUnfinished()).isFalse();
        assertThat(alter(true).getUnfinished()).isFalse();
    }

    @Test
    void theLongestLogOfATopicThatIsUndeletedAfterTheFinishLeads() {
        image = recover(
                source(Kind.CONTROLLER, apply(lost, level(3), TrashedTopic.record(MetadataRecords.uuid(TOPIC), 5))));
        for (int broker = 0; broker < 3; broker++) {
            image = apply(
                    image, MetadataRecords.of(TestImages.broker(broker, false).toRecord()));
        }
        alter(true);
        var request =
                UndeleteTopicRequest.newBuilder().setTopicId(TOPIC).setName("t").build();
        image = TestImages.apply(
                image,
                new TrashCalls(ControllerSettings.DEFAULTS)
                        .undelete(image, request)
                        .records());

        report(0, 10);
        report(1, 20);
        assertThat(partition().hasLeader()).isFalse();
        report(2, 30);
        assertThat(partition().leader()).isEqualTo(2);
    }

    @Test
    void anOperatorCanGoOnWithoutABrokerThatIsNotRunning() {
        report(0, 10);
        report(1, 20);
        assertThatThrownBy(() -> alter(false, 1)).hasMessageContaining("Broker 1 is running");
        assertThatThrownBy(() -> alter(false, -4)).hasMessageContaining("has no replica");

        alter(false, 2);
        report(0, 10);

        assertThat(partition().leader()).isEqualTo(1);
    }

    private void report(int broker, long endOffset) {
        if (image.cluster().broker(broker) == null) {
            image = apply(
                    image, MetadataRecords.of(TestImages.broker(broker, false).toRecord()));
        }
        var request = BrokerHeartbeatRequest.newBuilder()
                .setBrokerId(broker)
                .setBrokerEpoch(TestImages.broker(broker, false).epoch())
                .setReportsPositions(true)
                .addPositions(ReplicaPosition.newBuilder()
                        .setTopicId(TOPIC)
                        .setLeaderEpoch(partition().leaderEpoch())
                        .setLastEpoch(5)
                        .setEndOffset(endOffset))
                .build();
        image = TestImages.apply(
                image, heartbeats.plan(image, request, new BrokerHeartbeats(1)).records());
    }

    private AlterRecoveryResponse alter(boolean finish, Integer... without) {
        var result = new AlterRecovery(() -> FINISH_MS)
                .plan(
                        image,
                        AlterRecoveryRequest.newBuilder()
                                .setFinish(finish)
                                .addAllWithoutBrokers(List.of(without))
                                .build());
        image = TestImages.apply(image, result.records());
        return result.response();
    }

    private PartitionRegistration partition() {
        return Objects.requireNonNull(image.topics().partition(MetadataRecords.uuid(TOPIC), 0));
    }

    private MetadataImage at(int term, long offset) {
        return lost.withProvenance(new MetadataProvenance(offset, term, 0));
    }

    private MetadataImage recover(RecoverySource... sources) {
        return RecoveredMetadata.of(RecoverySources.of(List.of(sources)), List.of(), 0, random);
    }

    private static RecoverySource newest(RecoverySource... sources) {
        return RecoverySources.of(List.of(sources)).newest();
    }

    private static RecoverySource source(Kind kind, MetadataImage image) {
        return new RecoverySource(kind.name(), kind, 0, image, 0, "");
    }

    private static MetadataImage apply(MetadataImage base, MetadataRecord... records) {
        var delta = new MetadataDelta(base);
        delta.replayAll(List.of(records));
        return delta.apply(
                new MetadataProvenance(base.offset() + 1, base.provenance().epoch(), 0));
    }

    private static MetadataRecord level(int level) {
        return MetadataRecords.of(FeatureLevelRecord.newBuilder()
                .setName(MoldauVersion.FEATURE)
                .setLevel(level)
                .build());
    }
}
