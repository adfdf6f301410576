package io.moldau.broker.space;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.space.SpaceLevel;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FullDirectoriesTest {

    private static final Path ONE = Path.of("/one");
    private static final Path TWO = Path.of("/two");

    private final FullDirectories directories = new FullDirectories();

    private Set<Path> look(SpaceLevel one, SpaceLevel two, long nowMs) {
        return directories.look(Map.of(ONE, one, TWO, two), nowMs);
    }

    @Test
    void oneThatIsFullCountsAtOnceAndIsWellOnlyAfterAWhile() {
        assertThat(look(SpaceLevel.SHORT, SpaceLevel.AMPLE, 0)).isEmpty();
        assertThat(look(SpaceLevel.FULL, SpaceLevel.AMPLE, 100)).containsExactly(ONE);
        assertThat(look(SpaceLevel.SHORT, SpaceLevel.FULL, 200)).containsExactlyInAnyOrder(ONE, TWO);
        assertThat(look(SpaceLevel.AMPLE, SpaceLevel.FULL, 5_099)).containsExactlyInAnyOrder(ONE, TWO);
        assertThat(look(SpaceLevel.AMPLE, SpaceLevel.FULL, 5_100)).containsExactly(TWO);
    }

    @Test
    void twoThatFillInTurnsChangeTheAnswerOnceOnly() {
        look(SpaceLevel.FULL, SpaceLevel.FULL, 0);
        for (int i = 1; i < 100; i++) {
            boolean odd = i % 2 == 1;
            assertThat(look(
                            odd ? SpaceLevel.AMPLE : SpaceLevel.FULL,
                            odd ? SpaceLevel.FULL : SpaceLevel.AMPLE,
                            i * 1000L))
                    .hasSize(2);
        }
    }
}
