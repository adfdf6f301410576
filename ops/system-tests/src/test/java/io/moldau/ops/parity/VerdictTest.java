package io.moldau.ops.parity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The gate can fail.
class VerdictTest {

    private static final String ROW = "| `Fetch v*: code` | `1` | `2` | 1, 3 | Why. |";

    private static List<String> failures(Map<String, String> reference, Map<String, String> moldau, String row) {
        List<String> document = List.of("## mine", row, "## other", "| `lag` | `1` | `*` | 1 | Why. |");
        return new Verdict(Observations.compare(reference, moldau), ListedDifference.read(document, "mine")).failures();
    }

    @Test
    void aRowExcusesItsOwnValuesOnly() {
        assertThat(failures(
                        Map.of("Fetch v4: code", "1", "Fetch v5: code", "1"),
                        Map.of("Fetch v4: code", "2", "Fetch v5: code", "22"),
                        ROW))
                .containsExactly("unlisted | `Fetch v5: code` | `1` | `22` |");
    }

    @Test
    void whatOnlyOneSideSawIsADifferenceWhateverOtherSectionsList() {
        assertThat(failures(Map.of("lag", "1"), Map.of("extra", "2"), ""))
                .containsExactly("unlisted | `lag` | `1` | `<absent>` |", "unlisted | `extra` | `<absent>` | `2` |");
    }

    @Test
    void aRowWithoutItsDifferenceFails() {
        Map<String, String> same = Map.of("Fetch v4: code", "1");
        assertThat(failures(same, same, ROW)).singleElement().asString().startsWith("listed but not found");
    }

    @Test
    void aRowMustBeNarrowAndGiveAReason() {
        for (String row : List.of(
                "| `*` | `1` | `2` | 1 | Why. |", "| `a` | `*` | `*` | 1 | Why. |", "| `a` | `1` | `2` | 1 | |")) {
            assertThatThrownBy(() -> failures(Map.of(), Map.of(), row))
                    .as(row)
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void masksHideChanceAndNothingElse() {
        var masks = new Masks(Map.of("127.0.0.1:24000", "<broker>"));
        assertThat(masks.apply("127.0.0.1:24000 4L6g3nShT-eMCtK--X86sw 1798000000000"))
                .isEqualTo("<broker> <id> <time>");
        String meaningful = "AAAAAAAAAAAAAAAAAAAAAA 604800000 9223372036854775807 NOT_LEADER_OR_FOLLOWER -1";
        assertThat(masks.apply(meaningful)).isEqualTo(meaningful);
    }
}
