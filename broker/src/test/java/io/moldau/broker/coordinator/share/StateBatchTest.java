package io.moldau.broker.coordinator.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

class StateBatchTest {

    private static List<StateBatch> draw(Random random, int count, int longest) {
        var batches = new ArrayList<StateBatch>();
        for (int i = 0; i < count; i++) {
            int first = random.nextInt(300);
            batches.add(new StateBatch(
                    first, first + random.nextInt(longest), (byte) (2 * random.nextInt(3)), (short) random.nextInt(3)));
        }
        return batches;
    }

    @Seeds
    void aLongListIsMergedAsAShortOneIs(long seed) {
        var random = new Random(seed);
        for (int round = 0; round < 200; round++) {
            List<StateBatch> before = StateBatch.mergeAll(List.of(), draw(random, 50, 6), -1);
            List<StateBatch> added = draw(random, random.nextInt(8), 1 + random.nextInt(80));
            long start = random.nextInt(-1, 100);
            assertThat(StateBatch.merge(before, added, start)).isEqualTo(StateBatch.mergeAll(before, added, start));
        }
    }
}
