package io.moldau.broker.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.MoldauVersion;
import io.moldau.log.piece.Pieces;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.SimulatedStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.message.SavedChain;
import io.moldau.metadata.message.SavedCut;
import io.moldau.metadata.message.SavedPage;
import io.moldau.metadata.message.SavedRange;
import io.moldau.metadata.message.SavedStalePartition;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackupPruningTest {
    private static final String SOURCE = "source";
    private static final String ENDED = "00000000000000aa";
    private static final String RUNNING = "00000000000000bb";
    private static final String PREFIX = BackupStore.prefix(SOURCE, SavedChain.getDefaultInstance());

    private final SimulatedStore objects = new SimulatedStore("file:/backups", new Random(1), () -> 0, _ -> {});
    private final BackupStore store = new BackupStore(objects);

    @Test
    void olderCutsStayIfTheNewestIsCorrupt() throws Exception {
        cut(1, 0, page(0));
        CutName newest = cut(2, 1, page(1));
        objects.put(BackupStore.CUTS + newest.path(), new byte[20]);
        refusesAndDeletesNothing("checksum is wrong");
    }

    @Test
    void olderCutsStayIfTheNewestLacksAPiece() throws Exception {
        cut(1, 0, page(0));
        cut(2, 1, page(1));
        objects.delete(List.of(Pieces.recordsKey(PREFIX + "1-" + ENDED)));
        refusesAndDeletesNothing("create --full");
    }

    @Test
    void olderCutsStayIfAPieceOfTheNewestIsTruncated() throws Exception {
        cut(1, 0, page(0));
        cut(2, 1, page(1));
        objects.put(Pieces.recordsKey(PREFIX + "1-" + ENDED), new byte[0]);
        refusesAndDeletesNothing("missing or truncated");
    }

    @Test
    void recordsStayIfNoCutIsListed() throws Exception {
        store.delete(BackupStore.CUTS, cut(1, 0, page(0)));
        refusesAndDeletesNothing("has no backup");
    }

    @Test
    void aCutWithStalePartitionsHasAVersionThatEarlierReleasesRefuse() throws Exception {
        var name = new CutName(SOURCE, 1, ENDED).asIncomplete();
        SavedCut cut = SavedCut.newBuilder()
                .addStale(SavedStalePartition.getDefaultInstance())
                .build();
        store.write(BackupStore.CUTS, name, cut, MoldauVersion.LEVEL_13);

        assertThat(store.readForRestore(name, MoldauVersion.LEVEL_13)).isEqualTo(cut);
        assertThatThrownBy(() -> store.readForRestore(name, MoldauVersion.LEVEL_12))
                .hasMessageContaining("needs level 13");
    }

    @Test
    void theLastCompleteCutOfAnotherHistoryStaysWithItsRecords() throws Exception {
        cutEndingAt(new CutName(SOURCE, 1, ENDED), 5);
        CutName complete = cutEndingAt(new CutName(SOURCE, 2, ENDED), 6);
        cutEndingAt(new CutName(SOURCE, 3, ENDED).asIncomplete(), 7);
        CutName incomplete = cutEndingAt(new CutName(SOURCE, 4, ENDED).asIncomplete(), 8);
        objects.put(BackupStore.CUTS + new CutName(SOURCE, 5, ENDED).path(), new byte[20]);
        cutEndingAt(new CutName(SOURCE, 6, ENDED), 3);
        CutName newest = cutEndingAt(new CutName(SOURCE, 7, ENDED), 3);
        var warnings = new ArrayList<String>();

        new BackupPruning(store, SOURCE).pruneKeepingDiverged(9, 9, warnings::add);

        assertThat(warnings)
                .satisfiesExactly(
                        it -> assertThat(it)
                                .contains(Instant.ofEpochMilli(incomplete.timeMs())
                                        .toString()),
                        it -> assertThat(it)
                                .contains(
                                        Instant.ofEpochMilli(complete.timeMs()).toString()));
        assertThat(store.cuts()).containsExactly(newest, incomplete, complete);
        assertThat(objects.keys()).containsAll(Pieces.keys(PREFIX + "5-" + ENDED));
    }

    @Test
    void anEarlierDrillsCutDoesNotDisplaceTheOriginals() throws Exception {
        cutEndingAt(new CutName(SOURCE, 1, ENDED), 8);
        CutName original = cutEndingAt(new CutName(SOURCE, 2, ENDED), 9);
        CutName firstDrill = cutEndingAt(new CutName(SOURCE, 3, ENDED), 5);
        CutName secondDrill = cutEndingAt(new CutName(SOURCE, 4, ENDED), 3);

        new BackupPruning(store, SOURCE).pruneKeepingDiverged(9, 9, _ -> {});

        assertThat(store.cuts()).containsExactly(secondDrill, firstDrill, original);
    }

    private CutName cutEndingAt(CutName name, long endOffset) throws StoreException {
        var chain = SavedChain.newBuilder().setEndOffset(endOffset).setNewest(page(endOffset - 1));
        store.write(
                BackupStore.CUTS, name, SavedCut.newBuilder().addChains(chain).build());
        return name;
    }

    private void refusesAndDeletesNothing(String message) {
        List<String> before = objects.keys();
        assertThatThrownBy(() -> new BackupPruning(store, SOURCE).prune(9, 9)).hasMessageContaining(message);
        assertThat(objects.keys()).isEqualTo(before);
    }

    @Test
    void unfinishedUploadsAreDiscardedUnlessTheirRunGoesOn() throws Exception {
        cut(1, 0, page(0));
        store.write(BackupStore.RUNNING, new CutName(SOURCE, 2, RUNNING), SavedCut.getDefaultInstance());
        objects.setFailureRate(1);
        for (String run : List.of(ENDED, RUNNING)) {
            while (!objects.unfinishedUploads().contains(PREFIX + run)) {
                assertThatThrownBy(() -> objects.put(PREFIX + run, new byte[1])).isInstanceOf(StoreException.class);
            }
        }
        objects.setFailureRate(0);
        new BackupPruning(store, SOURCE).prune(9, 9);
        assertThat(objects.unfinishedUploads()).containsExactly(PREFIX + RUNNING);
    }

    @Test
    void aBackupMayEndBetweenTheListingOfItsCheckpointAndTheRead() throws Exception {
        cut(1, 0, page(0));
        var checkpoint = new CutName(SOURCE, 2, ENDED);
        store.write(BackupStore.RUNNING, checkpoint, SavedCut.getDefaultInstance());
        SavedPage uploaded = page(1);
        BackupStore racing = watched(key -> {
            if (key.startsWith(BackupStore.RUNNING)) {
                cut(3, 1, uploaded);
                store.delete(BackupStore.RUNNING, checkpoint);
            }
        });
        assertThat(new BackupPruning(racing, SOURCE).prune(9, 9).objects()).isZero();
    }

    @Test
    void pagesThatCutsShareAreNotReadForEachCut() throws Exception {
        int cuts = 30;
        SavedPage page = page(0);
        for (int offset = 1; offset <= cuts; offset++) {
            String name = offset + BackupStore.PAGE_SUFFIX;
            store.writePage(PREFIX + name, page);
            page = page(offset).toBuilder()
                    .setOlder(SavedRange.newBuilder().setName(name).setEndOffset(offset))
                    .build();
            // A later cut may reach further down than an earlier one, after an unclean election.
            cut(offset, offset == 20 ? 0 : 1, page);
        }
        var reads = new ArrayList<String>();
        assertThat(new BackupPruning(watched(reads::add), SOURCE).prune(0, 0).objects())
                .isZero();
        assertThat(reads)
                .filteredOn(key -> key.endsWith(BackupStore.PAGE_SUFFIX))
                .hasSizeLessThan(3 * cuts);
    }

    @Test
    void aVerificationDoesNotCallAPrunedCutCorrupt() throws Exception {
        CutName old = cut(1, 0, page(0));
        cut(2, 1, page(1));
        BackupStore racing = watched(key -> {
            if (key.startsWith(BackupStore.DATA)) {
                new BackupPruning(store, SOURCE).prune(9, 9);
            }
        });
        assertThatThrownBy(() -> new BackupVerification(racing, _ -> {}).verify(old))
                .hasMessageContaining("was pruned");
    }

    @Test
    void aRestoreKeepsItsCutUntilItEnds() throws Exception {
        CutPin pin = pinOfAnOldCut();
        SavedCut cut = pin.read();

        assertThat(new BackupPruning(store, SOURCE).prune(9, 9)).isEqualTo(new BackupPruning.Result(1, 1, 0, 0));
        assertThat(pin.read()).isEqualTo(cut);

        pin.delete();
        assertThat(new BackupPruning(store, SOURCE).prune(9, 9).objects()).isEqualTo(2);
        assertThatThrownBy(pin::read).hasMessageContaining(BackupStore.CUTS);
    }

    @Test
    void aRestoreKeepsItsCutHoweverLongItTakes() throws Exception {
        CutPin pin = pinOfAnOldCut();
        SavedCut cut = pin.read();

        assertThat(new BackupPruning(store, SOURCE)
                        .prune(9, Duration.ofDays(365).toMillis())
                        .objects())
                .isZero();
        assertThat(pin.read()).isEqualTo(cut);
    }

    @Test
    void aRestoreDoesNotBeginWithACutThatWasPrunedBeforeItsPin() throws Exception {
        CutName old = cut(1, 0, page(0));
        cut(2, 1, page(1));
        SavedCut read = store.read(old);
        new BackupPruning(store, SOURCE).prune(9, 9);

        assertThatThrownBy(() -> new CutPin(store, old, "new").write(read, MoldauVersion.LATEST))
                .hasMessageContaining("was just pruned");
        assertThat(objects.keys()).noneMatch(key -> key.startsWith(BackupStore.RESTORING));
    }

    @Test
    void aPinThatCannotBeFollowedIsNamed() throws Exception {
        var lost = SavedRange.newBuilder().setName("lost.page").setEndOffset(1);
        CutName old = cut(1, 0, page(1).toBuilder().setOlder(lost).build());
        cut(2, 2, page(2));
        new CutPin(store, old, "new").write(store.read(old), MoldauVersion.LATEST);

        assertThatThrownBy(() -> new BackupPruning(store, SOURCE).prune(9, 9))
                .hasMessageContainingAll("lost.page", "delete '" + BackupStore.RESTORING + old.path() + "-new'");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 7})
    void objectsArePrunedInRangesOfAnySize(int maxObjects) throws Exception {
        CutName pinned = wideCut(1);
        new CutPin(store, pinned, "new").write(store.read(pinned), MoldauVersion.LATEST);
        wideCut(3);
        wideCut(4);
        store.write(BackupStore.RUNNING, new CutName(SOURCE, 5, RUNNING), SavedCut.getDefaultInstance());
        objects.put(PREFIX + "5-" + RUNNING, new byte[1]);
        var needed = new ArrayList<>(objects.keys());
        needed.remove(BackupStore.CUTS + pinned.path());
        wideCut(2);
        BackupStore bounded =
                intercepted("delete", keys -> assertThat((List<?>) keys).hasSizeLessThanOrEqualTo(maxObjects));

        assertThat(new BackupPruning(bounded, SOURCE, maxObjects).prune(3, 9).objects())
                .isEqualTo(9);
        assertThat(objects.keys()).isEqualTo(needed);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 7})
    void nothingIsDeletedIfAnyRangeLacksAnObjectOfTheNewestCut(int maxObjects) throws Exception {
        wideCut(2);
        List<ObjectStore.Entry> needed = objects.list(BackupStore.DATA, "", 100);
        wideCut(1);
        for (ObjectStore.Entry lost : needed) {
            wideCut(2);
            objects.delete(List.of(lost.key()));
            List<String> before = objects.keys();

            assertThatThrownBy(() -> new BackupPruning(store, SOURCE, maxObjects).prune(9, 9))
                    .isInstanceOf(StoreException.class);
            assertThat(objects.keys()).isEqualTo(before);
        }
    }

    @Test
    void aBackupBetweenTwoRangesKeepsItsObjects() throws Exception {
        wideCut(1);
        BackupStore racing = intercepted("delete", _ -> wideCut(2));

        assertThat(new BackupPruning(racing, SOURCE, 2).prune(9, 9).objects()).isZero();
    }

    @Test
    void aVerificationReadsSharedPiecesOnceAndRemembersOnlyThePreviousCut() throws Exception {
        SavedPage full = page(0).toBuilder().mergeFrom(page(1)).build();
        store.writePage(PREFIX + "2.page", full);
        SavedPage next = page(2).toBuilder()
                .setOlder(SavedRange.newBuilder().setName("2.page").setEndOffset(2))
                .build();
        var reads = new ArrayList<String>();
        var verification = new BackupVerification(watched(reads::add), _ -> {});

        for (CutName cut : List.of(cut(1, 0, page(0)), cut(2, 0, next), cut(3, 0, next), cut(4, 2, next))) {
            verification.verify(cut);
        }
        assertThat(reads)
                .doesNotHaveDuplicates()
                .filteredOn(key -> key.endsWith(".index"))
                .hasSize(3);

        reads.clear();
        verification.verify(cut(5, 0, next));
        assertThat(reads).filteredOn(key -> key.endsWith(".index")).hasSize(3);
    }

    @Test
    void aVerificationCountsMoreProblemsThanItNames() throws Exception {
        var lost = SavedPage.newBuilder();
        for (int i = 0; i <= BackupVerification.MAX_NAMED_PROBLEMS; i++) {
            lost.addPiecesBuilder().setName("lost" + i).setEndOffset(i + 1L);
        }
        var verification = new BackupVerification(store, _ -> {});

        verification.verify(cut(1, 0, lost.build()));

        assertThat(verification.problems().size()).isEqualTo(BackupVerification.MAX_NAMED_PROBLEMS);
        assertThat(verification.problemCount()).isEqualTo(lost.getPiecesCount());
    }

    /// A cut that shares nothing, with a page and its piece in each of three partitions.
    private CutName wideCut(long timeMs) throws StoreException {
        var cut = SavedCut.newBuilder();
        for (int partition : List.of(0, 1, 10)) {
            var chain = cut.addChainsBuilder().setPartition(partition);
            String prefix = BackupStore.prefix(SOURCE, chain.build());
            store.writePage(prefix + timeMs + ".page", page(prefix, timeMs));
            chain.getNewestBuilder().getOlderBuilder().setName(timeMs + ".page").setEndOffset(timeMs + 1);
        }
        var name = new CutName(SOURCE, timeMs, ENDED);
        store.write(BackupStore.CUTS, name, cut.build());
        return name;
    }

    private CutPin pinOfAnOldCut() throws StoreException {
        CutName old = cut(1, 0, page(0));
        cut(2, 1, page(1));
        var pin = new CutPin(store, old, "new");
        pin.write(store.read(old), MoldauVersion.LATEST);
        return pin;
    }

    private interface Watcher<T> {
        void before(T firstArgument) throws StoreException;
    }

    private BackupStore watched(Watcher<String> reads) {
        return intercepted("get", key -> reads.before((String) key));
    }

    private BackupStore intercepted(String operation, Watcher<Object> watcher) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (method.getName().equals(operation)) {
                watcher.before(arguments[0]);
            }
            try {
                return method.invoke(objects, arguments);
            } catch (InvocationTargetException e) {
                throw e.getTargetException();
            }
        };
        return new BackupStore((ObjectStore)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {ObjectStore.class}, handler));
    }

    /// A page with one new piece, of that offset.
    private SavedPage page(long offset) throws StoreException {
        return page(PREFIX, offset);
    }

    private SavedPage page(String prefix, long offset) throws StoreException {
        String name = offset + "-" + ENDED;
        for (String key : Pieces.keys(prefix + name)) {
            objects.put(key, new byte[1]);
        }
        return SavedPage.newBuilder()
                .addPieces(SavedRange.newBuilder()
                        .setName(name)
                        .setBaseOffset(offset)
                        .setEndOffset(offset + 1)
                        .setBytes(1))
                .build();
    }

    private CutName cut(long timeMs, long startOffset, SavedPage newest) throws StoreException {
        var name = new CutName(SOURCE, timeMs, ENDED);
        var chain = SavedChain.newBuilder().setStartOffset(startOffset).setNewest(newest);
        store.write(
                BackupStore.CUTS, name, SavedCut.newBuilder().addChains(chain).build());
        return name;
    }
}
