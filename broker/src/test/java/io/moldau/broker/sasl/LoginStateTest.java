package io.moldau.broker.sasl;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.sasl.LoginState.Phase;
import io.moldau.broker.sasl.LoginState.Verdict;
import io.moldau.common.Errors;
import io.moldau.wire.protocol.ApiKey;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LoginStateTest {

    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final short V0 = 0;
    private static final short V1 = 1;

    private long now = 5 * SECOND;

    private LoginState in(Phase phase) {
        LoginState login = LoginState.of(true);
        switch (phase) {
            case BEGIN -> {}
            case HANDSHAKE -> login.versionsTold();
            case EXCHANGE -> login.handshake("PLAIN", V1, true, now);
            case OPEN -> open(login, "alice", 60_000);
            case FAILED -> login.failed();
        }
        assertThat(login.phase()).isEqualTo(phase);
        return login;
    }

    private void open(LoginState login, String user, long maxSessionMs) {
        assertThat(login.handshake("PLAIN", V1, true, now)).isEqualTo(Errors.NONE);
        assertThat(login.succeeded(Identity.user(user), maxSessionMs, 0, now)).isNull();
    }

    @Test
    void eachPhaseLetsInWhatBelongsToIt() {
        Map<Phase, Set<ApiKey>> allowed = Map.of(
                Phase.BEGIN, EnumSet.of(ApiKey.API_VERSIONS, ApiKey.SASL_HANDSHAKE),
                Phase.HANDSHAKE, EnumSet.of(ApiKey.SASL_HANDSHAKE),
                Phase.EXCHANGE, EnumSet.of(ApiKey.API_VERSIONS, ApiKey.SASL_HANDSHAKE, ApiKey.SASL_AUTHENTICATE),
                Phase.OPEN, EnumSet.allOf(ApiKey.class),
                Phase.FAILED, EnumSet.noneOf(ApiKey.class));
        for (Phase phase : Phase.values()) {
            LoginState login = in(phase);
            for (ApiKey api : ApiKey.values()) {
                assertThat(login.judge(api, now))
                        .as("%s while %s", api, phase)
                        .isEqualTo(
                                allowed.getOrDefault(phase, Set.of()).contains(api)
                                        ? Verdict.SERVE
                                        : Verdict.UNEXPECTED);
            }
            assertThat(login.judge(null, now))
                    .as("a node's own request while %s", phase)
                    .isEqualTo(phase == Phase.OPEN ? Verdict.SERVE : Verdict.UNEXPECTED);
        }
    }

    @Test
    void whereNobodyHasToLogInNobodyCan() {
        LoginState login = LoginState.of(false);
        assertThat(login.isStranger()).isFalse();
        assertThat(login.judge(ApiKey.PRODUCE, now)).isEqualTo(Verdict.SERVE);
        assertThat(login.handshake("PLAIN", V1, true, now)).isEqualTo(Errors.ILLEGAL_SASL_STATE);
        assertThat(login.isOpen()).isTrue();
        assertThat(login.principal()).isEqualTo("User:ANONYMOUS");
    }

    @Test
    void anUnknownMechanismEndsIt() {
        LoginState login = in(Phase.BEGIN);
        assertThat(login.handshake("GUESS", V1, false, now)).isEqualTo(Errors.UNSUPPORTED_SASL_MECHANISM);
        assertThat(login.isFailed()).isTrue();
    }

    @Test
    void messagesComeBareAfterTheOldHandshake() {
        LoginState login = in(Phase.BEGIN);
        login.handshake("PLAIN", V0, true, now);
        assertThat(login.takesBareMessages()).isTrue();
        login.succeeded(Identity.user("alice"), 0, 0, now);
        assertThat(login.takesBareMessages()).isFalse();
        assertThat(in(Phase.EXCHANGE).takesBareMessages()).isFalse();
    }

    @Test
    void aSessionEndsUnlessTheClientLogsInAgain() {
        LoginState login = LoginState.of(true);
        open(login, "alice", 2_000);
        assertThat(login.sessionLifetimeMs(2_000, 0)).isEqualTo(2_000);
        now += 2 * SECOND;
        assertThat(login.judge(ApiKey.FETCH, now)).isEqualTo(Verdict.SERVE);
        now++;
        assertThat(login.judge(ApiKey.FETCH, now)).isEqualTo(Verdict.EXPIRED);
        assertThat(login.judge(null, now)).isEqualTo(Verdict.EXPIRED);
        assertThat(login.judge(ApiKey.SASL_HANDSHAKE, now)).isEqualTo(Verdict.SERVE);
        open(login, "alice", 2_000);
        assertThat(login.isAgain()).isTrue();
        assertThat(login.judge(ApiKey.FETCH, now)).isEqualTo(Verdict.SERVE);
        // Once a second at most.
        assertThat(login.handshake("PLAIN", V1, true, now + SECOND / 2)).isEqualTo(Errors.ILLEGAL_SASL_STATE);
        assertThat(login.isOpen()).isTrue();
        assertThat(login.handshake("PLAIN", V1, true, now + SECOND)).isEqualTo(Errors.NONE);
    }

    @Test
    void credentialsThatEndEndTheSession() {
        LoginState login = LoginState.of(true);
        login.handshake("SCRAM-SHA-256", V1, true, now);
        var byToken = new Identity("User:alice", new Identity.Basis.DelegationToken("t"), 10_000L);
        assertThat(login.succeeded(byToken, 60_000, 7_000, now)).isNull();
        assertThat(login.sessionLifetimeMs(60_000, 7_000)).isEqualTo(3_000);
        assertThat(login.judge(ApiKey.FETCH, now + 4 * SECOND)).isEqualTo(Verdict.EXPIRED);
    }

    @Test
    void nobodyBecomesSomebodyElse() {
        LoginState login = in(Phase.OPEN);
        login.handshake("PLAIN", V1, true, now);
        assertThat(login.succeeded(Identity.user("bob"), 0, 0, now))
                .isEqualTo("This connection belongs to User:alice. Open a new one for User:bob.");
        assertThat(login.isFailed()).isTrue();
        assertThat(login.principal()).isEqualTo("User:alice");
    }

    @Test
    void theMechanismStays() {
        LoginState login = in(Phase.OPEN);
        assertThat(login.handshake("SCRAM-SHA-256", V1, true, now)).isEqualTo(Errors.NONE);
        assertThat(login.reasonAgainstExchange()).contains("SCRAM-SHA-256", "cannot re-authenticate with", "PLAIN");
    }

    @Test
    void twoHandshakesAreOneTooMany() {
        LoginState login = in(Phase.EXCHANGE);
        assertThat(login.handshake("PLAIN", V1, true, now)).isEqualTo(Errors.ILLEGAL_SASL_STATE);
        assertThat(login.isFailed()).isTrue();
    }

    @Test
    void aSessionWithoutEndHasNone() {
        LoginState login = LoginState.of(true);
        open(login, "alice", Long.MAX_VALUE);
        assertThat(login.judge(ApiKey.FETCH, now + TimeUnit.DAYS.toNanos(10_000)))
                .isEqualTo(Verdict.SERVE);
        assertThat(login.handshake("PLAIN", V1, true, now + 2 * SECOND)).isEqualTo(Errors.ILLEGAL_SASL_STATE);
        assertThat(login.isOpen()).isTrue();
    }
}
