package io.moldau.log.dir;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.LogConfig;
import io.moldau.log.LogFixture;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LogMaintenanceTest {

    @Test
    void retentionContinuesAfterTheClockIsSetBack() {
        var time = new MockTime();
        var fixture = new LogFixture(new SimulatedStorage(time, new Random(1)), Path.of("/data"), time)
                .config(LogConfig.DEFAULTS.toBuilder().retentionBytes(1).build());
        fixture.append(fixture.batch(2));
        fixture.log().roll();
        fixture.append(fixture.batch(2));
        fixture.log().setHighWatermark(4);

        time.setWallClock(time.milliseconds() - Duration.ofDays(1).toMillis());
        fixture.dirs().runMaintenance(time.milliseconds());
        time.advance(Duration.ofMinutes(1));
        fixture.dirs().runMaintenance(time.milliseconds());

        assertThat(fixture.log().view().logStartOffset()).isEqualTo(2);
    }
}
