package io.moldau.broker.share;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.moldau.log.epoch.LeaderEpochHistory;
import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QueueStateTest {

    @Test
    void theFirstTwoVersionsKeepTheirBytes() throws IOException {
        var first = ByteString.fromHex("01" + "0700000000000000" + "0203");
        var second = ByteString.fromHex("02" + "0700000000000000" + "64" + "02" + "0100" + "0514" + "0203");
        var position = new WriterPosition(100, history("1@0 5@20"));

        assertThat(new QueueState(7, 2, 3, null).encode()).isEqualTo(first);
        assertThat(QueueState.withPosition(first, position)).isEqualTo(second);
        assertThat(QueueState.decode(first)).isEqualTo(new QueueState(7, 2, 3, null));
        assertThat(QueueState.decode(second)).isEqualTo(new QueueState(7, 2, 3, null, position, null));
    }

    @Test
    void theVersionWithParkedKeysKeepsItsBytes() throws IOException {
        var bytes = ByteString.fromHex("04" + "0700000000000000" + "64010100" + "0203" + "01" + "feffffff0c28" + "63"
                + "02" + "0a0104" + "050300" + "021204d00f06");
        var position = new WriterPosition(100, history("1@0"));
        var parked = new QueueState.Parked(
                List.of(new QueueState.ParkedKey(-2, 12, 40)),
                99,
                List.of(
                        RecordRun.settled(10, 10, RecordState.AVAILABLE, 4),
                        RecordRun.settled(16, 18, RecordState.AVAILABLE, 0)));
        var state =
                new QueueState(7, 2, 3, new QueueState.Delays(1, 9, 2, 1_000, 3, new TreeMap<>()), position, parked);

        assertThat(QueueState.withPosition(state.encode(), position)).isEqualTo(bytes);
        assertThat(QueueState.decode(bytes)).isEqualTo(state);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the same leader,                     3@20 6@50,      90,  100",
        "a clean election,                    3@20,           50,  100",
        "an unclean election,                 3@20,           60,  50",
        "an epoch without records,            3@20 4@50,      50,  100",
        "an epoch that the new leader missed, 3@20 4@60,      70,  50",
        "a second unclean election,           3@20 4@30 5@35, 40,  30",
        "no epoch of the one in the other,    2@10 4@25,      40,  20",
        "an epoch that retention has deleted, 1@0,            10,  100",
        "an epoch that the log lacks so far,  6@50 7@100,     100, 100"
    })
    void theStateIsValidUpToWhereTheLogDiverges(String name, String epochs, long highWatermark, long expected) {
        var writer = new WriterPosition(highWatermark, history(epochs));

        assertThat(writer.validEnd(0, history("2@10 3@20 6@50"), 100)).as(name).isEqualTo(expected);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a start before the divergence, 40, 40",
        "a start after the divergence,  60, 50",
        "a group that was plain since,  70, 70"
    })
    void retentionTrustsAStartOnlyUpToWhereTheLogDiverges(String name, long start, long expected) {
        var position = new WriterPosition(60, history("3@20"));
        ByteString queue = QueueState.withPosition(new QueueState(7, 0, 0, null).encode(), position);

        assertThat(StoredStart.of(start, queue).offsetIn(history("3@20 6@50"), 20, 100, 6))
                .as(name)
                .isEqualTo(expected);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "an unclean election since,          20, 6, 20",
        "only clean ones,                    20, 3, 60",
        "no record from before the position, 70, 6, 60"
    })
    void retentionHoldsATierThatMayHideADivergence(String name, long logStart, int uncleanEpoch, long expected) {
        var position = new WriterPosition(60, history("3@20"));
        ByteString queue = QueueState.withPosition(new QueueState(7, 0, 0, null).encode(), position);

        assertThat(StoredStart.of(60, queue).offsetIn(history("6@80"), logStart, 100, uncleanEpoch))
                .as(name)
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"99, true", "100, false"})
    void aStateHasDelaysOnlyWhileADelayedRecordIsUnfinished(long lowest, boolean expected) {
        var delays = new QueueState.Delays(0, 100, lowest, 5, 5, new TreeMap<>());

        assertThat(StoredStart.of(0, new QueueState(7, 0, 0, delays).encode()).delays())
                .isEqualTo(expected);
    }

    @Test
    void anUnreadableStateHoldsAllRecords() {
        assertThat(StoredStart.of(9, ByteString.fromHex("05"))).isEqualTo(new StoredStart(-1, true, ByteString.EMPTY));
        assertThat(new StoredStart(9, false, ByteString.fromHex("ff")).offsetIn(history("1@0"), 0, 100, 0))
                .isEqualTo(-1);
    }

    private static LeaderEpochHistory history(String text) {
        return LeaderEpochHistory.of(Stream.of(text.split(" "))
                .map(it -> it.split("@"))
                .map(it -> new LeaderEpochHistory.Entry(Integer.parseInt(it[0]), Long.parseLong(it[1])))
                .toList());
    }
}
