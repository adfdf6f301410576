package io.moldau.metadata.quorum.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.metadata.message.ControllerAddress;
import io.moldau.metadata.message.ControllerStatus;
import io.moldau.metadata.quorum.Voter;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PeerLevelsTest {

    private static final int LATEST = MoldauVersion.LATEST.level();

    private static ControllerStatus status(int id, int level) {
        return ControllerStatus.newBuilder()
                .setController(ControllerAddress.newBuilder().setControllerId(id))
                .setHighestLevel(level)
                .build();
    }

    @Test
    void theOldestOrASilentFounderDecides() {
        List<Integer> voters = List.of(1, 2, 3);
        assertThat(PeerLevels.founding(1, List.of(), List.of())).isEqualTo(LATEST);
        assertThat(PeerLevels.founding(1, voters, List.of(status(2, LATEST), status(3, LATEST + 1))))
                .isEqualTo(LATEST);
        assertThat(PeerLevels.founding(1, voters, List.of(status(2, 0), status(3, LATEST))))
                .isZero();
        assertThat(PeerLevels.founding(1, voters, List.of(status(2, LATEST)))).isZero();
    }

    @Test
    void aResponseCountsOnlyForTheControllerThatGaveIt() {
        List<Voter> asked = IntStream.rangeClosed(2, 5)
                .mapToObj(id -> new Voter(id, Uuid.ZERO, "host", id))
                .toList();
        var survey = new Survey(
                Map.of(new PeerAddress("host", 2), status(2, 1), new PeerAddress("host", 3), status(9, 1)),
                List.of(new PeerAddress("host", 4)),
                List.of(new PeerAddress("host", 5)));
        assertThat(PeerLevels.highest(asked, survey, status(1, 1))).isEqualTo(Map.of(2, 1, 4, 0));
    }
}
