package io.moldau.metadata.quorum.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.message.ControllerAddress;
import io.moldau.metadata.message.ControllerStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class FoundingWitnessTest {

    private static final List<Integer> VOTERS = List.of(1, 2, 3);

    private static ControllerStatus.Builder empty(int id) {
        return ControllerStatus.newBuilder()
                .setController(ControllerAddress.newBuilder().setControllerId(id))
                .addAllFixedVoters(VOTERS);
    }

    private static boolean sawAllEmpty(ControllerStatus.Builder... ofThird) {
        var witness = new FoundingWitness(VOTERS);
        witness.observe(empty(1).build());
        witness.observe(empty(2).build());
        for (ControllerStatus.Builder status : ofThird) {
            witness.observe(status.build());
        }
        return witness.sawAllEmpty();
    }

    @Test
    void aLogThatAppearsInTheSameProcessIsNew() {
        assertThat(sawAllEmpty(empty(3), empty(3).setHasLog(true))).isTrue();
    }

    @Test
    void anyOtherLogMayBeOld() {
        assertThat(sawAllEmpty()).isFalse();
        assertThat(sawAllEmpty(empty(3).setHasLog(true))).isFalse();
        assertThat(sawAllEmpty(empty(3), empty(3).setHasLog(true).setStartedNanos(1)))
                .isFalse();
        assertThat(sawAllEmpty(empty(3).setEvidence("it has partitions"))).isFalse();
        assertThat(sawAllEmpty(empty(3).clearFixedVoters())).isFalse();
        assertThat(new FoundingWitness(List.of()).sawAllEmpty()).isFalse();
    }
}
