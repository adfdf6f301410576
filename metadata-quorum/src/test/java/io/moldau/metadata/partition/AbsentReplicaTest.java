package io.moldau.metadata.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.partition.LogPosition.EpochEnd;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Replica 3 has not reported. The leader of epoch 5 listed it when its last record, of epoch 2, ended at offset 50.
class AbsentReplicaTest {
    private static final AbsentReplica THIRD = new AbsentReplica(3, 5, 2, 50);

    @ParameterizedTest(name = "{5}")
    @CsvSource(textBlock = """
            2, 2, 50,  0,  1, ends at the position
            2, 2, 49, 49, -1, lacks the last record
            5, 5, 60, 55,  1, has committed later records
            5, 2, 40, 40, -1, has the epoch but lost records
            3, 3, 70, 30, -1, has other records that the leader of epoch 5 replaced
            6, 6, 20, 20,  1, was written after an unclean election
            2, -1, 50, 50, 1, was emptied by retention
            2, -1, 40, 40, -1, was emptied before the position
            1, -1, 60, 60, -1, was emptied in an earlier history
            -1, -1, 0, 0, -1, is on a new disk
            """)
    void theElectionWaitsUnlessALogReachesThePosition(
            int lastEpoch, int recordEpoch, long end, long highWatermark, int elected, String log) {
        var position = new LogPosition(lastEpoch, end, highWatermark, List.of(new EpochEnd(recordEpoch, end)));

        assertThat(elect(Map.of(1, position, 2, LogPosition.EMPTY), THIRD))
                .as(log)
                .isEqualTo(elected);
    }

    @Test
    void anotherReplicaThatHasNotReportedIsStillAwaited() {
        assertThat(elect(Map.of(1, new LogPosition(2, 50, 50)), THIRD)).isEqualTo(PartitionRegistration.NO_LEADER);
    }

    @Test
    void theReportOfAListedReplicaCounts() {
        var shorter = new LogPosition(2, 30, 30);

        assertThat(elect(Map.of(1, shorter, 2, shorter, 3, new LogPosition(2, 40, 40)), THIRD))
                .isEqualTo(3);
    }

    @ParameterizedTest(name = "{3}")
    @CsvSource(textBlock = """
            50, false,  1, the log reaches the position
            49, false, -1, the log lacks the last record
            50, true,   3, the eligible leader is back
            """)
    void aLogThatReachesThePositionReplacesAnEligibleLeader(long end, boolean thirdMayLead, int clean, String why) {
        var reported = new ReportedLogs(Map.of(1, new LogPosition(2, end, 0)), Set.of(), false, false);

        assertThat(reported.cleanCandidates(
                        List.of(3), List.of(1, 2, 3), List.of(THIRD), id -> id != 3 || thirdMayLead))
                .as(why)
                .isEqualTo(clean < 0 ? List.of() : List.of(clean));
    }

    private static int elect(Map<Integer, LogPosition> reports, AbsentReplica absent) {
        return new ReportedLogs(reports, Set.of(), false, false)
                .bestKnown(List.of(1, 2, 3), List.of(absent), 1, reports::containsKey);
    }
}
