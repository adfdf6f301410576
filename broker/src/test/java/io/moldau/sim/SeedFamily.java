package io.moldau.sim;

import java.util.List;

/// The feature or kind of fault that a seed exercises. Each family has a range of small seeds, and from [#FIRST_MIXED]
/// on they take turns.
enum SeedFamily {
    // Where ranges overlap, the later one applies.
    NEMESIS(0, Long.MAX_VALUE),
    UNDELETES(Undeletes.FIRST_SEED, 10_000),
    BACKUPS(Backups.FIRST_SEED, 10_000),
    WORK_QUEUES(WorkQueues.FIRST_SEED, 10_000),
    REBALANCING(Rebalancing.FIRST_SEED, 100_000),
    SQUEEZE(Squeeze.FIRST_SEED, 100_000),
    TIERING(Tiering.FIRST_SEED, 10_000),
    AMBUSH(Ambush.FIRST_SEED, 500_000),
    LOST_QUORUM(LostQuorum.FIRST_SEED, 100_000),
    OPERATOR(Operator.FIRST_SEED, Long.MAX_VALUE);

    static final long FIRST_MIXED = 1_000_000_000_000L;

    /// Families choose their variants by the seed modulo 2, 3, 4, 5 or 7, so the length of a round is a larger prime.
    /// The families at the start get the spare turns.
    private static final int ROUND = 11;

    private static final List<SeedFamily> ALL = List.of(values());

    private final long firstSeed;
    private final long seeds;

    SeedFamily(long firstSeed, long seeds) {
        this.firstSeed = firstSeed;
        this.seeds = seeds;
    }

    static SeedFamily of(long seed) {
        if (seed >= FIRST_MIXED) {
            return ALL.get((int) (seed % ROUND) % ALL.size());
        }
        for (SeedFamily family : ALL.reversed()) {
            if (seed >= family.firstSeed && seed - family.firstSeed < family.seeds) {
                return family;
            }
        }
        return NEMESIS;
    }

    long firstSeed() {
        return firstSeed;
    }
}
