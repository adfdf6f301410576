package io.moldau.log.clean;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.producer.CompletedTransaction;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Random;
import java.util.TreeSet;

class AbortsByStartTest {
    @Seeds(count = 20)
    void eachTransactionComesAtItsFirstOffsetWhateverTheWindow(long seed) throws IOException {
        var random = new Random(seed);
        var storage = new SimulatedStorage(new MockTime(), random);
        Path directory = Path.of("/data");
        storage.createDirectories(directory);
        var segments = new ArrayList<LogSegment>();
        var open = new HashMap<Integer, Long>();
        var starts = new TreeSet<Long>();
        for (long offset = 0; offset < 1_000; offset++) {
            if (offset % 300 == 0) {
                segments.add(LogSegment.create(storage, directory, offset, 0));
            }
            // Producer 9 has long transactions.
            int producer = random.nextInt(100) == 0 ? 9 : random.nextInt(4);
            Long first = open.remove(producer);
            if (first == null) {
                open.put(producer, offset);
            } else if (random.nextInt(4) > 0) {
                long stable = open.values().stream().min(Long::compare).orElse(offset + 1);
                segments.getLast().addAborted(new CompletedTransaction(producer, first, offset, true), stable);
                starts.add(first);
            }
        }

        var aborts = new AbortsByStart(segments, 1 + random.nextInt(20));
        var found = new ArrayList<Long>();
        for (long offset = 0; offset < 1_000; offset++) {
            for (var entry = aborts.next(offset, offset); entry != null; entry = aborts.next(offset, offset)) {
                assertThat(entry.firstOffset()).isEqualTo(offset);
                found.add(offset);
            }
        }
        assertThat(found).isNotEmpty().containsExactlyElementsOf(starts);
    }
}
