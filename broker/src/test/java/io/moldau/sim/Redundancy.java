package io.moldau.sim;

import java.util.List;
import java.util.SplittableRandom;

/// The replication factor and `min.insync.replicas` of all topics of a seed.
record Redundancy(int replicas, int minInSync) {

    static final Redundancy USUAL = new Redundancy(3, 2);

    private static final List<Redundancy> OTHERS = List.of(
            new Redundancy(3, 1),
            new Redundancy(2, 1),
            new Redundancy(1, 1),
            new Redundancy(2, 2),
            new Redundancy(3, 3));

    /// Half of the combined seeds draw another than the usual one. Not those in which the balancer can act for a
    /// quorum that a recovery has replaced: `recovery.md` states that such a move is lost, and the log with it.
    static Redundancy of(long seed) {
        var random = new SplittableRandom(Long.reverse(seed));
        if (UncleanElections.isIn(seed)) {
            return new Redundancy(2 + random.nextInt(2), 1);
        }
        boolean losesMoves = LostQuorum.isIn(seed) && Rebalancing.isIn(seed);
        return SeedFamily.of(seed) == SeedFamily.COMBINED && !losesMoves && random.nextBoolean()
                ? OTHERS.get(random.nextInt(OTHERS.size()))
                : USUAL;
    }
}
