package io.moldau.broker.component.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.MoldauVersion;
import io.moldau.metadata.message.SavedChain;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChainExpiryTest {
    @ParameterizedTest
    @CsvSource({"LEVEL_6, 0, 0, true", "LEVEL_6, 7, 0, true", "LEVEL_6, 7, 20, false", "LEVEL_5, 0, 0, false"})
    void aChainPassesRemovedOffsetsOnlyIfItsLeadersRecordedNoDroppedTombstone(
            MoldauVersion level, long atBeginning, long reported, boolean allowed) {
        ChainExpiry written = ChainExpiry.ofNewChain(level, atBeginning);
        var chain = SavedChain.newBuilder();
        chain.getNewestBuilder().addPiecesBuilder().setName("10" + written.mark() + "-3-00000000000000aa");

        ChainExpiry read = ChainExpiry.of(chain.build());

        assertThat(read).isEqualTo(written);
        assertThat(read.allowsRemovedOffsets(reported)).isEqualTo(allowed);
    }

    @ParameterizedTest
    @CsvSource({"1, 86399999, false", "86399999, 86400000, true", "86400000, 1, true"})
    void theFirstCutOfEachDayChecksForErasedKeys(long previousCutMs, long cutMs, boolean due) {
        assertThat(ChainExpiry.isCheckDue(previousCutMs, cutMs)).isEqualTo(due);
    }
}
