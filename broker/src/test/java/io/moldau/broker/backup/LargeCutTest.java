package io.moldau.broker.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.Uuid;
import io.moldau.log.store.SimulatedStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.message.SavedChain;
import io.moldau.metadata.message.SavedCut;
import io.moldau.metadata.message.SavedRange;
import io.moldau.metadata.record.MetadataRecords;
import java.util.Collections;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Cuts in which every partition has ten billion records, and lists as many pieces as it may.
class LargeCutTest {
    private static final long OFFSET = 10_000_000_000L;
    private static final long NOW_MS = 1_800_000_000_000L;
    private static final CutName NAME = new CutName("source", NOW_MS, "00000000000000aa");

    private final BackupStore store =
            new BackupStore(new SimulatedStore("file:/backups", new Random(1), () -> 0, _ -> {}));

    @ParameterizedTest
    @ValueSource(ints = {8_192, 30_000, 100_000, 170_000})
    void itFitsTheSizeThatEveryReleaseReads(int partitions) throws Exception {
        store.write(BackupStore.CUTS, NAME, cut(partitions));

        assertThat(store.cuts()).containsExactly(NAME);
    }

    @Test
    void beyondThatTheErrorNamesTheRemedyAndIsNotRetried() {
        assertThatThrownBy(() -> store.write(BackupStore.CUTS, NAME, cut(250_000)))
                .hasMessageContainingAll("250000 partitions", "moldau.backup.exclude")
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.kind()).isEqualTo(StoreException.Kind.MISCONFIGURED));
    }

    private static SavedCut cut(int partitions) {
        String name = OFFSET + "-" + partitions + "-" + NAME.run();
        SavedRange piece = SavedRange.newBuilder()
                .setName(name)
                .setBaseOffset(OFFSET)
                .setEndOffset(OFFSET)
                .setBytes(8 << 20)
                .build();
        var chain = SavedChain.newBuilder()
                .setTopicId(MetadataRecords.id(Uuid.random(new Random(1))))
                .setPartition(100)
                .setStartOffset(OFFSET)
                .setEndOffset(OFFSET)
                .setLastEpoch(200)
                .setLeaderEpoch(200)
                .setCompleteMs(NOW_MS)
                .setBytes(1L << 40);
        chain.getNewestBuilder()
                .setOlder(SavedRange.newBuilder()
                        .setName(name + BackupStore.PAGE_SUFFIX)
                        .setEndOffset(OFFSET))
                .addAllPieces(Collections.nCopies(BackupStore.maxListedPieces(partitions), piece));
        return SavedCut.newBuilder()
                .addAllChains(Collections.nCopies(partitions, chain.build()))
                .build();
    }
}
