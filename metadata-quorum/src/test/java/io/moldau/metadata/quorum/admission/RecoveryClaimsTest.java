package io.moldau.metadata.quorum.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.metadata.quorum.admission.RecoveryClaims.Verdict;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RecoveryClaimsTest {
    private static final Uuid RECOVERED = new Uuid(7, 7);

    private final RecoveryClaims claims = new RecoveryClaims();

    @Test
    void aRecoveryTakesEffectWithItsFirstBroker() {
        claim(0);
        assertThat(judge(0)).isEqualTo(Verdict.CONTINUES);

        claim(1, 1);
        assertThat(judge(1)).isEqualTo(Verdict.REPLACED);
    }

    @Test
    void brokersThatWereLeftBehindProveNothingEvenAsAMajority() {
        claim(0, 1);
        requests(2, 0, 60);
        requests(3, 0, 60);

        assertThat(judge(60)).isEqualTo(Verdict.REPLACED);
    }

    @Test
    void aBrokerThatHasJustLeftOnlyDelaysTheFence() {
        requests(1, 0, 60);
        claim(61, 1);

        assertThat(judge(61)).isEqualTo(Verdict.UNDECIDED);
        assertThat(judge(70)).isEqualTo(Verdict.REPLACED);
    }

    @Test
    void aRestoredBrokerThatPassesByProvesNothing() {
        claim(0, 1);
        requests(1, 100, 104);
        requests(1, 200, 204);

        assertThat(judge(214)).isEqualTo(Verdict.REPLACED);
    }

    @Test
    void aClaimedBrokerThatStaysDisprovesTheRecoveryForGood() {
        claim(0, 1);
        requests(1, 0, 10);

        assertThat(judge(10)).isEqualTo(Verdict.CONTINUES);
        claim(1000, 1, 2);
        assertThat(judge(1000)).isEqualTo(Verdict.CONTINUES);
        assertThat(claims.knowsRehearsal()).isTrue();
    }

    @Test
    void anOldBrokerWhoseIdAReplacementHasDisprovesNoIdentifiedClaim() {
        claim(0, 2);
        requests(2, 0, 60);
        assertThat(judge(60)).isEqualTo(Verdict.CONTINUES);

        claims.addIdentified(RECOVERED, List.of(1), false, TimeUnit.SECONDS.toNanos(60));
        claim(60, 2);
        claims.add(RECOVERED, List.of(2), true, TimeUnit.SECONDS.toNanos(60));
        requests(2, 60, 120);

        assertThat(judge(120)).isEqualTo(Verdict.REPLACED);
    }

    @Test
    void aVoterWithoutRequestsGoesByTheOthers() {
        claim(0, 1);
        assertThat(claims.judge(List.of(RECOVERED), 0)).isEqualTo(Verdict.UNDECIDED);

        claims.add(RECOVERED, List.of(1), true, 0);
        assertThat(judge(100)).isEqualTo(Verdict.CONTINUES);
    }

    @Test
    void aRehearsalDoesNotCoverARealRecovery() {
        for (int i = 1; i <= 40; i++) {
            claims.add(new Uuid(1, i), List.of(1), true, 0);
        }
        claim(1, 1);

        assertThat(judge(1)).isEqualTo(Verdict.REPLACED);
        assertThat(claims.describe(0)).hasSize(16);
    }

    @Test
    void aRecoveryWithUnknownBrokersIsNoKnownRehearsal() {
        claims.add(RecoveryClaims.UNNAMED, List.of(1, 2, 3), false, 0);
        requests(3, 0, 10);

        assertThat(judge(10)).isEqualTo(Verdict.CONTINUES);
        assertThat(claims.knowsRehearsal()).isFalse();
    }

    private void claim(int second, Integer... brokers) {
        claims.add(RECOVERED, List.of(brokers), false, TimeUnit.SECONDS.toNanos(second));
    }

    private void requests(int brokerId, int fromSecond, int toSecond) {
        for (int second = fromSecond; second <= toSecond; second += 2) {
            claims.requested(brokerId, TimeUnit.SECONDS.toNanos(second));
        }
    }

    private Verdict judge(int second) {
        return claims.judge(List.of(), TimeUnit.SECONDS.toNanos(second));
    }
}
