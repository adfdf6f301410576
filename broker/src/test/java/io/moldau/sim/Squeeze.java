package io.moldau.sim;

import io.moldau.common.memory.MemoryBudget;
import io.moldau.common.memory.MemoryShare;
import io.moldau.common.memory.MemoryUse;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/// Other clients that fill a broker's shares of memory and free them again, at random, while the faults go on. The
/// simulated clients are then refused now and then, and must neither lose, repeat nor reorder a record.
final class Squeeze {
    /// Seeds of the nemesis from here on have it.
    static final long FIRST_SEED = 400_000;

    private static final List<MemoryUse> USES =
            List.of(MemoryUse.PRODUCER_STATES, MemoryUse.GROUPS, MemoryUse.OFFSETS, MemoryUse.TRANSACTIONS);

    private final MemoryBudget budget;
    private final SplittableRandom random;
    private final Map<MemoryUse, Long> ballast = new EnumMap<>(MemoryUse.class);

    Squeeze(MemoryBudget budget, SplittableRandom random) {
        this.budget = budget;
        this.random = random;
    }

    static boolean isIn(long seed) {
        return SeedFamily.SQUEEZE.isIn(seed) || Tiering.isIn(seed);
    }

    /// @param faults false frees everything
    void next(boolean faults) {
        ballast.forEach((use, bytes) -> budget.share(use).release(bytes));
        ballast.clear();
        for (MemoryUse use : USES) {
            MemoryShare share = budget.share(use);
            if (faults && random.nextInt(3) > 0) {
                ballast.put(use, share.limit() - share.used());
                share.reserve(share.limit() - share.used());
            }
        }
    }
}
