package io.moldau.metadata.quorum.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.FaultHandler;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SecondClusterTest {
    private final Hazards hazards = new Hazards();
    private final FaultHandler.Recording faults = new FaultHandler.Recording();
    private final SecondCluster check = new SecondCluster(
            new AdmissionSettings(1, Path.of("data"), null, List.of(), List.of(), true, 0, ""), hazards, faults, 0);

    @Test
    void aVoterAmongOthersIgnoresAnotherCluster() {
        check.addressed(3, false, 0);

        assertThat(faults.faults()).isEmpty();
        assertThat(hazards.all()).isEmpty();
    }

    @Test
    void aNodeWithoutTopicsEndsHoweverLateItIsReached() {
        check.addressed(1, false, TimeUnit.HOURS.toNanos(1));

        assertThat(faults.faults()).hasSize(1);
    }

    @Test
    void aNodeThatIsInUseKeepsRunningWithAHazard() {
        check.addressed(1, true, TimeUnit.SECONDS.toNanos(100));
        check.poll(TimeUnit.SECONDS.toNanos(110));

        assertThat(faults.faults()).isEmpty();
        assertThat(hazards.count(Hazard.FOREIGN_CONTROLLER)).isOne();

        check.poll(TimeUnit.SECONDS.toNanos(120));
        assertThat(hazards.all()).isEmpty();
    }
}
