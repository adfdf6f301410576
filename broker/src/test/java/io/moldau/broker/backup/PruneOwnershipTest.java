package io.moldau.broker.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.Uuid;
import io.moldau.log.store.SimulatedStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.message.SavedCut;
import io.moldau.metadata.record.RestoreRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PruneOwnershipTest {
    private static final String PRODUCTION = new Uuid(1, 2).toString();
    private static final long NOTHING_EXPIRED = 1;
    private static final long FIRST_EXPIRED = 2;

    private final SimulatedStore objects = new SimulatedStore("file:/backups", new Random(1), () -> 0, _ -> {});
    private final BackupStore store = new BackupStore(objects);
    private final List<String> notes = new ArrayList<>();

    @BeforeEach
    void production() throws StoreException {
        backUpTwice(PRODUCTION);
        // Earlier releases wrote this. It permits nothing.
        objects.put("retention/" + PRODUCTION + "/1", new byte[0]);
    }

    @Test
    void theOnlyClusterOfAStoreNeedsNoOtherEvidence() throws Exception {
        restore(PRODUCTION, "removed");

        assertThat(choose(Optional.empty(), FIRST_EXPIRED)).contains(PRODUCTION);
        assertThat(notes).isEmpty();
    }

    @Test
    void aClusterWithoutCutsDoesNotPruneTheOnlySource() throws Exception {
        assertThatThrownBy(() -> choose(Optional.of("drill"), FIRST_EXPIRED))
                .hasMessageContainingAll("source drill", "has no backup");
        assertThat(choose(Optional.of("drill"), NOTHING_EXPIRED)).isEmpty();
    }

    @Test
    void afterARestoreHasBegunAPruneMustKnowItsCluster() throws Exception {
        restore("drill", PRODUCTION);

        assertThatThrownBy(() -> choose(Optional.empty(), FIRST_EXPIRED)).hasMessageContainingAll("drill", "--node");
        assertThat(choose(Optional.empty(), NOTHING_EXPIRED)).isEmpty();
        assertThat(notes).singleElement().asString().contains("warning", "--node");
        assertThat(choose(Optional.of(PRODUCTION), FIRST_EXPIRED)).contains(PRODUCTION);
    }

    @Test
    void besideAnUnrelatedClusterAPruneMustKnowItsOwn() throws Exception {
        backUpTwice("other");

        assertThatThrownBy(() -> choose(Optional.empty(), FIRST_EXPIRED)).hasMessageContaining("--source");
        assertThat(choose(Optional.of("other"), FIRST_EXPIRED)).contains("other");
    }

    @Test
    void aRecoveredClusterPrunesItselfAndNamesItsPredecessor() throws Exception {
        SourceLineage.of("recovered", RestoreRecord.getDefaultInstance(), List.of(Uuid.fromString(PRODUCTION)))
                .write(objects);
        backUpTwice("recovered");

        assertThat(choose(Optional.of("recovered"), FIRST_EXPIRED)).contains("recovered");
        assertThat(notes).singleElement().asString().contains(PRODUCTION, "--source");
    }

    @Test
    void aRestoreDoesNotChooseBetweenProductionAndItsDrill() throws Exception {
        restore("drill", PRODUCTION);
        backUpTwice("drill");

        assertThatThrownBy(() -> store.find("", 9)).hasMessageContainingAll("--source", "descends from " + PRODUCTION);
    }

    private Optional<String> choose(Optional<String> own, long sinceMs) throws StoreException {
        return PruneOwnership.read(store).choose(own, sinceMs, notes::add);
    }

    private void restore(String source, String from) throws StoreException {
        var restore = RestoreRecord.newBuilder().setCut(cut(from, 1).path()).build();
        SourceLineage.of(source, restore, List.of()).write(objects);
    }

    private void backUpTwice(String source) throws StoreException {
        store.write(BackupStore.CUTS, cut(source, 1), SavedCut.getDefaultInstance());
        store.write(BackupStore.CUTS, cut(source, 2), SavedCut.getDefaultInstance());
    }

    private static CutName cut(String source, long timeMs) {
        return new CutName(source, timeMs, "00000000000000aa");
    }
}
