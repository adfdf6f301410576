package io.moldau.broker.coordinator.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.api.Call;
import io.moldau.broker.api.TestMetadata;
import io.moldau.broker.api.group.ShareStateHandler;
import io.moldau.broker.coordinator.runtime.CoordinatorMetrics;
import io.moldau.broker.coordinator.runtime.CoordinatorRuntime;
import io.moldau.broker.coordinator.runtime.MemoryCoordinatorLog;
import io.moldau.common.ApiError;
import io.moldau.common.Errors;
import io.moldau.common.FaultHandler;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.time.HashedWheelTimer;
import io.moldau.metadata.partition.EpochGenerations;
import io.moldau.metadata.partition.PartitionHistory;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionRecord;
import io.moldau.metadata.record.RecoveryRecord;
import io.moldau.testing.MockTime;
import io.moldau.wire.message.InitializeShareGroupStateResponseData;
import io.moldau.wire.protocol.Message;
import io.moldau.wire.record.Compression;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Two share coordinators over the same log: who answers, and what the next one knows.
class ShareCoordinatorTest {

    private final TestMetadata metadata = new TestMetadata()
            .broker(1, false, "PLAINTEXT")
            .broker(2, false, "PLAINTEXT")
            .topic("t", 2)
            .topic(ShareStateTopic.NAME)
            .partition(ShareStateTopic.NAME, 0, 1, List.of(1, 2), List.of(1, 2))
            .publish();
    private final MockTime time = new MockTime();
    private final HashedWheelTimer timer = new HashedWheelTimer(time.nanoseconds(), () -> {});
    private final FaultHandler.Recording faults = new FaultHandler.Recording();
    private final MemoryCoordinatorLog log = new MemoryCoordinatorLog(4);
    private final List<Long> pruned = new ArrayList<>();
    private final ShareCoordinator one = coordinator();
    private final ShareCoordinator two = coordinator();
    private final ShareRequests requests = new ShareRequests("g", TestMetadata.id("t"), 1);

    private ShareCoordinator coordinator() {
        return new ShareCoordinator(
                new ShareCoordinatorConfig(2, 1_000_000, 1_000, 100),
                new CoordinatorRuntime.Services(
                        log,
                        new ShareRecordDecoder(),
                        time,
                        timer,
                        Runnable::run,
                        faults,
                        CoordinatorMetrics.NONE,
                        Compression.NONE,
                        1_000_000,
                        1_000,
                        5_000),
                metadata.cache()::image,
                (partition, offset) -> pruned.add(offset),
                50);
    }

    private static <Q extends Message, P, R extends Message, A> A ask(
            ShareCoordinator coordinator, ShareStateApi<Q, P, R, A> api, Q request) {
        var answers = new ArrayList<R>();
        coordinator.serve(api, request, answers::add);
        assertThat(answers).hasSize(1);
        return api.answers(answers.getFirst()).getFirst().data();
    }

    private static <Q extends Message, P, R extends Message, A> Errors error(
            ShareCoordinator coordinator, ShareStateApi<Q, P, R, A> api, Q request) {
        return api.error(ask(coordinator, api, request));
    }

    @Test
    void theNextCoordinatorGoesOn() {
        elect(one, 4);
        assertThat(error(two, ShareStateApi.READ, requests.read(0))).isEqualTo(Errors.NOT_COORDINATOR);
        assertThat(error(one, ShareStateApi.INITIALIZE, requests.initialize(3, 10)))
                .isEqualTo(Errors.NONE);
        for (int i = 0; i < 7; i++) {
            var write = requests.write(3, 0, 10, i, ShareRequests.batch(20 + 2 * i, 20 + 2 * i, 2, 1));
            assertThat(error(one, ShareStateApi.WRITE, write)).isEqualTo(Errors.NONE);
        }
        var before = ask(one, ShareStateApi.READ, requests.read(5));

        log.electedAt(5);
        elect(two, 5);
        assertThat(error(one, ShareStateApi.WRITE, requests.write(3, 5, 99, 0))).isEqualTo(Errors.NOT_COORDINATOR);
        one.resigned(0);

        assertThat(before.stateBatches()).hasSize(7);
        assertThat(ask(two, ShareStateApi.READ, requests.read(5))).isEqualTo(before);
        assertThat(error(two, ShareStateApi.WRITE, requests.write(3, 4, 10, 0))).isEqualTo(Errors.FENCED_LEADER_EPOCH);
        assertThat(ask(two, ShareStateApi.SUMMARY, requests.summary()).deliveryCompleteCount())
                .isEqualTo(6);
        assertThat(faults.faults()).isEmpty();
    }

    @Test
    void bothKnowFromWhereTheLogIsNeeded() {
        elect(one, 4);
        ask(one, ShareStateApi.INITIALIZE, requests.initialize(3, 10));
        for (int i = 0; i < 7; i++) {
            ask(one, ShareStateApi.WRITE, requests.write(3, 0, 10, i));
        }
        // 0, 3 and 6 are snapshots.
        pass(1_000);
        one.resigned(0);
        log.electedAt(5);
        elect(two, 5);
        pass(1_000);
        assertThat(pruned).containsExactly(6L, 6L);
        assertThat(faults.faults()).isEmpty();
    }

    @Test
    void theStateOfALostPartitionIsDeletedAlthoughItIsAddedAgainDuringTheLoad() {
        elect(one, 4);
        ask(one, ShareStateApi.INITIALIZE, requests.initialize(3, 10));
        one.resigned(0);
        log.electedAt(5);

        two.elected(0, 5, new TestMetadata().topic("t", 1).publish().cache().image());

        assertThat(ask(two, ShareStateApi.SUMMARY, requests.summary()).startOffset())
                .isEqualTo(-1);
    }

    @Test
    void theStateOfALostPartitionIsNotUsedWhileItsTombstoneIsRetried() {
        elect(one, 4);
        ask(one, ShareStateApi.INITIALIZE, requests.initialize(3, 10));
        one.resigned(0);
        log.electedAt(5);
        log.refuseNextAppend(Errors.NOT_ENOUGH_REPLICAS);

        two.elected(0, 5, new TestMetadata().topic("t", 1).publish().cache().image());
        assertThat(ask(two, ShareStateApi.SUMMARY, requests.summary()).startOffset())
                .isEqualTo(-1);

        pass(1_000);
        two.resigned(0);
        log.electedAt(6);
        elect(one, 6);
        assertThat(ask(one, ShareStateApi.SUMMARY, requests.summary()).startOffset())
                .as("at the next coordinator")
                .isEqualTo(-1);
    }

    @Test
    void aStateFromBeforeARecoveryIsDeletedIfItsPartitionIsNewer() {
        elect(one, 4);
        ask(one, ShareStateApi.INITIALIZE, requests.initialize(3, 10));
        one.resigned(0);
        var recovery = RecoveryRecord.newBuilder().setUnfinished(true);
        var first = PartitionRecord.newBuilder()
                .setTopicId(MetadataRecords.id(TestMetadata.id("t")))
                .addReplicas(1)
                .setPartitionEpoch(EpochGenerations.PARTITION_EPOCH_SKIP);
        metadata.add(List.of(
                        MetadataRecords.of(first.build()),
                        MetadataRecord.newBuilder().setRecovery(recovery).build()))
                .publish();
        log.electedAt(9_000);

        elect(two, 9_000);

        assertThat(ask(two, ShareStateApi.SUMMARY, requests.summary()).startOffset())
                .isEqualTo(-1);
    }

    @Test
    void aStateOfALostPartitionStartsAtZeroInTheOneThatWasAddedAgain() {
        elect(one, 4);
        ask(one, ShareStateApi.INITIALIZE, requests.initialize(3, 10));
        ask(one, ShareStateApi.WRITE, requests.write(3, 0, 10, 1, ShareRequests.batch(20, 20, 2, 1)));
        addAgainAt(9_000);

        assertThat(ask(one, ShareStateApi.SUMMARY, requests.summary()).startOffset())
                .isZero();
        assertThat(error(one, ShareStateApi.WRITE, requests.write(3, 0, 30, 0))).isEqualTo(Errors.FENCED_LEADER_EPOCH);
        assertThat(ask(one, ShareStateApi.READ, requests.read(9_000)).startOffset())
                .isZero();
        ask(one, ShareStateApi.WRITE, requests.write(3, 9_000, 2, 0));

        one.resigned(0);
        log.electedAt(5);
        elect(two, 5);
        var stored = ask(two, ShareStateApi.READ, requests.read(9_000));
        assertThat(stored.startOffset()).isEqualTo(2);
        assertThat(stored.stateBatches()).isEmpty();
    }

    @Test
    void aStartThatIsSetAfterTheAdditionIsKept() {
        elect(one, 4);
        addAgainAt(9_000);

        ask(one, ShareStateApi.INITIALIZE, requests.initialize(3, 10));

        assertThat(ask(one, ShareStateApi.READ, requests.read(9_000)).startOffset())
                .isEqualTo(10);
    }

    private void addAgainAt(int leaderEpoch) {
        metadata.add(List.of(MetadataRecords.of(PartitionRecord.newBuilder()
                        .setTopicId(MetadataRecords.id(TestMetadata.id("t")))
                        .setPartitionId(1)
                        .addReplicas(1)
                        .setLeaderEpoch(leaderEpoch)
                        .setHistory(PartitionHistory.addedAt(leaderEpoch, 0).toRecord())
                        .build())))
                .publish();
    }

    private void elect(ShareCoordinator coordinator, int leaderEpoch) {
        coordinator.elected(0, leaderEpoch, metadata.cache().image());
    }

    private void pass(long ms) {
        time.advanceMillis(ms);
        timer.advanceTo(time.nanoseconds());
    }

    @Test
    void eachPartitionIsAnsweredForItself() {
        elect(one, 4);
        ask(one, ShareStateApi.INITIALIZE, requests.initialize(0, 0));
        var rows = new ArrayList<>(ShareStateApi.READ.questions(requests.read(0)));
        rows.addAll(ShareStateApi.READ.questions(new ShareRequests("g", TestMetadata.id("t"), 0).read(0)));
        rows.addAll(ShareStateApi.READ.questions(new ShareRequests("g", TestMetadata.id("x"), 1).read(0)));
        one.serve(ShareStateApi.READ, ShareStateApi.READ.ask("g", rows), response -> {
            assertThat(response.results()).hasSize(2);
            assertThat(ShareStateApi.READ.answers(response).stream().map(row -> ShareStateApi.READ.error(row.data())))
                    .containsExactly(Errors.NONE, Errors.INVALID_REQUEST, Errors.INVALID_REQUEST);
        });
        one.count(count -> assertThat(count).isEqualTo(1));
    }

    @Test
    void aGroupHasAName() {
        elect(one, 4);
        assertThat(error(one, ShareStateApi.READ, new ShareRequests("", TestMetadata.id("t"), 1).read(0)))
                .isEqualTo(Errors.INVALID_REQUEST);
    }

    @Test
    void onlyBrokersMayAsk() {
        elect(one, 4);
        var request = requests.initialize(0, 0);
        var api = ShareStateApi.INITIALIZE;
        var stranger = new Call(api.key(), 0)
                .by((operation, type, name) -> operation != AclOperation.CLUSTER_ACTION)
                .to(new ShareStateHandler<>(api, one), request);
        assertThat(api.answers((InitializeShareGroupStateResponseData) stranger.response()))
                .extracting(row -> api.error(row.data()))
                .containsExactly(Errors.CLUSTER_AUTHORIZATION_FAILED);
        var broker = new Call(api.key(), 0).to(new ShareStateHandler<>(api, one), request);
        assertThat(broker.response()).isEqualTo(api.refused(request, ApiError.NONE));
    }
}
