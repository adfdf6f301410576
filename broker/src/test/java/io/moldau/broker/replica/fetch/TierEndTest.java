package io.moldau.broker.replica.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.TierSettings;
import io.moldau.broker.replica.RemoteLog;
import io.moldau.broker.replica.fetch.ReplicaCluster.Broker;
import io.moldau.log.retention.RetentionPolicy;
import io.moldau.metadata.image.TierPointer;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Replicas whose leader epoch at the tier's end is not the uploader's. 62373bb4 could end a tier in a compaction gap,
/// to which it gave too early an epoch.
class TierEndTest {

    private static final long TIER_END = 3;

    private final ReplicaCluster cluster = new ReplicaCluster(1, 1, 1, 2);
    private final Broker broker = Objects.requireNonNull(cluster.brokers.get(1));
    private Runnable duringDownload = () -> {};

    @BeforeEach
    void writeInTwoEpochs() {
        elect();
        broker.produce("first epoch");
        elect();
        List.of("a", "b", "after the tier").forEach(broker::produce);
        cluster.settle();
    }

    @AfterEach
    void noFaults() {
        cluster.close();
        assertThat(cluster.faults.faults()).isEmpty();
    }

    @Test
    void aLeaderThatHasBatchesInTheGapKeepsItsLog() {
        electWithTierWhoseBatchesEndAt(1);

        assertThat(broker.partition().isLeader()).isTrue();
        assertThat(broker.values()).containsExactly("first epoch", "a", "b", "after the tier");
        assertThat(broker.hazards.all()).isEmpty();
    }

    @Test
    void aLeaderThatDivergesBeforeTheGapRestartsAtTheTiersEnd() {
        electWithTierWhoseBatchesEndAt(2);

        assertThat(broker.partition().isLeader()).isTrue();
        assertThat(broker.partition().log().view().localLogStartOffset()).isEqualTo(TIER_END);
        assertThat(broker.partition().logEndOffset()).isEqualTo(TIER_END);
    }

    @Test
    void aFollowerThatEndsWithTheTierInAnEpochWithoutRecordsCatchesUp() {
        cluster.pass(1200);
        elect();
        Broker next = Objects.requireNonNull(cluster.brokers.get(2));
        next.partition().log().advanceLogStartOffset(4);
        useTier(new TierPointer(1, 0, 4, 1, 100, "manifest"), 4);
        cluster.lead(2, List.of(2));
        cluster.settle();

        next.produce("new");
        cluster.pass(2000);

        assertThat(broker.values()).containsExactly("new");
        assertThat(cluster.partitionState().isr()).contains(1);
        assertThat(broker.hazards.all()).isEmpty();
    }

    /// A log that was not open has its last epoch from the journal, and drops it once it is loaded.
    @Test
    void aFollowerThatDropsItsEpochWithoutRecordsMeanwhileCatchesUp() {
        cluster.pass(1200);
        elect();
        Broker next = Objects.requireNonNull(cluster.brokers.get(2));
        next.partition().log().advanceLogStartOffset(4);
        broker.partition().log().advanceLogStartOffset(4);
        useTier(new TierPointer(1, 0, 4, 1, 100, "manifest"), 4);
        duringDownload = () -> broker.partition().log().truncateTo(4);
        cluster.lead(2, List.of(2));
        cluster.settle();

        next.produce("new");
        cluster.pass(2000);

        assertThat(broker.values()).containsExactly("new");
        assertThat(cluster.partitionState().isr()).contains(1);
    }

    @Test
    void aReplacedLeaderCopiesItsUncommittedRecordsBeforeItRestartsAtTheTiersEnd() throws IOException {
        cluster.pass(1200);
        cluster.lead(1, List.of(1, 2));
        cluster.pass(600);
        Broker next = Objects.requireNonNull(cluster.brokers.get(2));
        next.flush();
        next.crash(false);
        broker.produce("uncommitted");
        broker.crash(false);
        next.restart();
        cluster.lead(2, List.of(2));
        cluster.settle();
        List.of("c", "d").forEach(next::produce);
        cluster.settle();
        next.partition().log().advanceLogStartOffset(6);

        broker.restart();
        useTier(new TierPointer(1, 0, 6, cluster.partitionState().leaderEpoch(), 100, "manifest"), 6);
        cluster.lead(2, List.of(2));
        cluster.pass(2000);

        assertThat(broker.partition().log().view().localLogStartOffset()).isEqualTo(6);
        assertThat(broker.storage.list(Path.of("/data"))).anyMatch(name -> name.startsWith("t-0.discarded"));
    }

    @Test
    void anElectionInsideAFormerTierWaitsUntilItsResetSucceeds() {
        var resets = useFormerTier(new TierPointer(2, 9, 9, -1, 0, "manifest"));
        elect();
        resets.getLast().completeExceptionally(new IOException("no controller"));
        cluster.settle();
        assertThat(broker.partition().isLeader()).isFalse();

        resets.getLast().complete(null);
        cluster.settle();

        assertThat(broker.partition().isLeader()).isTrue();
    }

    @Test
    void aLogWithAnotherEpochResetsAFormerTierAlthoughItCannotBeRead() throws IOException {
        broker.storage.failReadsAt(Path.of("/data/t-0/00000000000000000000.log"), 0);
        var resets = useFormerTier(new TierPointer(2, 0, TIER_END, 0, 100, "manifest"));
        elect();

        assertThat(resets).hasSize(1);
        assertThat(broker.partition().isLeader()).isFalse();
    }

    /// @return the requests to reset it
    private List<CompletableFuture<Void>> useFormerTier(TierPointer pointer) {
        var forever = new RetentionPolicy(-1, -1, false, 0);
        cluster.tier = new TierSettings(false, true, true, forever, forever, Map.of(0, pointer));
        var resets = new ArrayList<CompletableFuture<Void>>();
        broker.readTierFrom((RemoteLog) Proxy.newProxyInstance(
                RemoteLog.class.getClassLoader(), new Class<?>[] {RemoteLog.class}, (_, method, _) -> {
                    assertThat(method.getName()).isEqualTo("resetPointer");
                    resets.add(new CompletableFuture<>());
                    return resets.getLast();
                }));
        return resets;
    }

    private void electWithTierWhoseBatchesEndAt(long batchesEnd) {
        useTier(new TierPointer(1, 0, TIER_END, 0, 100, "manifest"), batchesEnd);
        elect();
        var tier = broker.partition().tier();
        tier.resumeElection(tier.pointer(), broker.partition().leaderEpoch());
        cluster.settle();
    }

    private void useTier(TierPointer pointer, long batchesEnd) {
        var forever = new RetentionPolicy(-1, -1, false, 0);
        cluster.tier = new TierSettings(true, true, false, forever, forever, Map.of(0, pointer));
        broker.readTierFrom((RemoteLog) Proxy.newProxyInstance(
                RemoteLog.class.getClassLoader(), new Class<?>[] {RemoteLog.class}, (proxy, method, arguments) -> {
                    assertThat(method.getName()).isEqualTo("end");
                    duringDownload.run();
                    return CompletableFuture.completedFuture(
                            new RemoteLog.End(batchesEnd, ByteBuffer.allocate(0), null));
                }));
    }

    private void elect() {
        cluster.lead(1, List.of(1));
        cluster.settle();
    }
}
