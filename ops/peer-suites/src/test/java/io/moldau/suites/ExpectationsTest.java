package io.moldau.suites;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExpectationsTest {
    private final Expectations list = new Expectations(
            List.of("# comment", "fails: wording", "  A#one", "  B#*", "", "serial: static", "  C#one"));

    @ParameterizedTest
    @CsvSource({
        "A#one,FAILED,false",
        "B#any,FAILED,false",
        "A#two,PASSED,false",
        "A#one,PASSED,true",
        "A#oneMore,FAILED,true",
        "C#one,FAILED,true",
        "A#two,SKIPPED,true"
    })
    void objectsToWhatIsNotAsListed(String test, Outcome.Status status, boolean objects) {
        assertThat(list.objection(new Outcome(test, status, "")).isPresent()).isEqualTo(objects);
    }

    @Test
    void findsNamesOfNoTest() {
        assertThat(list.unused(List.of("A#one", "B#two"))).containsExactly("C#one");
    }

    @Test
    void refusesATestWithoutAReason() {
        assertThatThrownBy(() -> new Expectations(List.of("skip:", "  A#one"))).hasMessageContaining("no reason");
    }
}
