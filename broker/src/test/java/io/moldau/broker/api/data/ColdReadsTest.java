package io.moldau.broker.api.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.moldau.broker.replica.FileReads;
import io.moldau.broker.request.ColdReadCredit;
import io.moldau.wire.protocol.FileRecords;
import java.io.EOFException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class ColdReadsTest {

    private static final long MIB = 1 << 20;

    @Test
    void creditIsEarnedByFastReadsAndLostByOneSlowOne() {
        var credit = new ColdReadCredit();
        assertThat(credit.spend()).isFalse();
        for (int i = 0; i < 3; i++) {
            credit.measured(MIB, 500_000);
        }
        assertThat(credit.spend()).isFalse();
        credit.measured(MIB, 500_000);
        assertThat(credit.spend()).isTrue();
        credit.measured(MIB, 8_000_000);
        assertThat(credit.spend()).isFalse();
    }

    @Test
    void aSmallReadIsNotBlamedForItsFixedCost() {
        var credit = new ColdReadCredit();
        for (int i = 0; i < 4; i++) {
            credit.measured(100, 30_000);
        }
        assertThat(credit.spend()).isTrue();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aPrefetchLoadsEveryPageOfItsRegion(@TempDir Path folder) throws Exception {
        Path file = Files.write(folder.resolve("segment"), new byte[(int) (8 * MIB)]);
        try (var channel = FileChannel.open(file)) {
            channel.force(false);
            evict(file);
            var pages = channel.map(FileChannel.MapMode.READ_ONLY, 4 * MIB, MIB);
            assumeFalse(pages.isLoaded(), "this file system keeps its files in memory");

            FileReads.prefetch(new Region(channel, 4 * MIB, (int) MIB));

            assertThat(pages.isLoaded()).isTrue();
            assertThatThrownBy(() -> FileReads.prefetch(new Region(channel, 8 * MIB - 1, 2)))
                    .isInstanceOf(EOFException.class);
        }
    }

    /// Takes a file that is on the disk out of the page cache.
    static void evict(Path file) throws Exception {
        new ProcessBuilder("dd", "if=" + file, "iflag=nocache", "count=0")
                .start()
                .waitFor();
    }

    private record Region(FileChannel channel, long position, int sizeInBytes) implements FileRecords {
        @Override
        public Region retain() {
            return this;
        }

        @Override
        public void release() {}
    }

    @Test
    void creditRunsOut() {
        var credit = new ColdReadCredit();
        for (int i = 0; i < 4; i++) {
            credit.measured(MIB, 100_000);
        }
        int spent = 0;
        while (credit.spend()) {
            spent++;
        }
        assertThat(spent).isBetween(1, 1000);
    }
}
