package io.moldau.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.metadata.quorum.QuorumDescription.Replica;
import java.util.List;
import org.junit.jupiter.api.Test;

class SurplusVotersTest {

    private final SurplusVoters three = new SurplusVoters(3, 1000);

    @Test
    void theLowestIdsAlwaysStay() {
        List<Integer> voters = List.of(104, 100, 102, 103, 101);

        assertThat(voters).filteredOn(id -> three.isSurplus(id, voters)).containsExactly(104, 103);
        assertThat(three.isSurplus(103, List.of(100, 102, 103))).isFalse();
        assertThat(three.isSurplus(105, voters)).isFalse();
        assertThat(new SurplusVoters(0, 1000).isSurplus(104, voters)).isFalse();
    }

    @Test
    void theLeaderRemovesTheLastSilentSurplusVoter() {
        List<Replica> voters = List.of(heard(0, 5000), heard(1, -1), heard(2, 5000), heard(3, -1), heard(4, 4500));

        assertThat(three.dead(voters, 4000, 5000)).isEmpty();
        assertThat(three.dead(voters, 0, 5000)).contains(voters.get(3));
        assertThat(three.dead(voters, 0, 6000)).contains(voters.get(4));
        assertThat(three.dead(voters.subList(0, 3), 0, 60_000)).isEmpty();
    }

    private static Replica heard(int id, long atMs) {
        return new Replica(id, new Uuid(0, id + 1), 0, atMs, atMs);
    }
}
