package io.moldau.log.recovery;

import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import io.moldau.testing.Seeds;
import io.moldau.testing.StagesFaults;

/// One flipped bit among truncations, compactions, DeleteRecords and crashes. The log always opens with all its flushed
/// records, returns no wrong result, and is whole again after a repair.
@StagesFaults
@RunsIn(Part.CI)
class FlippedBitModelTest {

    @Seeds(count = 3_000)
    void oneFlippedBitCostsNoRecord(long seed) {
        new FlippedBitModel(seed).run(50);
    }
}
