package io.moldau.broker.share;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.moldau.common.OffsetAndEpoch;
import io.moldau.log.epoch.LeaderEpochHistory;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QueueStateTest {

    @Test
    void bothVersionsKeepTheirBytes() throws IOException {
        var first = ByteString.fromHex("01" + "0700000000000000" + "0203");
        var second = ByteString.fromHex("02" + "0700000000000000" + "6400000000000000" + "05000000" + "0203");
        var position = new OffsetAndEpoch(100, 5);

        assertThat(new QueueState(7, 2, 3, null).encode()).isEqualTo(first);
        assertThat(QueueState.withPosition(first, position)).isEqualTo(second);
        assertThat(QueueState.decode(first)).isEqualTo(new QueueState(7, 2, 3, null));
        assertThat(QueueState.decode(second)).isEqualTo(new QueueState(7, 2, 3, null, position));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the same leader, 6, 90, 100",
        "a clean election, 3, 50, 100",
        "an unclean election, 3, 60, 50",
        "an epoch without records, 4, 50, 100",
        "an epoch that the new leader missed, 4, 70, 50",
        "an epoch that retention has deleted, 1, 10, 100",
        "an epoch that the log does not know yet, 7, 100, 100"
    })
    void theStateIsValidUpToWhereTheLogDiverges(String name, int epoch, long highWatermark, long expected) {
        var epochs = LeaderEpochHistory.EMPTY.assign(3, 20).assign(6, 50);
        var state = new QueueState(1, 0, 0, null, new OffsetAndEpoch(highWatermark, epoch));

        assertThat(state.validEnd(epochs, 100)).as(name).isEqualTo(expected);
    }
}
