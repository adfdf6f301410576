package io.moldau.ops.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.faults.Fault.Told;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Stages every fault of `docs/faults.md`, one after the other, and reads what is said.
///
/// `-Dmoldau.fault=log-` stages those alone that have this in their names.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@RunsIn({Part.CI, Part.OPERATIONS})
class FaultsIT {

    private static final String ONLY = System.getProperty("moldau.fault", "");

    private Stages stages;

    @BeforeAll
    void open(@TempDir Path folder) {
        stages = new Stages(folder);
    }

    @AfterAll
    void close() throws Exception {
        stages.close();
    }

    static Stream<Fault> faults() {
        return Faults.all().filter(fault -> fault.id().contains(ONLY));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("faults")
    void isToldWithSubjectCauseAndRemedy(Fault fault) throws Exception {
        Told told = fault.stage().on(stages);
        assertThat(told.code()).as("the error code, with%n%s", told.text()).isEqualTo(fault.code());
        assertThat(told.text()).contains(fault.words());
        assertThat(told.text()).doesNotContain("\tat ");
    }
}
