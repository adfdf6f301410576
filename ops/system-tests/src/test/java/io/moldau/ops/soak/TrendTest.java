package io.moldau.ops.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TrendTest {

    @Test
    void aLineHasItsMiddleAsLevelAndItsRiseAsGrowth() {
        assertThat(Trend.of(samples(minute -> 100 + 2 * minute))).isEqualTo(new Trend(150, 100));
    }

    @Test
    void spikesSawTeethAndDeclineAreFlat() {
        assertThat(isFlat(minute -> minute >= 47 ? 900 : 100)).isTrue();
        assertThat(isFlat(minute -> 100 + 10 * (minute % 5))).isTrue();
        assertThat(isFlat(minute -> 100 - minute)).isTrue();
    }

    @Test
    void aLeakIsFoundBeneathNoiseAndInSteps() {
        assertThat(isFlat(minute -> 100 + 0.2 * minute + 10 * (minute % 5))).isFalse();
        assertThat(isFlat(minute -> minute % 9 == 0 ? 900 : 100 + 0.2 * minute)).isFalse();
        assertThat(isFlat(minute -> 100 + 4 * Math.floorDiv(minute, 12))).isFalse();
    }

    @Test
    void growthWithinTheNoiseIsFlatAtALowLevel() {
        assertThat(new Trend(10, 2).isFlat(0.05, 2)).isTrue();
        assertThat(new Trend(10, 3).isFlat(0.05, 2)).isFalse();
    }

    @Test
    void theRatioComparesTheLastThirdWithTheFirstAndIgnoresSpikes() {
        assertThat(Trend.lateToEarly(samples(minute -> minute == 50 ? 900 : 4))).isEqualTo(1);
        assertThat(Trend.lateToEarly(samples(minute -> minute < 30 ? 4 : 12))).isEqualTo(3);
    }

    @Test
    void twoSamplesAreNoTrend() {
        assertThatThrownBy(() -> Trend.of(List.of(1.0, 2.0))).hasMessageContaining("at least 3");
    }

    private static boolean isFlat(IntToDoubleFunction figure) {
        return Trend.of(samples(figure)).isFlat(0.05, 1);
    }

    private static List<Double> samples(IntToDoubleFunction figure) {
        return IntStream.rangeClosed(0, 50).mapToDouble(figure).boxed().toList();
    }
}
