package io.moldau.broker.component.tier;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DirectoryTurnsTest {

    private static final Path A = Path.of("a");
    private static final Path B = Path.of("b");
    private static final Path C = Path.of("c");

    private final Set<Path> stalled = new HashSet<>();
    private final List<Path> woken = new ArrayList<>();
    private final DirectoryTurns turns = new DirectoryTurns(() -> stalled, woken::add);

    @Test
    void aBusyDirectoryQueuesBehindThoseThatWait() {
        assertThat(turns.tryBegin(A)).isTrue();
        assertThat(turns.tryBegin(B)).isFalse();

        turns.end(A);

        assertThat(woken).containsExactly(B);
        assertThat(turns.tryBegin(A)).isFalse();
        assertThat(turns.tryBegin(B)).isTrue();
    }

    @Test
    void theOthersTakeTurnsBesideAStalledDirectory() {
        assertThat(turns.tryBegin(A)).isTrue();
        stalled.add(A);

        assertThat(turns.tryBegin(B)).isTrue();
        assertThat(turns.tryBegin(C)).isFalse();
        turns.end(B);
        assertThat(woken).containsExactly(C);
        assertThat(turns.tryBegin(C)).isTrue();
    }
}
