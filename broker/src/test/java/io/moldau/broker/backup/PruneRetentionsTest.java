package io.moldau.broker.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.store.SimulatedStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.message.SavedCut;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A cut a day, each in an activation of its own. Up to day 40, a daily prune has kept 30 days.
class PruneRetentionsTest {
    private static final String SOURCE = "source";
    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);

    private long nowMs;
    private final SimulatedStore objects = new SimulatedStore("file:/backups", new Random(1), () -> nowMs, _ -> {});
    private final BackupStore store = new BackupStore(objects);
    private final PruneRetentions retentions = new PruneRetentions(objects, SOURCE);
    private final List<String> warnings = new ArrayList<>();

    @BeforeEach
    void runTheOriginal() throws Exception {
        runUntil(40, 30);
    }

    @Test
    void anUnchangedRetentionDeletesOnTime() throws Exception {
        assertThat(days()).isEqualTo(range(10, 40));
        assertThat(warnings).isEmpty();
    }

    @Test
    void aShorterJobBesideTheOriginalsDeletesNoMore() throws Exception {
        for (int day = 41; day <= 90; day++) {
            runUntil(day, 0);
            assertThat(days()).isEqualTo(range(day - 30, day));
            prune(30);
        }
        assertThat(warnings).hasSize(50).allMatch(it -> it.contains("--keep-days 30") && it.contains("--source"));
    }

    @Test
    void aShorterRetentionAppliesAfterAWeek() throws Exception {
        runUntil(46, 2);
        assertThat(days()).isEqualTo(range(16, 46));

        warnings.clear();
        runUntil(47, 2);
        assertThat(days()).isEqualTo(range(45, 47));
        assertThat(warnings).isEmpty();
        assertThat(objects.keys()).contains("keep-days/source/2").doesNotContain("keep-days/source/30");
    }

    @Test
    void oneMistypedRetentionDelaysTheJobForAWeekOnly() throws Exception {
        prune(36_500);

        runUntil(47, 30);

        assertThat(days()).isEqualTo(range(17, 47));
    }

    @Test
    void aLongerRetentionOfAPruneThatNamesItsSourceChangesNothing() {
        retentions.shortenTo(36_500, warnings::add);

        assertThat(objects.keys())
                .filteredOn(key -> key.startsWith("keep-days/"))
                .containsExactly("keep-days/source/30");
    }

    @Test
    void aStoreThatRefusesDeletionsCausesOnlyAWarning() {
        objects.setRefusesDeletions(true);

        retentions.shortenTo(2, warnings::add);

        assertThat(warnings).singleElement().asString().contains("stays recorded");
    }

    @Test
    void aPruneThatNamesItsSourceShortensTheRetentionAtOnce() throws Exception {
        retentions.shortenTo(2, warnings::add);

        runUntil(41, 2);

        assertThat(days()).isEqualTo(range(39, 41));
        assertThat(warnings).isEmpty();
    }

    @Test
    void aStoreThatRefusesTheRecordCausesOnlyAWarning() {
        objects.setDown(true);

        retentions.record(30, nowMs, warnings::add);

        assertThat(warnings).singleElement().asString().contains("cannot record --keep-days");
    }

    private void runUntil(int lastDay, int keepDays) throws StoreException {
        while (nowMs < lastDay * DAY_MS) {
            nowMs += DAY_MS;
            var name =
                    new CutName(SOURCE, nowMs, "%08x".formatted(nowMs / DAY_MS).repeat(2));
            store.write(BackupStore.CUTS, name, SavedCut.getDefaultInstance());
            prune(keepDays);
        }
    }

    private void prune(int keepDays) throws StoreException {
        retentions.record(keepDays, nowMs, warnings::add);
        new BackupPruning(store, SOURCE).pruneKeepingDiverged(nowMs - keepDays * DAY_MS, nowMs, warnings::add);
    }

    private List<Long> days() throws StoreException {
        return store.cuts().reversed().stream()
                .map(cut -> cut.timeMs() / DAY_MS)
                .toList();
    }

    private static List<Long> range(long first, long last) {
        return LongStream.rangeClosed(first, last).boxed().toList();
    }
}
