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
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SourceLineageTest {
    private final SimulatedStore objects = new SimulatedStore("file:/backups", new Random(1), () -> 0, _ -> {});
    private final BackupStore store = new BackupStore(objects);
    private final List<String> notes = new ArrayList<>();

    @BeforeEach
    void productionAndItsDrill() throws StoreException {
        backUpTwice("production");
        restore("drill", "production");
        backUpTwice("drill");
    }

    @Test
    void restoredAndRecoveredClustersArePrunedWithTheirOrigin() throws Exception {
        var withoutCuts = new Uuid(1, 2);
        restore(withoutCuts.toString(), "production");
        SourceLineage.of("recovered", RestoreRecord.getDefaultInstance(), List.of(withoutCuts))
                .write(objects);
        backUpTwice("recovered");

        assertThat(prune("")).isEqualTo(new BackupPruning.Result(3, 3, 0, 0));
        assertThat(store.cuts()).containsExactly(cut("drill", 2), cut("production", 2), cut("recovered", 2));
    }

    @Test
    void besideAnUnrelatedClusterOnlyANamedSourceIsPruned() throws Exception {
        restore("other", "elsewhere");
        backUpTwice("other");

        assertThatThrownBy(() -> prune("")).hasMessageContaining("--source");
        assertThat(store.cuts()).hasSize(6);

        prune("production");
        assertThat(store.cuts()).hasSize(5).doesNotContain(cut("production", 1));
    }

    @Test
    void aDrillsJobDoesNotShortenProductionsHistory() throws Exception {
        BackupPruning.pruneRelated(store, "production", 8, 9, notes::add);

        prune("");
        assertThat(store.cuts()).contains(cut("production", 1)).doesNotContain(cut("drill", 1));
        assertThat(notes).singleElement().asString().contains("production", "--source");

        prune("production");
        assertThat(store.cuts()).doesNotContain(cut("production", 1));
        assertThat(new SourceRetention(objects, "production").amongSeveral(0, notes::add))
                .hasValue(1);
    }

    @Test
    void aSourceThatWasNeverPrunedByItselfKeepsAllItsCuts() throws Exception {
        objects.delete(List.of("retention/production/1"));

        prune("");
        assertThat(store.cuts()).contains(cut("production", 1)).doesNotContain(cut("drill", 1));
        assertThat(notes).singleElement().asString().contains("production is skipped");

        objects.delete(List.of("retention/drill/1"));
        assertThatThrownBy(() -> prune("")).hasMessageContaining("--source");
    }

    @Test
    void aSkippedSourceThatKeepsGrowingFailsTheJob() throws Exception {
        objects.delete(List.of("retention/drill/1"));
        store.write(BackupStore.CUTS, cut("drill", 9), SavedCut.getDefaultInstance());

        assertThatThrownBy(() -> prune("")).hasMessageContainingAll("Source drill", "--source");
        assertThat(store.cuts()).contains(cut("drill", 1)).doesNotContain(cut("production", 1));
    }

    @Test
    void aPruneOfSeveralSourcesStoresNoRetention() throws Exception {
        BackupPruning.pruneRelated(store, "", 365, 9, notes::add);

        assertThat(prune("").cuts()).isEqualTo(2);
    }

    @Test
    void aCorruptDrillIsReportedAndProductionIsPruned() throws Exception {
        objects.put(BackupStore.CUTS + cut("drill", 2).path(), new byte[20]);

        assertThatThrownBy(() -> prune("")).hasMessageContainingAll("1 of 2 sources", "Source drill", "checksum");
        assertThat(store.cuts()).containsExactly(cut("drill", 2), cut("drill", 1), cut("production", 2));
    }

    @Test
    void aRestoreDoesNotChooseBetweenRelatedSources() {
        assertThatThrownBy(() -> store.find("", 9)).hasMessageContainingAll("--source", "descends from production");
    }

    private BackupPruning.Result prune(String source) throws StoreException {
        return BackupPruning.pruneRelated(store, source, 1, 9, notes::add);
    }

    private void restore(String source, String from) throws StoreException {
        var restore = RestoreRecord.newBuilder().setCut(cut(from, 1).path()).build();
        SourceLineage.of(source, restore, List.of()).write(objects);
    }

    private void backUpTwice(String source) throws StoreException {
        store.write(BackupStore.CUTS, cut(source, 1), SavedCut.getDefaultInstance());
        store.write(BackupStore.CUTS, cut(source, 2), SavedCut.getDefaultInstance());
        new SourceRetention(objects, source).store(1, notes::add);
    }

    private static CutName cut(String source, long timeMs) {
        return new CutName(source, timeMs, "00000000000000aa");
    }
}
