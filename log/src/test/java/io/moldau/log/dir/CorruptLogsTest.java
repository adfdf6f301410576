package io.moldau.log.dir;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.LogFixture;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CorruptLogsTest {

    private static final Path DIRECTORY = Path.of("/data");

    private final MockTime time = new MockTime();
    private final SimulatedStorage storage = new SimulatedStorage(time, new Random(1));
    private final LogFixture fixture = new LogFixture(storage, DIRECTORY, time);
    private CorruptLog corrupt;

    @BeforeEach
    void setAside() {
        append(5, LogFixture.EPOCH);
        fixture.log().setHighWatermark(5);
        corrupt = Objects.requireNonNull(fixture.dirs().setAsideCorrupt(LogFixture.PARTITION.topicPartition()));
    }

    @Test
    void itSurvivesRestartsAndAnyTimeUntilItIsReleased() throws IOException {
        restartAfterAMonth();
        assertThat(fixture.dirs().corruptLogs().pending()).containsExactly(corrupt);
        assertThat(folders()).hasSize(1);
        assertThat(fixture.dirs().strays().get(DIRECTORY)).isEmpty();

        fixture.dirs().corruptLogs().release(corrupt);
        fixture.dirs().runMaintenance(time.milliseconds());

        assertThat(folders()).isEmpty();
    }

    @Test
    void oneThatIsKeptBecomesAStrayLog() throws IOException {
        fixture.dirs().corruptLogs().keep(corrupt);
        restartAfterAMonth();

        assertThat(fixture.dirs().corruptLogs().pending()).isEmpty();
        assertThat(fixture.dirs().strays().get(DIRECTORY)).hasSize(1).isEqualTo(folders());
    }

    @Test
    void aNewLogContainsItOnceItHasTheCommittedRecords() {
        append(4, LogFixture.EPOCH);
        assertThat(corrupt.isContainedIn(fixture.log())).isFalse();
        append(1, LogFixture.EPOCH);
        append(1, LogFixture.EPOCH + 1);
        assertThat(corrupt.isContainedIn(fixture.log())).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {LogFixture.EPOCH - 1, LogFixture.EPOCH + 1})
    void recordsOfAnotherLeaderAtItsOffsetsAreNotItsRecords(int epoch) {
        append(2, LogFixture.EPOCH - 1);
        append(10, epoch);

        assertThat(corrupt.isContainedIn(fixture.log())).isFalse();
    }

    @Test
    void itHasTheEpochOfItsLastCommittedRecordAlsoAfterACrash() {
        append(5, LogFixture.EPOCH + 1);
        fixture.log().setHighWatermark(5);
        fixture.dirs().close();
        fixture.reopen();
        append(5, LogFixture.EPOCH + 2);
        fixture.log().flush();
        storage.killProcess();
        time.advanceMillis(1);
        fixture.reopen();

        CorruptLog second = fixture.dirs().setAsideCorrupt(LogFixture.PARTITION.topicPartition());

        assertThat(second).isNotNull().extracting(CorruptLog::leaderEpoch).isEqualTo(LogFixture.EPOCH + 1);
        assertThat(corrupt.leaderEpoch()).isEqualTo(LogFixture.EPOCH);
    }

    private void append(int records, int epoch) {
        fixture.log().appendAsLeader(fixture.batch(records), epoch, AppendOrigin.CLIENT, time.milliseconds());
    }

    private void restartAfterAMonth() {
        fixture.dirs().close();
        time.advanceMillis(TimeUnit.DAYS.toMillis(30));
        fixture.reopen();
        fixture.dirs().runMaintenance(time.milliseconds());
    }

    private List<String> folders() throws IOException {
        return storage.list(DIRECTORY).stream()
                .filter(it -> it.endsWith("-stray"))
                .toList();
    }
}
