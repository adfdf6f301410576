package io.moldau.metadata.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.partition.LogPosition.EpochEnd;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Broker 1 has led in epoch 4 with 10 records of epoch 2, and appended none. Broker 2 has 9 records that end in epoch
/// 3.
class EmptyEpochElectionTest {

    private static final LogPosition IDLE_LEADER = new LogPosition(4, 10, 10, List.of(new EpochEnd(2, 10)));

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
                1, IDLE_LEADER,
                2, new LogPosition(3, 9, 5),
                3, new LogPosition(epoch, end, highWatermark));

        int leader = new ReportedLogs(positions, Set.of(), false, false)
                .bestKnown(List.of(1, 2, 3), List.of(), 2, _ -> true);

        assertThat(leader).isEqualTo(elected);
    }

    @ParameterizedTest
    @CsvSource({"10, 3", "15, 3", "9, 1"})
    void theEpochsOfALogWithoutAHighWatermarkShowWhetherItHasThoseRecords(long endOfEpoch2, int elected) {
        var longer = new LogPosition(3, 20, 0, List.of(new EpochEnd(2, endOfEpoch2), new EpochEnd(3, 20)));

        assertThat(elect(IDLE_LEADER, new LogPosition(3, 9, 5), longer)).isEqualTo(elected);
    }

    @Test
    void anEmptyLogOutranksNoRecords() {
        assertThat(elect(new LogPosition(4, 0, 0), LogPosition.EMPTY, new LogPosition(2, 20, 0)))
                .isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({"11, 3", "10, 1"})
    void aLogWithoutRecordsYieldsToOneThatHasCommittedMore(long highWatermark, int elected) {
        var emptied = new LogPosition(4, 10, 10, List.of(new EpochEnd(-1, 10)));

        assertThat(elect(emptied, LogPosition.EMPTY, new LogPosition(2, 20, highWatermark)))
                .isEqualTo(elected);
    }

    @Test
    void theLaterEpochWinsAmongEqualRecordsAndAnEqualLogReplacesIt() {
        var positions = Map.of(1, new LogPosition(2, 10, 10), 2, IDLE_LEADER, 3, new LogPosition(2, 9, 9));
        var reported = new ReportedLogs(positions, Set.of(), false, false);

        assertThat(reported.bestKnown(List.of(1, 2, 3), List.of(), 2, _ -> true))
                .isEqualTo(2);
        assertThat(reported.bestKnown(List.of(1, 2, 3), List.of(), 2, id -> id != 2))
                .isEqualTo(1);
        assertThat(reported.bestKnown(List.of(1, 2, 3), List.of(), 2, id -> id == 3))
                .isEqualTo(PartitionRegistration.NO_LEADER);
    }

    @Test
    void aReportWhoseEpochsEndBeforeItsLogIsStillRanked() {
        var inconsistent = new LogPosition(4, 10, 0, List.of(new EpochEnd(2, 5)));

        assertThat(elect(inconsistent, LogPosition.EMPTY, LogPosition.EMPTY)).isOne();
    }

    @ParameterizedTest
    @CsvSource({"2, 3", "1, 1"})
    void aLongerLogWithoutRecordsWinsUnlessItIsOlderThanThoseOfTheLeader(int epoch, int elected) {
        var emptied = new LogPosition(epoch, 20, 20, List.of(new EpochEnd(-1, 20)));

        assertThat(elect(IDLE_LEADER, LogPosition.EMPTY, emptied)).isEqualTo(elected);
    }

    /// Each of the three is longer than one of the others.
    @Test
    void aLogWithoutAnEpochDoesNotPreventTheElection() {
        assertThat(elect(new LogPosition(-1, 100, 100), new LogPosition(5, 50, 50), new LogPosition(3, 200, 150)))
                .isEqualTo(3);
    }

    @Test
    void anUnavailableLeaderStillShowsWhichRecordsAreCommitted() {
        var positions = Map.of(1, IDLE_LEADER, 2, new LogPosition(3, 9, 5), 3, new LogPosition(2, 10, 0));

        assertThat(new ReportedLogs(positions, Set.of(), false, false).longest(List.of(1, 2, 3), id -> id != 1))
                .isEqualTo(3);
    }

    private static int elect(LogPosition first, LogPosition second, LogPosition third) {
        return new ReportedLogs(Map.of(1, first, 2, second, 3, third), Set.of(), false, false)
                .bestKnown(List.of(1, 2, 3), List.of(), 2, _ -> true);
    }

    @Test
    void anUncommittedTailDoesNotOutrankRecordsOfThatEpochWhoseHighWatermarkWasLost() {
        var positions = Map.of(1, IDLE_LEADER, 2, new LogPosition(2, 20, 5), 3, new LogPosition(4, 11, 5));

        int leader = new ReportedLogs(positions, Set.of(), false, false)
                .bestKnown(List.of(1, 2, 3), List.of(), 2, _ -> true);

        assertThat(leader).isEqualTo(3);
    }

    @Test
    void anUncommittedTailDoesNotProveThatTheLastLeaderLostRecords() {
        var positions = Map.of(1, IDLE_LEADER, 2, new LogPosition(2, 11, 10));

        assertThat(new ReportedLogs(positions, Set.of(), false, false).provesLoss(1, 4))
                .isFalse();
    }
}
