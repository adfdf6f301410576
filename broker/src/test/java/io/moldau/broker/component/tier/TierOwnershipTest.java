package io.moldau.broker.component.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.log.store.SimulatedStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.image.MetadataHistory;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataPosition;
import io.moldau.metadata.image.MetadataRecovery;
import io.moldau.metadata.record.ClusterRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.testing.MockTime;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class TierOwnershipTest {
    private static final long DAY_MS = 86_400_000;

    private final MockTime time = new MockTime();
    private final SimulatedStore store =
            new SimulatedStore("file:/tier", new SplittableRandom(1), time::milliseconds, Runnable::run);
    private final MetadataImage shared = activated(TestImages.empty(), 1);

    private final class Broker {
        final Hazards hazards = new Hazards();
        MetadataImage image = shared;
        boolean registered = true;
        final TierOwnership ownership;

        Broker() {
            this(0);
        }

        Broker(long restartDelayMs) {
            var delay = new RestartDelay(restartDelayMs, time);
            ownership = new TierOwnership(
                    store, () -> image, () -> MetadataPosition.of(image), _ -> registered, delay, hazards, time);
        }

        Broker advance() {
            image = TestImages.apply(image, List.of(MetadataRecords.noOp()));
            return this;
        }

        boolean mayDeleteAfterCheck() throws StoreException {
            ownership.check();
            return ownership.mayDelete();
        }
    }

    private static MetadataImage activated(MetadataImage image, int id) {
        return TestImages.apply(image, List.of(MetadataHistory.activation(new Uuid(5, id), image.offset())));
    }

    private List<String> positions() {
        return store.keys().stream()
                .filter(key -> TierNames.positionOf(key) != null)
                .toList();
    }

    @Test
    void aCopyOfAStoppedClusterDeletesOnlyAfterTheDelay() throws StoreException {
        new Broker().ownership.check();
        Broker copy = new Broker(DAY_MS);
        copy.image = activated(shared, 2);
        time.advanceMillis(DAY_MS);

        assertThat(copy.mayDeleteAfterCheck())
                .as("the delay begins with its first position")
                .isFalse();
        time.advanceMillis(DAY_MS - 1);
        assertThat(copy.mayDeleteAfterCheck()).isFalse();
        time.advanceMillis(1);
        assertThat(copy.mayDeleteAfterCheck()).isTrue();
        assertThat(copy.hazards.all()).isEmpty();
    }

    @Test
    void theActivationThatACopyReplaysEndsNoDelay() throws StoreException {
        new Broker().ownership.check();
        Broker copy = new Broker(DAY_MS);
        copy.registered = false;

        assertThat(copy.mayDeleteAfterCheck()).isFalse();
    }

    @Test
    void aRollingRestartDelaysNoDeletion() throws StoreException {
        Broker running = new Broker();
        running.ownership.check();
        Broker restarted = new Broker(DAY_MS);
        restarted.image = activated(shared, 2);
        assertThat(restarted.mayDeleteAfterCheck()).isFalse();

        running.image = restarted.image;
        running.ownership.check();

        assertThat(restarted.mayDeleteAfterCheck()).isTrue();
        assertThat(store.keys()).as("one position and one owner").hasSize(2);
    }

    @Test
    void brokersOfOneClusterLeaveOnePosition() throws StoreException {
        Broker first = new Broker();
        Broker second = new Broker();
        assertThat(first.mayDeleteAfterCheck()).isTrue();
        assertThat(first.advance().mayDeleteAfterCheck()).isTrue();

        assertThat(second.mayDeleteAfterCheck()).as("while it lags").isFalse();
        assertThat(second.hazards.all()).isEmpty();
        assertThat(second.advance().ownership.mayDelete()).isTrue();

        second.ownership.check();
        assertThat(positions())
                .singleElement()
                .extracting(TierNames::positionOf)
                .isEqualTo(MetadataPosition.of(first.image));
    }

    @Test
    void neitherACopyNorItsOriginalDeletes() throws StoreException {
        Broker original = new Broker().advance();
        original.ownership.announce();
        Broker copy = new Broker();
        copy.image = activated(shared, 2);

        assertThat(copy.mayDeleteAfterCheck()).isFalse();
        assertThat(original.mayDeleteAfterCheck()).isFalse();

        assertThat(List.of(copy, original)).allMatch(it -> it.hazards.count(Hazard.TIER_STORE_SHARED) == 1);
        assertThat(positions()).hasSize(2);
    }

    @Test
    void aRecoveredClusterDeletesOnlyAfterAnOperatorHasRemovedItsPredecessorsPositions() throws StoreException {
        new Broker().ownership.announce();
        Broker recovered = new Broker();
        var recovery = new MetadataRecovery(
                List.of(shared.cluster().incarnation()), 1, shared.offset() + 1, 0, List.of(), List.of(), false);
        var identity = ClusterRecord.newBuilder()
                .setClusterId(MetadataRecords.id(shared.cluster().clusterId()))
                .setIncarnation(MetadataRecords.id(new Uuid(6, 6)))
                .build();
        recovered.image = activated(
                TestImages.apply(MetadataImage.EMPTY, List.of(MetadataRecords.of(identity), recovery.toRecord())), 2);
        assertThat(MetadataPosition.of(shared).relationOf(recovered.image))
                .isEqualTo(MetadataPosition.Relation.CONTAINS);

        assertThat(recovered.mayDeleteAfterCheck()).isFalse();
        assertThat(recovered.hazards.count(Hazard.TIER_STORE_SHARED)).isOne();

        store.delete(store.keys());
        assertThat(recovered.mayDeleteAfterCheck()).isTrue();
        assertThat(recovered.hazards.all()).isEmpty();
    }

    @Test
    void nothingIsDeletedWhileARecoveryIsUnfinished() throws StoreException {
        Broker broker = new Broker();
        assertThat(broker.mayDeleteAfterCheck()).isTrue();

        var recovery = new MetadataRecovery(List.of(), 1, shared.offset() + 1, 0, List.of(), List.of(), true);
        broker.image = TestImages.apply(shared, List.of(recovery.toRecord()));

        assertThat(broker.mayDeleteAfterCheck()).isFalse();
    }

    @Test
    void aPositionThatTheRemedyDeletedIsWrittenAgain() throws StoreException {
        Broker original = new Broker();
        original.ownership.check();
        List<String> own = positions();

        store.delete(own);

        assertThat(original.mayDeleteAfterCheck()).isTrue();
        assertThat(positions()).hasSize(1).isEqualTo(own);
    }

    @Test
    void aBrokerThatGetsNoMetadataTakesItsPeersForNoCopy() throws StoreException {
        new Broker().advance().ownership.announce();
        Broker behind = new Broker();
        behind.ownership.check();

        time.advanceMillis(600_000);

        assertThat(behind.mayDeleteAfterCheck()).isFalse();
        assertThat(behind.hazards.all()).isEmpty();
    }

    @Test
    void positionsDoNotPileUpWhileTheStoreRefusesDeletions() throws StoreException {
        Broker broker = new Broker();
        broker.ownership.check();
        store.setRefusesDeletions(true);

        for (int minute = 0; minute < 90; minute++) {
            broker.advance().ownership.announce();
            assertThatThrownBy(broker.ownership::check).isInstanceOf(StoreException.class);
            time.advanceMillis(60_000);
        }
        assertThat(positions()).hasSize(3);

        store.setRefusesDeletions(false);
        broker.ownership.check();
        assertThat(positions()).hasSize(1);
        broker.ownership.check();
        assertThat(positions()).map(TierNames::positionOf).containsExactly(MetadataPosition.of(broker.image));
    }

    @Test
    void aStoreMayRefuseToReplaceAPosition() throws StoreException {
        new Broker().ownership.announce();
        store.refuseReplacements();

        assertThat(new Broker().mayDeleteAfterCheck()).isTrue();
    }

    @Test
    void aPositionThatStaysATermAheadRaisesTheHazard() throws StoreException {
        MetadataPosition own = MetadataPosition.of(shared);
        var ahead = new MetadataPosition(own.incarnation(), new Uuid(5, 2), own.term() + 1, own.offset() + 9);
        store.put(TierNames.position(shared.tiers().storeId(), ahead), new byte[0]);
        Broker behind = new Broker();
        behind.ownership.check();

        time.advanceMillis(60_000);

        assertThat(behind.mayDeleteAfterCheck()).isFalse();
        assertThat(behind.hazards.count(Hazard.TIER_STORE_SHARED)).isOne();
    }

    @Test
    void aFailedCheckPermitsNothing() throws StoreException {
        Broker broker = new Broker();
        broker.ownership.check();
        store.setDown(true);

        assertThatThrownBy(broker.ownership::check).isInstanceOf(StoreException.class);

        assertThat(broker.ownership.mayDelete()).isFalse();
    }
}
