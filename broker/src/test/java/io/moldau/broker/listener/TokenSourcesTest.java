package io.moldau.broker.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.moldau.broker.config.SaslLogins.TokenOrigin;
import io.moldau.broker.config.SaslLogins.TokenRules;
import io.moldau.broker.sasl.BearerMechanism;
import io.moldau.broker.sasl.SaslExchange.Step;
import io.moldau.broker.sasl.SaslExchange.Success;
import io.moldau.common.time.SystemTime;
import io.moldau.common.time.Time;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenSourcesTest {

    private static final Time TIME = new SystemTime();

    @TempDir
    private Path folder;

    private static String token(TokenOrigin origin) throws IOException {
        return TokenSources.of(origin, TIME).token();
    }

    @Test
    void aTokenWithoutSignatureIsTakenWhereTheseAre() throws Exception {
        String token = token(new TokenOrigin.Unsigned(Map.of("sub", "a \"node\" \\ 1", "aud", "moldau"), 60));
        var rules = new TokenRules(null, 1, 1, 1, null, List.of("moldau"), 0, "scope", "sub");
        Step step = new BearerMechanism(rules, null, TIME)
                .begin()
                .next(("n,,\u0001auth=Bearer " + token + "\u0001\u0001").getBytes(StandardCharsets.UTF_8));
        assertThat(step).isInstanceOfSatisfying(Success.class, success -> {
            assertThat(success.who().principal()).isEqualTo("User:a \"node\" \\ 1");
            assertThat(success.who().expiresMs()).isBetween(TIME.milliseconds() + 50_000, TIME.milliseconds() + 60_000);
        });
    }

    @Test
    void aFileIsReadAnew() throws Exception {
        Path file = folder.resolve("token");
        var origin = new TokenOrigin.File(file.toUri().toString());
        assertThatThrownBy(() -> token(origin)).hasMessage("there is no file " + file);
        Files.writeString(file, "a.b.c\n");
        assertThat(token(origin)).isEqualTo("a.b.c");
        Files.writeString(file, "d.e.f");
        assertThat(token(origin)).isEqualTo("d.e.f");
    }

    @Test
    void aProviderThatGivesNoneIsNamedAndTheSecretIsNot() throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(403, -1);
            exchange.close();
        });
        server.start();
        String url = "http://127.0.0.1:" + server.getAddress().getPort() + "/token";
        var origin = new TokenOrigin.Provider(url, "node", "very-secret", "", 5_000, 5_000);
        try {
            assertThatThrownBy(() -> token(origin)).hasMessage(url + " issued no token to client node: status 403");
        } finally {
            server.stop(0);
        }
        assertThatThrownBy(() -> token(origin))
                .hasMessageContaining(url + " issued no token to client node")
                .message()
                .doesNotContain("very-secret");
    }
}
