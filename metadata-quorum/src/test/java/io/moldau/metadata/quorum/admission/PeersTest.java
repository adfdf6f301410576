package io.moldau.metadata.quorum.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.message.ControllerAddress;
import io.moldau.metadata.message.ControllerStatus;
import io.moldau.metadata.quorum.transport.InMemoryRaftNetwork;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PeersTest {

    @Test
    void onlyASilentVoterThatDoesNotListThisOneIsForgotten() {
        var peers = new Peers(new InMemoryRaftNetwork().from(3));
        ControllerStatus own = status(3, "1", "2", "3", "4");
        ControllerStatus responding =
                status(1, "1", "2").toBuilder().setVotersSettled(true).build();
        ControllerStatus restored = status(2, "1", "2");
        ControllerStatus intact = status(4, "1", "2", "3", "4");
        ControllerStatus observer = status(5);
        List.of(responding, restored, intact, observer).forEach(status -> peers.learn(status, own));

        peers.learn(new Survey(Map.of(new PeerAddress("first", 9093), responding), List.of(), List.of()), own);

        assertThat(peers.latest()).containsExactlyInAnyOrder(responding, intact, observer);
    }

    @Test
    void aSilentVoterOfAQuorumWithoutALeaderIsRemembered() {
        var peers = new Peers(new InMemoryRaftNetwork().from(3));
        ControllerStatus own = status(3, "1", "2", "3");
        ControllerStatus later = status(1, "1", "4");
        peers.learn(later, own);

        peers.learn(new Survey(Map.of(), List.of(), List.of()), own);

        assertThat(peers.latest()).containsExactly(later);
    }

    private static ControllerStatus status(int id, String... voters) {
        return ControllerStatus.newBuilder()
                .setController(ControllerAddress.newBuilder().setControllerId(id))
                .setKey(Integer.toString(id))
                .addAllVoters(List.of(voters))
                .build();
    }
}
