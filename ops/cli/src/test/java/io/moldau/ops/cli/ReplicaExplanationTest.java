package io.moldau.ops.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.TopicPartition;
import io.moldau.ops.json.Json;
import io.moldau.ops.json.JsonText;
import io.moldau.ops.report.Finding;
import io.moldau.ops.report.ReplicaExplanation;
import io.moldau.ops.report.ReplicaExplanation.Move;
import io.moldau.ops.report.ReplicaExplanation.Place;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReplicaExplanationTest {

    private static final TopicPartition FIRST = new TopicPartition("orders", 0);
    private static final long MIB = 1 << 20;

    private static String text(Finding finding) {
        return Finding.text(List.of(finding));
    }

    @Test
    void aLogThatCannotBeUsedIsAProblem() {
        assertThat(text(ReplicaExplanation.unusable(FIRST, 2, "'/d/orders-0' has a hole", true)))
                .startsWith("problem: The replica of orders-0 on broker 2 cannot be used")
                .contains("No other broker has a replica", "because '/d/orders-0' has a hole");
        assertThat(text(ReplicaExplanation.unusable(FIRST, 2, "x", false)))
                .contains("copied from another replica automatically");
    }

    @Test
    void aLogThatCannotBeCompactedIsTold() {
        assertThat(text(ReplicaExplanation.uncleanable(FIRST, 1, 3, 90_000, "'/d/x.log' is damaged")))
                .startsWith("warning: The replica of orders-0 on broker 1 is not compacted")
                .contains("failed 3 times in a row", "retried in 90 s", "because '/d/x.log' is damaged");
    }

    @Test
    void damageIsAProblemOnlyWhereNobodyHasTheRecords() {
        assertThat(text(ReplicaExplanation.damaged(FIRST, 1, List.of(new Place("'/d/x.log' at byte 7", 5, 9, false)))))
                .startsWith("warning: ")
                .contains("in 1 place;", "at byte 7, with the records from offset 5 to 8", "automatically");
        assertThat(text(ReplicaExplanation.damaged(
                        FIRST, 1, List.of(new Place("an index", 5, 5, false), new Place("a log", 5, 6, true)))))
                .startsWith("problem: ")
                .contains("in 2 places;", "because an index\n", "backup");
    }

    @Test
    void aMoveIsAWarningOnlyIfTheLimitStopsIt() {
        assertThat(text(moving(MIB, null, false)))
                .startsWith("note: The replica of orders-0 on broker 1 moves from /a to /b: 1.0 MiB of 4.0 MiB")
                .doesNotContain("because");
        assertThat(text(moving(MIB, MIB, false))).startsWith("note: ").contains("throttles moves\n");
        assertThat(text(moving(MIB, 100L, false))).startsWith("warning: ").contains("the rest takes 8 hours");
        assertThat(text(moving(MIB, 0L, false))).startsWith("warning: ").contains("the rest takes for ever");
        assertThat(text(moving(4 * MIB, null, true)))
                .startsWith("note: ")
                .contains("the controller must acknowledge the move");
    }

    private static Finding moving(long copied, @Nullable Long limit, boolean awaits) {
        return ReplicaExplanation.moving(FIRST, 1, new Move("/a", "/b", copied, 4 * MIB, limit, awaits));
    }

    @Test
    void heldRetentionNamesTheFileAndTheSetting() {
        assertThat(text(ReplicaExplanation.heldRetention(FIRST, 1, "/d/x.log", 7_200_000, 0)))
                .contains("'/d/x.log' has a record of 1970-01-01T02:00:00Z", "below the 7200 s it is ahead");
    }

    @Test
    void anotherProcessReadsTheSame() {
        Finding finding =
                Finding.problem("a \"text\"\n", "", Finding.note("b", "c")).because(List.of(Finding.ok("d")));
        assertThat(Finding.read(JsonText.read(Json.line(List.of(finding.json())))))
                .containsExactly(finding);
        assertThat(Finding.read(null)).isEmpty();
        assertThat(Finding.read(List.of(Map.of("severity", "ok", "text", "e")))).containsExactly(Finding.ok("e"));
    }
}
