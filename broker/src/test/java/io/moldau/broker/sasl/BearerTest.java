package io.moldau.broker.sasl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.SaslLogins.TokenRules;
import io.moldau.broker.sasl.SaslExchange.Challenge;
import io.moldau.broker.sasl.SaslExchange.Refusal;
import io.moldau.broker.sasl.SaslExchange.Step;
import io.moldau.broker.sasl.SaslExchange.Success;
import io.moldau.broker.sasl.SaslExchange.Work;
import io.moldau.testing.Await;
import io.moldau.testing.MockTime;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class BearerTest {

    private static final String OK = "\"sub\":\"alice\",\"iss\":\"us\",\"aud\":[\"x\",\"kafka\"],\"scope\":\"a b\"";

    private static final TestTokens PROVIDER = provider();

    private final MockTime time = new MockTime();
    private final long now = time.milliseconds() / 1000;
    private String published = PROVIDER.keys();
    private int fetched;

    private static TestTokens provider() {
        try {
            return new TestTokens();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static TokenRules rules(@Nullable String url) {
        return new TokenRules(url, 60_000, 100, 10_000, "us", List.of("kafka"), 30, "scope", "sub");
    }

    private BearerMechanism secured() {
        return new BearerMechanism(
                rules("file:/keys"),
                new TokenKeys(
                        () -> {
                            fetched++;
                            if (published.isEmpty()) {
                                throw new IOException("not there");
                            }
                            return published;
                        },
                        60_000,
                        100,
                        10_000,
                        time),
                time);
    }

    private String claims(String others, long issued, long expires) {
        return "{" + others + ",\"iat\":" + issued + ",\"exp\":" + expires + "}";
    }

    private static Step show(SaslExchange exchange, String token) {
        Step step = exchange.next(("n,,\u0001auth=Bearer " + token + "\u0001\u0001").getBytes(UTF_8));
        return step instanceof Work work ? work.task().get() : step;
    }

    private static String outcome(BearerMechanism mechanism, String token) {
        SaslExchange exchange = mechanism.begin();
        Step step = show(exchange, token);
        if (step instanceof Success success) {
            return success.who().principal();
        }
        // RFC 7628: the client hears of the error, answers with one byte, and then it is over.
        assertThat(step)
                .isInstanceOfSatisfying(
                        Challenge.class,
                        challenge -> assertThat(challenge.bytes())
                                .asString(UTF_8)
                                .isEqualTo("{\"status\":\"invalid_token\"}"));
        return exchange.next(new byte[] {1}) instanceof Refusal refusal ? refusal.reason() : "not refused";
    }

    @Test
    void aTokenSaysWhoAndUntilWhen() {
        for (String algorithm : List.of("RS256", "ES256")) {
            String token =
                    PROVIDER.signed(algorithm, algorithm.equals("RS256") ? "rsa" : "ec", claims(OK, now, now + 100));
            assertThat(show(secured().begin(), token)).isInstanceOfSatisfying(Success.class, success -> {
                assertThat(success.who().principal()).isEqualTo("User:alice");
                assertThat(success.who().expiresMs()).isEqualTo((now + 100) * 1000);
            });
        }
    }

    @Test
    void whatIsWrongWithATokenEndsTheLogin() {
        BearerMechanism mechanism = secured();
        String good = PROVIDER.signed("RS256", "rsa", claims(OK, now, now + 100));
        assertThat(outcome(mechanism, good)).isEqualTo("User:alice");
        assertThat(outcome(mechanism, good.substring(0, good.length() - 4) + "AAAA"))
                .contains("signature");
        assertThat(outcome(mechanism, TestTokens.unsigned(claims(OK, now, now + 100))))
                .contains("none", "wrong");
        assertThat(outcome(mechanism, PROVIDER.signed("RS256", "ec", claims(OK, now, now + 100))))
                .contains("wrong");
        assertThat(outcome(mechanism, PROVIDER.signed("RS256", "rsa", claims(OK, now - 90, now - 31))))
                .contains("expired");
        assertThat(outcome(mechanism, PROVIDER.signed("RS256", "rsa", claims(OK, now - 90, now - 20))))
                .as("within the clocks' difference")
                .isEqualTo("User:alice");
        assertThat(outcome(
                        mechanism,
                        PROVIDER.signed("RS256", "rsa", claims(OK + ",\"nbf\":" + (now + 60), now, now + 99))))
                .contains("not valid yet");
        assertThat(outcome(
                        mechanism,
                        PROVIDER.signed("RS256", "rsa", claims(OK.replace("us\"", "them\""), now, now + 99))))
                .contains("issuer");
        assertThat(outcome(mechanism, PROVIDER.signed("RS256", "rsa", claims(OK.replace("kafka", "y"), now, now + 99))))
                .contains("audience");
        assertThat(outcome(mechanism, PROVIDER.signed("RS256", "rsa", claims(OK.replace("alice", " "), now, now + 99))))
                .contains("no subject");
        assertThat(outcome(mechanism, PROVIDER.signed("RS256", "rsa", "{" + OK + "}")))
                .contains("exp");
        assertThat(outcome(mechanism, "a.b")).contains("cannot be read");
    }

    @Test
    void newKeysAreFetchedWhenATokenNamesThem() {
        published = "{\"keys\":[]}";
        BearerMechanism mechanism = secured();
        String token = PROVIDER.signed("RS256", "rsa", claims(OK, now, now + 1000));
        assertThat(outcome(mechanism, token)).contains("not known");
        published = PROVIDER.keys();
        assertThat(outcome(mechanism, token)).as("asked a moment ago").contains("not known");
        assertThat(fetched).isEqualTo(1);
        time.advance(Duration.ofSeconds(2));
        assertThat(outcome(mechanism, token)).isEqualTo("User:alice");
        published = "";
        time.advance(Duration.ofSeconds(61));
        assertThat(outcome(mechanism, token))
                .as("the provider is away, its keys are known")
                .isEqualTo("User:alice");
        assertThat(fetched).isEqualTo(3);
    }

    @Test
    void withoutKeysEverybodyIsWhoHeSays() {
        var mechanism = new BearerMechanism(rules(null), null, time);
        assertThat(outcome(mechanism, TestTokens.unsigned(claims(OK, now, now + 100))))
                .isEqualTo("User:alice");
        assertThat(outcome(mechanism, PROVIDER.signed("RS256", "rsa", claims(OK, now, now + 100))))
                .contains("signed");
    }

    @Test
    void whatIsNoTokenAtAllIsRefused() {
        for (String message :
                List.of("", "n,,", "n,,\u0001auth=Basic abc\u0001\u0001", "y,,\u0001auth=Bearer a.b.c\u0001\u0001")) {
            assertThat(secured().begin().next(message.getBytes(UTF_8))).isInstanceOf(Refusal.class);
        }
    }

    @Test
    void unusableKeysDoNotSpoilTheOthers() {
        published = PROVIDER.keys().replace("[", """
            [{"kty": "EC", "crv": "secp256k1", "x": "AA", "y": "AA"}, {"kty": "RSA", "kid": "bare"}, 7, null,
             {"kty": "EC", "crv": "P-256", "x": "AQ", "y": "AQ"}, {"kty": "OKP", "crv": "Ed25519", "x": "AA"},
            """);

        assertThat(outcome(secured(), PROVIDER.signed("RS256", "rsa", claims(OK, now, now + 100))))
                .isEqualTo("User:alice");
    }

    @Test
    void anEmptyListKeepsTheKnownKeys() {
        BearerMechanism mechanism = secured();
        String token = PROVIDER.signed("RS256", "rsa", claims(OK, now, now + 1000));
        assertThat(outcome(mechanism, token)).isEqualTo("User:alice");
        published = "{\"keys\":[]}";
        time.advance(Duration.ofSeconds(61));

        assertThat(outcome(mechanism, token)).isEqualTo("User:alice");
        assertThat(fetched).isEqualTo(2);
    }

    @Test
    @Timeout(60)
    void aLoginWithANewKeyWaitsForTheFetchUnderWay() throws Exception {
        var fetching = new Semaphore(0);
        var respond = new Semaphore(0);
        TokenKeys.Source slow = () -> {
            fetching.release();
            respond.acquireUninterruptibly();
            return published;
        };
        var mechanism = new BearerMechanism(rules("file:/keys"), new TokenKeys(slow, 60_000, 100, 10_000, time), time);
        String token = PROVIDER.signed("RS256", "rsa", claims(OK, now, now + 100));
        var first = new FutureTask<>(() -> outcome(mechanism, token));
        var second = new FutureTask<>(() -> outcome(mechanism, token));
        Thread.ofPlatform().start(first);
        fetching.acquire();
        Thread waiting = Thread.ofPlatform().start(second);
        Await.whileTrue(() -> waiting.isAlive() && waiting.getState() != Thread.State.TIMED_WAITING);
        respond.release();

        assertThat(List.of(first.get(), second.get())).containsOnly("User:alice");
    }

    @Test
    void thousandsOfExtensionsAreNoProblem() {
        String token = TestTokens.unsigned(claims(OK, now, now + 100));
        String extensions = "x=y\u0001".repeat(20_000);
        String message = "n,a=alice,\u0001" + extensions + "auth=Bearer " + token + "\u0001" + extensions + "\u0001";

        assertThat(new BearerMechanism(rules(null), null, time).begin().next(message.getBytes(UTF_8)))
                .isInstanceOf(Success.class);
    }

    @Test
    void malformedTokensAreRefused() {
        BearerMechanism mechanism = secured();
        String claims = claims(OK, now, now + 100);
        for (String header : List.of(
                "null",
                "[]",
                "{}",
                "{\"alg\":null}",
                "{\"alg\":7}",
                "{\"alg\":\"HS256\",\"kid\":\"shared\"}",
                "{\"alg\":\"RS256\",\"jwk\":{\"kty\":\"EC\"},\"crit\":[null],\"x5c\":[1]}",
                "{\"alg\":\"dir\",\"enc\":\"A128GCM\"}",
                "{\"a\":".repeat(3000))) {
            String token = Base64.getUrlEncoder().encodeToString(header.getBytes(UTF_8)) + ".e30.AAAA";
            assertThat(outcome(mechanism, token)).as(header).startsWith("the token is invalid");
        }
        for (String payload : List.of(
                "null",
                claims.replace("\"sub\"", "\"sub\":\"bob\",\"sub\""),
                claims.replace("\"alice\"", "7"),
                claims(OK, now, Long.MAX_VALUE),
                claims(OK + ",\"nbf\":" + Long.MAX_VALUE, now, now + 100))) {
            assertThat(outcome(mechanism, PROVIDER.signed("RS256", "rsa", payload)))
                    .as(payload)
                    .startsWith("the token is invalid");
        }
    }
}
