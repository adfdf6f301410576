package io.moldau.broker.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.store.SimulatedStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.message.SavedChain;
import io.moldau.metadata.message.SavedCut;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A cut a day, oldest first. A letter names its activation, a capital is an incomplete cut, and a dot is no cut. All
/// cuts have the same records, so only the names are evidence.
class CutHistoriesTest {
    private static final String SOURCE = "source";
    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);

    private final BackupStore store =
            new BackupStore(new SimulatedStore("file:/backups", new Random(1), () -> 0, _ -> {}));

    @ParameterizedTest(name = "{4}")
    @CsvSource(textBlock = """
            aabbcddf,        0, .......f,        '', many failovers
            aaaabbb,         2, ....bbb,         '', a rollback
            aAaBbAb,         0, ......b,         '', incomplete cuts are no evidence
            aabab,           0, aabab,           3,  a copy beside its original
            aababbbbbbbbb,   0, ..ba........b,   3,  the original has stopped a week ago
            aabaaaaaaaaaa,   0, .ab.........a,   2,  a drill has ended a week ago
            ababAbbbbbbbb,   0, .ba.A.......b,   2,  the original's last cut is incomplete
            aaabbab.......b, 10, ..a.bab.......b, 5, each has its cut for the start of the retention
            abaccccccccc,    0, aba........c,    2 1, a failover may continue either
            """)
    void eachHistoryKeepsItsCuts(String before, int keepDays, String after, String rivals, String why)
            throws Exception {
        for (int day = 0; day < before.length(); day++) {
            write(day, before.charAt(day));
        }
        long nowMs = (before.length() - 1) * DAY_MS;

        for (int prunes = 0; prunes < 2; prunes++) {
            var warnings = new ArrayList<String>();
            new BackupPruning(store, SOURCE).pruneKeepingDiverged(nowMs - keepDays * DAY_MS, nowMs, warnings::add);

            assertThat(remaining(before)).as(why).isEqualTo(after);
            assertThat(warnings).hasSize(rivals.isEmpty() ? 0 : 1);
            assertThat(String.join(
                            " ", days(RivalCuts.among(store, store.cuts()).others())))
                    .isEqualTo(rivals);
        }

        new BackupPruning(store, SOURCE).prune(nowMs, nowMs);
        assertThat(store.cuts()).as("with --source").hasSize(1);
    }

    @ParameterizedTest(name = "{3}")
    @CsvSource(textBlock = """
            aba,   1, 0,  a copy's cut before the original's next one
            aabab, 2, 1,  the same after several cuts
            abca,  2, 1 0, the copy has had an election
            abacdc, 4, 2 1 3, an earlier drill
            abacd, 4, 2 1 3, the same while the second drill's cut is the newest
            aabab, 1, '', no other cut is that old
            ccdaba, 2, '', before the snapshot's activation
            aabbc, 3, '', failovers
            """)
    void aRestoreToAPointInTimeSeesLaterCuts(String cuts, int day, String rivals, String why) throws Exception {
        for (int i = 0; i < cuts.length(); i++) {
            write(i, cuts.charAt(i));
        }
        CutName chosen = store.cuts().reversed().get(day);

        assertThat(String.join(
                        " ", days(RivalCuts.of(store, chosen, store.cuts()).others())))
                .as(why)
                .isEqualTo(rivals);
    }

    @ParameterizedTest(name = "the original continues on day {0}")
    @ValueSource(ints = {3, 30})
    void aRestoreToAPointInTimeSeesALaterFork(int day) throws Exception {
        writeEndingAt(0, "a", 10);
        writeEndingAt(1, "b", 20);
        writeEndingAt(2, "c", 30);
        writeEndingAt(day, "d", 15);
        writeEndingAt(day + 9, "d", 40);
        CutName chosen = store.cuts().reversed().get(1);

        assertThat(days(RivalCuts.of(store, chosen, store.cuts()).others())).containsExactly("0");
    }

    @Test
    void manyElectionsDoNotHideTheOriginalsLastCut() throws Exception {
        String cuts = "010123456789";
        for (int day = 0; day < cuts.length(); day++) {
            write(day, cuts.charAt(day));
        }

        assertThat(RivalCuts.of(store, store.cuts().getFirst(), store.cuts()).describe())
                .contains("(activation 0000)");
    }

    @Test
    void anIncompleteCutIsOfferedAsSuch() throws Exception {
        for (int day = 0; day < 4; day++) {
            write(day, "abaA".charAt(day));
        }

        assertThat(RivalCuts.among(store, store.cuts()).describe())
                .contains("(activation aaaa; incomplete", "(activation bbbb)");
    }

    @Test
    void anOldOverlapDoesNotHideARollback() throws Exception {
        for (int day = 0; day < 3; day++) {
            write(day, "aba".charAt(day));
        }
        writeEndingAt(3, "c", 100);
        writeEndingAt(4, "d", 50);

        assertThat(days(RivalCuts.among(store, store.cuts()).others())).containsExactly("3", "2", "1");
    }

    @Test
    void aSecondRollbackDoesNotHideTheFirst() throws Exception {
        writeEndingAt(0, "a", 500);
        writeEndingAt(1, "b", 20);
        writeEndingAt(2, "c", 10);

        assertThat(days(RivalCuts.among(store, store.cuts()).others())).containsExactly("1", "0");
    }

    private void writeEndingAt(int day, String letter, long endOffset) throws StoreException {
        store.write(
                BackupStore.CUTS,
                new CutName(SOURCE, day * DAY_MS, letter.repeat(16)),
                SavedCut.newBuilder()
                        .addChains(SavedChain.newBuilder().setEndOffset(endOffset))
                        .build());
    }

    private void write(int day, char letter) throws StoreException {
        if (letter != '.') {
            String activation = String.valueOf(Character.toLowerCase(letter)).repeat(8);
            var name = new CutName(SOURCE, day * DAY_MS, activation + "%08x".formatted(day));
            store.write(
                    BackupStore.CUTS,
                    Character.isUpperCase(letter) ? name.asIncomplete() : name,
                    SavedCut.getDefaultInstance());
        }
    }

    private String remaining(String all) throws StoreException {
        var left = new StringBuilder(".".repeat(all.length()));
        days(store.cuts()).stream().map(Integer::valueOf).forEach(day -> left.setCharAt(day, all.charAt(day)));
        return left.toString();
    }

    private static List<String> days(List<CutName> cuts) {
        return cuts.stream().map(cut -> Long.toString(cut.timeMs() / DAY_MS)).toList();
    }
}
