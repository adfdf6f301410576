package io.moldau.log.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.LogFixture;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MissingFolderTest {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLogWithoutRecordsContinuesAtItsEndOffset(boolean restartsFirst) throws IOException {
        var time = new MockTime();
        var storage = new SimulatedStorage(time, new Random(1));
        var fixture = new LogFixture(storage, Path.of("/data"), time);
        fixture.append(fixture.batch(3));
        fixture.log().setHighWatermark(3);
        fixture.log().advanceLogStartOffset(3);
        Path folder = fixture.log().directory();
        fixture.dirs().close();
        storage.deleteTree(folder);
        fixture.reopen();
        if (restartsFirst) {
            fixture.log().open();
            fixture.dirs().close();
            fixture.reopen();
        }

        fixture.append(fixture.batch(1));

        fixture.dirs().close();
        assertThat(LogFixture.batches(fixture.reopen()))
                .singleElement()
                .satisfies(batch -> assertThat(batch.baseOffset()).isEqualTo(3));
    }
}
