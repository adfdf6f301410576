package io.moldau.broker.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.store.SimulatedStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.message.SavedCut;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A cut a day, oldest first. A letter names its activation, and a capital is an incomplete cut. At `|`, a backup
/// marks the cut before its own. All cuts have the same records, so only the marks are evidence.
class ForkMarksTest {
    private static final String SOURCE = "source";
    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);

    private long nowMs;
    private final SimulatedStore objects = new SimulatedStore("file:/backups", new Random(1), () -> nowMs, _ -> {});
    private final BackupStore store = new BackupStore(objects);
    private final ForkMarks marks = new ForkMarks(store, SOURCE);
    private final List<CutName> written = new ArrayList<>();

    @ParameterizedTest(name = "{2}")
    @CsvSource(textBlock = """
            aac|bbb,          aac..b,         the cuts before a fork stay for a week
            aac|bbbbbbbbb,    ..c........b,   then only the last one stays
            aaC|bbbbbbbbb,    .aC........b,   an incomplete one stays with the complete one before it
            aa|bb|ccccccccc,  .a.b........c,  each history keeps its last cut
            aabbcc,           .....c,         elections are one history
            """)
    void aDailyPruneKeepsAnotherHistory(String cuts, String kept, String why) throws Exception {
        int fork = cuts.indexOf('|');
        for (int i = 0; i < cuts.length(); i++) {
            if (write(cuts, i) && i > fork) {
                new BackupPruning(store, SOURCE).pruneKeepingDiverged(nowMs, nowMs, _ -> {});
            }
        }

        assertThat(remaining(cuts.replace("|", ""))).as(why).isEqualTo(kept);
    }

    @ParameterizedTest(name = "{3}")
    @CsvSource(textBlock = """
            aa|b,             2,  1,   a copy's cut follows the original's last one
            aa|bbbbbbbbbbbb,  13, 1,   the fork is older than a week
            aa|bcdef012345,   12, 1,   many elections have followed
            aA|B,             2,  1,   both cuts are incomplete
            abc|d,            1,  0,   a point in time before the other history ends
            aabbcc,           5,  '',  elections are one history
            """)
    void aRestoreMustChoose(String cuts, int chosen, String firstRival, String why) throws Exception {
        write(cuts);

        List<CutName> rivals =
                RivalCuts.of(store, written.get(chosen), store.cuts()).others();

        assertThat(rivals.isEmpty() ? "" : "" + written.indexOf(rivals.getFirst()))
                .as(why)
                .isEqualTo(firstRival);
    }

    @Test
    void aRestoreNeedsNoChoiceAMonthAfterTheFork() throws Exception {
        write("aa|" + "b".repeat(31));

        assertThat(RivalCuts.of(store, written.get(31), store.cuts()).others()).containsExactly(written.get(1));
        assertThat(RivalCuts.of(store, written.get(32), store.cuts()).others()).isEmpty();
    }

    @Test
    void aHistoryEndsWithACutThatWasStoredWhileTheOtherBackupRan() throws Exception {
        write("aaab");
        marks.add(written.get(1));

        assertThat(RivalCuts.among(store, store.cuts()).others()).containsExactly(written.get(2));
    }

    @Test
    void aPruneThatNamesItsSourceEndsTheOtherHistory() throws Exception {
        write("aa|bb");
        var pruning = new BackupPruning(store, SOURCE);

        pruning.prune(written.get(1).timeMs(), nowMs);
        marks.deleteUnused(Assertions::fail);
        assertThat(RivalCuts.among(store, store.cuts()).others()).containsExactly(written.get(1));

        pruning.prune(written.get(2).timeMs(), nowMs);
        assertThat(RivalCuts.among(store, store.cuts()).others()).isEmpty();
        marks.deleteUnused(Assertions::fail);
        assertThat(objects.keys()).allMatch(key -> key.startsWith(BackupStore.CUTS));
    }

    private void write(String cuts) throws StoreException {
        for (int i = 0; i < cuts.length(); i++) {
            write(cuts, i);
        }
    }

    /// @return whether the character is a cut
    private boolean write(String cuts, int index) throws StoreException {
        char letter = cuts.charAt(index);
        if (letter == '|') {
            return false;
        }
        nowMs += DAY_MS;
        if (index > 0 && cuts.charAt(index - 1) == '|') {
            marks.add(written.getLast());
        }
        var name = new CutName(
                SOURCE, nowMs, String.valueOf(Character.toLowerCase(letter)).repeat(8) + "00000000");
        written.add(Character.isUpperCase(letter) ? name.asIncomplete() : name);
        store.write(BackupStore.CUTS, written.getLast(), SavedCut.getDefaultInstance());
        return true;
    }

    private String remaining(String all) throws StoreException {
        var left = new StringBuilder(".".repeat(all.length()));
        store.cuts().stream().map(written::indexOf).forEach(day -> left.setCharAt(day, all.charAt(day)));
        return left.toString();
    }
}
