package io.moldau.broker.sasl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.config.SaslLogins.PeerCredentials;
import io.moldau.broker.config.SaslLogins.TokenOrigin;
import io.moldau.broker.sasl.PeerExchange.PeerLoginException;
import io.moldau.testing.MockTime;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class TokenLoginsTest {

    private static final long BEGIN_MS = 1_700_000_000_000L;

    private final MockTime time = new MockTime(BEGIN_MS, 0);
    private int given;
    private boolean away;

    private final TokenLogins logins = new TokenLogins(
            new PeerCredentials.Bearer("node", new TokenOrigin.File("file:/token"), 0.8), this::token, time);

    /// Each lasts 100 seconds.
    private String token() throws IOException {
        if (away) {
            throw new IOException("the provider is away");
        }
        given++;
        return TestTokens.unsigned("{\"jti\":" + given + ",\"exp\":" + (time.milliseconds() / 1000 + 100) + "}");
    }

    private String said() throws PeerLoginException {
        return new String(logins.begin("other").next(new byte[0]), StandardCharsets.UTF_8);
    }

    @Test
    void oneTokenIsGoodForManyLoginsAndThenIsRenewed() throws Exception {
        String first = said();
        assertThat(first).startsWith("n,,\u0001auth=Bearer ").endsWith(".\u0001\u0001");
        time.advance(Duration.ofSeconds(79));
        assertThat(said()).isEqualTo(first);
        time.advance(Duration.ofSeconds(2));
        assertThat(said()).isNotEqualTo(first);
        assertThat(given).isEqualTo(2);
    }

    @Test
    void theOldOneServesToItsEndWhileNobodyGivesANewOne() throws Exception {
        String first = said();
        away = true;
        time.advance(Duration.ofSeconds(99));
        assertThat(said()).isEqualTo(first);
        time.advance(Duration.ofSeconds(2));
        assertThatThrownBy(this::said).hasMessageContaining("no token for this node: the provider is away");
        away = false;
        assertThat(said()).isNotEqualTo(first);
    }

    @Test
    void aRefusalIsAnAnswerWithWords() throws Exception {
        PeerExchange exchange = logins.begin("other");
        exchange.next(new byte[0]);
        assertThat(exchange.isLast()).isTrue();
        exchange.finish(new byte[0]);
        assertThatThrownBy(() -> exchange.finish("{\"status\":\"invalid_token\"}".getBytes(StandardCharsets.UTF_8)))
                .isInstanceOf(PeerLoginException.class)
                .hasMessageContaining("rejected the token of node", "invalid_token");
    }

    @Test
    void answersOfAProviderAreRead() throws Exception {
        assertThat(TokenLogins.tokenIn("{\"access_token\":\"a.b.c\",\"expires_in\":300}"))
                .isEqualTo("a.b.c");
        assertThatThrownBy(() -> TokenLogins.tokenIn("{\"id\":1}")).hasMessageContaining("no access_token");
        assertThatThrownBy(() -> TokenLogins.tokenIn("<html>")).hasMessageContaining("the response is not JSON");
    }
}
