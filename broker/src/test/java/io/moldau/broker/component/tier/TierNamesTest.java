package io.moldau.broker.component.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TierNamesTest {

    /// The leader is in incarnation 1 and epoch 65540, and the committed manifest has generation 7.
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a failed upload,                1, 65540, 7, true",
        "an upload of a deposed leader,  1, 65539, 9, true",
        "an upload for the next commit,  1, 65540, 8, false",
        "an upload of a later leader,    1, 65541, 1, false",
        "an upload before a restore,     1, 3,     1, false",
        "an upload of another cluster,   2, 65539, 1, false"
    })
    void anObjectIsAbandonedOnlyIfNoCommitCanNameIt(
            String what, int incarnation, int epoch, long generation, boolean expected) {
        String name = TierNames.fresh(new Uuid(1, incarnation), epoch, generation, new SplittableRandom(1));

        assertThat(TierNames.isAbandoned(name, new Uuid(1, 1), 65_540, 7))
                .as(what)
                .isEqualTo(expected);
    }
}
