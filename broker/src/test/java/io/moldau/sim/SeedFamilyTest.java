package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SeedFamilyTest {
    /// The least common multiple of the numbers by which families choose their variants.
    private static final int VARIANTS = 3 * 4 * 5 * 7;

    @ParameterizedTest
    @EnumSource
    void noOtherRangeHidesAFamily(SeedFamily family) {
        assertThat(LongStream.range(0, 10_000)).allMatch(i -> SeedFamily.of(family.firstSeed() + i) == family);
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "UNDELETES",
                "COMPACTION",
                "BACKUPS",
                "WORK_QUEUES",
                "DELETIONS",
                "REBALANCING",
                "SQUEEZE",
                "TIERING",
                "LOST_QUORUM"
            })
    void theCombinedSeedsOfTheLongFormPairEachFeatureWithEveryOther(SeedFamily feature) {
        long first = SeedFamily.COMBINED.firstSeed();
        assertThat(LongStream.range(first, first + 200)
                        .filter(feature::isIn)
                        .boxed()
                        .flatMap(seed -> SeedFamily.combination(seed).stream()))
                .containsAll(EnumSet.complementOf(EnumSet.of(
                        SeedFamily.NEMESIS,
                        SeedFamily.AMBUSH,
                        SeedFamily.OPERATOR,
                        SeedFamily.LASTING_FAULTS,
                        SeedFamily.UNCLEAN_ELECTIONS,
                        SeedFamily.COMBINED)));
    }

    @ParameterizedTest
    @EnumSource
    void mixedSeedsReachEveryVariant(SeedFamily family) {
        assertThat(LongStream.range(SeedFamily.FIRST_MIXED, SeedFamily.FIRST_MIXED + 10_000)
                        .filter(seed -> SeedFamily.of(seed) == family)
                        .map(seed -> seed % VARIANTS)
                        .distinct())
                .hasSize(VARIANTS);
    }
}
