package io.moldau.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.controller.ControllerReachability.Decision;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Three controllers and three brokers, with a session of 9 s and `min.insync.replicas=1`.
class BrokerLivenessTest {
    private final BalancedCluster cluster = new BalancedCluster(1, 3);

    @BeforeEach
    void createTopic() {
        assertThat(cluster.set("", "min.insync.replicas", "1")).isNull();
        cluster.createTopic("t", 6, 3, 0, 0);
        cluster.run(2);
    }

    private List<Integer> fenced() {
        return cluster.image().cluster().brokers().stream()
                .filter(BrokerRegistration::fenced)
                .map(BrokerRegistration::id)
                .toList();
    }

    private void killAll() {
        List.of(0, 1, 2).forEach(id -> cluster.broker(id).up = false);
        cluster.failOver();
    }

    /// @return the seconds until all are registered
    private int restart(Integer... brokers) {
        var waiting = new ArrayList<>(List.of(brokers));
        return cluster.runUntil("registered", 15, () -> {
            waiting.removeIf(cluster::tryRegisterAfterKill);
            return waiting.isEmpty();
        });
    }

    @Test
    void anUnreachableControllerHandsOverAndFencesNobody() {
        int unreachable = cluster.activeController();
        cluster.blockActiveController();

        cluster.run(60);

        assertThat(cluster.activeController()).isNotEqualTo(unreachable);
        assertThat(cluster.count(it -> it.partitionEpoch() == 0)).isEqualTo(6);
    }

    @Test
    void oneSilentBrokerIsFencedWithoutAHandover() {
        int active = cluster.activeController();
        cluster.broker(0).up = false;

        cluster.run(10);

        assertThat(fenced()).containsExactly(0);
        assertThat(cluster.activeController()).isEqualTo(active);
    }

    @Test
    void theSuccessorFencesBrokersThatAreReallyGone() {
        cluster.broker(0).up = false;
        cluster.broker(1).up = false;

        cluster.run(20);

        assertThat(fenced()).containsExactly(0, 1);
    }

    @Test
    void aSuccessorThatNoBrokerHasEverReachedHandsOverToo() {
        cluster.failOver();
        cluster.blockActiveController();

        cluster.run(60);

        assertThat(fenced()).isEmpty();
        assertThat(cluster.count(it -> it.partitionEpoch() == 0)).isEqualTo(6);
    }

    @Test
    void anUnreachableControllerThatIsActiveTwiceLeavesNoBrokerFenced() {
        int unreachable = cluster.activeController();
        cluster.blockActiveController();
        cluster.runUntil("a handover", 15, () -> cluster.activeController() != unreachable);
        while (cluster.activeController() != unreachable) {
            cluster.failOver();
        }

        cluster.run(20);

        assertThat(cluster.activeController()).isNotEqualTo(unreachable);
        assertThat(fenced()).isEmpty();
        assertThat(cluster.count(PartitionRegistration::hasLeader)).isEqualTo(6);
    }

    @Test
    void anUnreachableControllerHandsOverWhileAllBrokersAreFenced() {
        killAll();
        cluster.runUntil("fenced", 60, () -> fenced().size() == 3);
        cluster.run(2);
        int unreachable = cluster.activeController();

        cluster.blockActiveControllerForVotersToo();
        cluster.run(12);

        assertThat(cluster.activeController()).isNotEqualTo(unreachable);
    }

    @Test
    void handoversEndWhenAllBrokersAreGone() {
        killAll();
        cluster.runUntil("fenced", 60, () -> fenced().size() == 3);
        cluster.run(2);
        int term = cluster.image().provenance().epoch();

        cluster.run(200);

        assertThat(cluster.image().provenance().epoch()).isEqualTo(term);
    }

    @Test
    void theOnlyBrokersSilenceCountsOnceInSevenSessionsIfNoVoterReachesTheController() {
        var reachability = new ControllerReachability(10);
        List<Integer> brokers = List.of(1);

        assertThat(reachability.decide(brokers, _ -> true, _ -> false, true, 0)).isEqualTo(Decision.FENCE);
        assertThat(reachability.decide(brokers, _ -> true, _ -> false, false, 0))
                .isEqualTo(Decision.HAND_OVER);
        assertThat(reachability.decide(brokers, _ -> true, _ -> false, false, 69))
                .isEqualTo(Decision.FENCE_AND_HAND_OVER);
        assertThat(reachability.decide(brokers, _ -> true, _ -> false, false, 70))
                .isEqualTo(Decision.HAND_OVER);
    }

    @Test
    void twoBrokersThatReturnFromAFullStopLeadWithoutTheThird() {
        killAll();

        restart(0, 1);
        cluster.run(12);

        assertThat(fenced()).containsExactly(2);
        assertThat(cluster.count(it -> it.hasLeader() && it.isr().size() == 2)).isEqualTo(6);
    }

    @Test
    void brokersThatWereFencedTogetherAllStayEligible() {
        killAll();
        cluster.runUntil("fenced", 60, () -> fenced().size() == 3);

        restart(0);
        cluster.run(1);

        assertThat(cluster.count(it -> it.leader() == 0)).isEqualTo(6);
    }

    @Test
    void oneBrokerThatReturnsLeadsToo() {
        killAll();

        restart(0);
        cluster.run(12);

        assertThat(cluster.count(it -> it.leader() == 0)).isEqualTo(6);
    }

    @Test
    void brokersThatAllReturnDoNotWaitForTheSession() {
        killAll();

        assertThat(restart(0, 1, 2)).isLessThanOrEqualTo(1);
        cluster.run(1);

        assertThat(cluster.count(PartitionRegistration::hasLeader)).isEqualTo(6);
    }
}
