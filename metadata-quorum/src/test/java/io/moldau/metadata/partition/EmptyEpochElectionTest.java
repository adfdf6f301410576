package io.moldau.metadata.partition;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Broker 1 has led in epoch 4 with 10 records of epoch 2, and appended none. Broker 2 has 9 records that end in epoch
/// 3.
class EmptyEpochElectionTest {

    @ParameterizedTest
    @CsvSource({
        // The same records, and more.
        "2, 20, 0,  3",
        "3, 20, 10, 3",
        // They may differ before offset 10.
        "3, 20, 9,  1",
        "1, 20, 20, 1",
        "2, 10, 10, 1"
    })
    void aLongerLogWinsOnlyIfItHasTheRecordsOfThatLeader(int epoch, long end, long highWatermark, int elected) {
        var positions = Map.of(
                1, new LogPosition(4, 10, 10, 2),
                2, new LogPosition(3, 9, 5),
                3, new LogPosition(epoch, end, highWatermark));

        int leader = new ReportedLogs(positions, Set.of(), false, false).bestKnown(List.of(1, 2, 3), 2, _ -> true);

        assertThat(leader).isEqualTo(elected);
    }

    @Test
    void anUncommittedTailDoesNotOutrankRecordsOfThatEpochWhoseHighWatermarkWasLost() {
        var positions =
                Map.of(1, new LogPosition(4, 10, 10, 2), 2, new LogPosition(2, 20, 5), 3, new LogPosition(4, 11, 5));

        int leader = new ReportedLogs(positions, Set.of(), false, false).bestKnown(List.of(1, 2, 3), 2, _ -> true);

        assertThat(leader).isEqualTo(3);
    }

    @Test
    void anUncommittedTailDoesNotProveThatTheLastLeaderLostRecords() {
        var positions = Map.of(1, new LogPosition(4, 10, 10, 2), 2, new LogPosition(2, 11, 10));

        assertThat(new ReportedLogs(positions, Set.of(), false, false).provesLoss(1, 4))
                .isFalse();
    }
}
