package io.moldau.broker.sasl.kerberos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.config.SaslLogins.TicketRenewal;
import io.moldau.testing.MockTime;
import java.time.Duration;
import java.util.Date;
import java.util.Map;
import java.util.Random;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.auth.kerberos.KerberosTicket;
import javax.security.auth.login.LoginException;
import org.junit.jupiter.api.Test;

/// A node's own ticket is got when it is needed and anew before it ends, by a clock that the test turns.
class TicketsTest {

    private static final long LIFE_MS = 1_000_000;

    private final MockTime time = new MockTime();
    private boolean answers = true;
    private int asked;
    private Map<String, String> overrides = Map.of();
    private final Tickets tickets =
            new Tickets(this::logIn, () -> new TicketRenewal(10_000, 0.8, 0).with(overrides), time, new Random(1));

    private Subject logIn() throws LoginException {
        asked++;
        if (!answers) {
            throw new LoginException("Connection refused");
        }
        var subject = new Subject();
        var now = new Date(time.milliseconds());
        var node = new KerberosPrincipal("kafka/host@R");
        subject.getPrivateCredentials()
                .add(new KerberosTicket(
                        new byte[1],
                        node,
                        new KerberosPrincipal("krbtgt/R@R"),
                        new byte[16],
                        17,
                        null,
                        now,
                        now,
                        new Date(time.milliseconds() + LIFE_MS),
                        null,
                        null));
        return subject;
    }

    @Test
    void oneTicketServesUntilMostOfItsLifeIsOver() throws LoginException {
        Subject first = tickets.current();
        time.advance(Duration.ofMillis(LIFE_MS * 8 / 10 - 1));
        assertThat(tickets.current()).isSameAs(first);
        assertThat(asked).isEqualTo(1);
        time.advance(Duration.ofMillis(1));
        assertThat(tickets.current()).isNotSameAs(first);
        assertThat(asked).isEqualTo(2);
    }

    @Test
    void theOldTicketServesWhileTheKdcIsAway() throws LoginException {
        Subject first = tickets.current();
        answers = false;
        time.advance(Duration.ofMillis(LIFE_MS * 9 / 10));
        assertThat(tickets.current()).isSameAs(first);
        assertThat(tickets.current()).isSameAs(first);
        assertThat(asked).as("no second request within the shortest time").isEqualTo(2);
        time.advance(Duration.ofMillis(10_000));
        assertThat(tickets.current()).isSameAs(first);
        assertThat(asked).isEqualTo(3);

        time.advance(Duration.ofMillis(LIFE_MS));
        assertThatThrownBy(tickets::current)
                .isInstanceOf(LoginException.class)
                .hasMessageContaining("Connection refused");
        answers = true;
        assertThat(tickets.current()).isNotSameAs(first);
    }

    @Test
    void settingsChangeWhileTheNodeRuns() throws LoginException {
        overrides = Map.of("sasl.kerberos.ticket.renew.window.factor", "0.001");
        Subject first = tickets.current();
        time.advance(Duration.ofSeconds(2));
        assertThat(tickets.current()).isSameAs(first);
        overrides = Map.of("sasl.kerberos.min.time.before.relogin", "2000");
        assertThat(tickets.current()).isNotSameAs(first);
    }
}
