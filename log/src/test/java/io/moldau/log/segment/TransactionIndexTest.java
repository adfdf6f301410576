package io.moldau.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.producer.CompletedTransaction;
import io.moldau.log.segment.TransactionIndex.Entry;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TransactionIndexTest {
    private static final Path FILE = Path.of("/data/txnindex");

    private final SimulatedStorage storage = new SimulatedStorage(new MockTime(), new Random(1));

    @Seeds(count = 5)
    void agreesWithAList(long seed) throws IOException {
        var random = new Random(seed);
        storage.createDirectories(Path.of("/data"));
        var index = new TransactionIndex(storage, FILE);
        var expected = new ArrayList<Entry>();
        long end = 0;
        for (int step = 0; step < 1_500; step++) {
            switch (random.nextInt(200)) {
                case 0 -> index.releaseMemory();
                case 1 -> {
                    index.close();
                    index = new TransactionIndex(storage, FILE);
                }
                case 2 -> {
                    long bound = Math.max(0, end - random.nextInt(300));
                    index.truncateTo(bound);
                    expected.removeIf(it -> it.lastOffset() >= bound);
                    end = bound;
                }
                default -> {
                    long marker = end + 1 + random.nextInt(3);
                    index.prepareAppend();
                    index.append(new CompletedTransaction(step, end, marker, true), marker + 1);
                    expected.add(new Entry(step, end, marker, marker + 1));
                    end = marker + 1;
                }
            }
            long from = end - random.nextInt(random.nextBoolean() ? 120 : 3_000);
            assertThat(index.entriesFrom(from))
                    .isEqualTo(expected.stream()
                            .filter(it -> it.lastOffset() >= from)
                            .toList());
            assertThat(index.digest(from))
                    .isEqualTo(expected.stream()
                            .filter(it -> it.lastOffset() < from)
                            .mapToLong(Entry::digest)
                            .sum());
        }
        assertThat(index.isUnchanged()).isTrue();
        assertThat(TransactionIndex.parse(FILE, storage.readAll(FILE))).isEqualTo(expected);
    }

    @Test
    void blocksGrowSoThatTheSummaryDoesNot() {
        var summary = AbortSummary.EMPTY;
        for (int i = 0; i < 100_000; i++) {
            summary = summary.plus(entry(i));
        }
        assertThat(summary.blocks()).hasSizeLessThan(512);
        long digest = 0;
        for (int i = 0; i < 100_000; i++) {
            int block = i / summary.blockEntries();
            assertThat(summary.blockOf(entry(i).lastOffset())).isEqualTo(block);
            digest += entry(i).digest();
            if (i % summary.blockEntries() == summary.entriesIn(block) - 1) {
                assertThat(summary.digestOf(block)).isEqualTo(digest);
                digest = 0;
            }
        }
    }

    private static Entry entry(long i) {
        return new Entry(7, 2 * i, 2 * i + 1, 2 * i + 2);
    }
}
