package io.moldau.sim;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/// The feature or kind of fault that a seed exercises. Each family has a range of small seeds, and from [#FIRST_MIXED]
/// on they take turns.
enum SeedFamily {
    // Where ranges overlap, the later one applies.
    NEMESIS(0, Long.MAX_VALUE),
    UNDELETES(Undeletes.FIRST_SEED, 10_000),
    COMPACTION(Compaction.FIRST_SEED, 10_000),
    BACKUPS(Backups.FIRST_SEED, 10_000),
    WORK_QUEUES(WorkQueues.FIRST_SEED, 10_000),
    DELETIONS(Deletions.FIRST_SEED, 10_000),
    REBALANCING(Rebalancing.FIRST_SEED, 100_000),
    SQUEEZE(Squeeze.FIRST_SEED, 100_000),
    TIERING(Tiering.FIRST_SEED, 10_000),
    AMBUSH(Ambush.FIRST_SEED, 500_000),
    LOST_QUORUM(LostQuorum.FIRST_SEED, 100_000),
    OPERATOR(Operator.FIRST_SEED, Long.MAX_VALUE),
    /// Each seed also draws some of the features that do not stop service themselves.
    LASTING_FAULTS(LastingFaults.FIRST_SEED, 100_000),
    /// Two of three seeds also have tiering.
    UNCLEAN_ELECTIONS(UncleanElections.FIRST_SEED, 100_000),
    /// Each seed draws two or more of the others: see [#combination].
    COMBINED(700_000, 100_000);

    static final long FIRST_MIXED = 1_000_000_000_000L;

    /// Families choose their variants by the seed modulo 2, 3, 4, 5 or 7, so the length of a round is a larger prime.
    /// [#COMBINED] gets the spare turns.
    private static final int ROUND = 23;

    private static final List<SeedFamily> ALL = List.of(values());

    private static final List<SeedFamily> WITH_NEMESIS =
            List.of(UNDELETES, BACKUPS, WORK_QUEUES, REBALANCING, SQUEEZE, TIERING, LOST_QUORUM);

    /// The checkers of the others assume that no committed record is lost.
    private static final List<SeedFamily> WITH_OPERATOR = List.of(REBALANCING, TIERING);

    private static final List<SeedFamily> WITH_LASTING_FAULTS = List.of(BACKUPS, WORK_QUEUES, REBALANCING, TIERING);

    private final long firstSeed;
    private final long seeds;

    SeedFamily(long firstSeed, long seeds) {
        this.firstSeed = firstSeed;
        this.seeds = seeds;
    }

    static SeedFamily of(long seed) {
        if (seed >= FIRST_MIXED) {
            return ALL.get((int) Math.min(seed % ROUND, COMBINED.ordinal()));
        }
        for (SeedFamily family : ALL.reversed()) {
            if (seed >= family.firstSeed && seed - family.firstSeed < family.seeds) {
                return family;
            }
        }
        return NEMESIS;
    }

    /// Whether the seed is of this family, or combines it with others.
    boolean isIn(long seed) {
        return of(seed) == this || combination(seed).contains(this);
    }

    /// For people.
    static String describe(long seed) {
        Set<SeedFamily> drawn = combination(seed);
        return of(seed) + (drawn.isEmpty() ? "" : " " + drawn);
    }

    /// The other families that the seed draws.
    static Set<SeedFamily> combination(long seed) {
        return switch (of(seed)) {
            case COMBINED -> drawCombined(new SplittableRandom(~seed));
            case LASTING_FAULTS -> drawForLastingFaults(new SplittableRandom(~seed));
            case UNCLEAN_ELECTIONS -> new SplittableRandom(~seed).nextInt(3) > 0 ? Set.of(TIERING) : Set.of();
            default -> Set.of();
        };
    }

    private static Set<SeedFamily> drawForLastingFaults(SplittableRandom random) {
        Set<SeedFamily> drawn = EnumSet.noneOf(SeedFamily.class);
        for (SeedFamily feature : WITH_LASTING_FAULTS) {
            if (random.nextInt(4) == 0) {
                drawn.add(feature);
            }
        }
        return drawn;
    }

    private static Set<SeedFamily> drawCombined(SplittableRandom random) {
        boolean hasOperator = random.nextInt(4) == 0;
        Set<SeedFamily> drawn = EnumSet.noneOf(SeedFamily.class);
        while (drawn.size() < 2) {
            drawn = hasOperator ? EnumSet.of(OPERATOR) : EnumSet.noneOf(SeedFamily.class);
            for (SeedFamily feature : hasOperator ? WITH_OPERATOR : WITH_NEMESIS) {
                if (random.nextBoolean()) {
                    drawn.add(feature);
                }
            }
        }
        if (!hasOperator && random.nextInt(3) == 0) {
            drawn.add(DELETIONS);
        }
        if (!hasOperator && random.nextBoolean()) {
            drawn.add(COMPACTION);
        }
        return drawn;
    }

    long firstSeed() {
        return firstSeed;
    }
}
