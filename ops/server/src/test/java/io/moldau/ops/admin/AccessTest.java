package io.moldau.ops.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.admin.Access.Headers;
import io.moldau.ops.admin.Access.Verdict;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AccessTest {

    private static final String TOKEN = "0123456789abcdef";
    private static final Access HERE = new Access(true, "", false);
    private static final Access EVERYWHERE = new Access(false, "", false);
    private static final Access WITH_TOKEN = new Access(false, TOKEN, false);

    private static Headers headers(@Nullable String host, @Nullable String authorization) {
        return new Headers(host, authorization, null, null);
    }

    private static String basic(String pair) {
        return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"localhost", "localhost:9644", "LOCALHOST:1", "127.0.0.1:80", "127.1.2.3", "[::1]:9644", "[::1]"
            })
    void thisMachinesNames(String host) {
        assertThat(HERE.verdict(false, headers(host, null))).isEqualTo(Verdict.ANONYMOUS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "evil.example",
                "127.0.0.1.evil.example",
                "localhost.evil.example:9644",
                "127.evil",
                "10.0.0.1",
                ""
            })
    void underAnotherNameNothingIsShownOnLoopback(String host) {
        assertThat(HERE.verdict(false, headers(host, null))).isEqualTo(Verdict.OTHER_NAME);
        assertThat(HERE.verdict(true, headers(host, null))).isEqualTo(Verdict.OTHER_NAME);
    }

    @Test
    void aPageFromElsewhereMayLeadHereAndNotAsk() {
        assertThat(browser("cross-site", "cors")).isEqualTo(Verdict.OTHER_SITE);
        assertThat(browser("cross-site", "no-cors")).isEqualTo(Verdict.OTHER_SITE);
        assertThat(browser("cross-site", "navigate")).isEqualTo(Verdict.ANONYMOUS);
        assertThat(browser("same-origin", "cors")).isEqualTo(Verdict.ANONYMOUS);
        assertThat(browser("none", "navigate")).isEqualTo(Verdict.ANONYMOUS);
    }

    private static Verdict browser(String site, String mode) {
        return HERE.verdict(false, new Headers("localhost", null, site, mode));
    }

    @Test
    void beyondLoopbackOnlyHealthAndMetrics() {
        assertThat(EVERYWHERE.verdict(true, headers("broker1:9644", null))).isEqualTo(Verdict.ALLOWED);
        assertThat(EVERYWHERE.verdict(false, headers("broker1:9644", null))).isEqualTo(Verdict.NOT_FROM_OUTSIDE);
        // What it says of itself does not count.
        assertThat(EVERYWHERE.verdict(false, headers("localhost", null))).isEqualTo(Verdict.NOT_FROM_OUTSIDE);
    }

    @Test
    void theTokenOpens() {
        assertThat(WITH_TOKEN.verdict(true, headers("broker1", null))).isEqualTo(Verdict.ALLOWED);
        assertThat(WITH_TOKEN.verdict(false, headers("broker1", "Bearer " + TOKEN)))
                .isEqualTo(Verdict.ALLOWED);
        assertThat(WITH_TOKEN.verdict(false, headers("broker1", basic("me:" + TOKEN))))
                .isEqualTo(Verdict.ALLOWED);
        assertThat(new Access(true, "with:colon:in:it", false)
                        .verdict(false, headers("localhost", basic("me:with:colon:in:it"))))
                .isEqualTo(Verdict.ALLOWED);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "Bearer ",
                "Bearer 0123456789abcdeF",
                "Bearer 0123456789abcdef0",
                "Basic %%%",
                "Basic ",
                "0123456789abcdef"
            })
    void whatIsNoTokenDoesNot(String authorization) {
        assertThat(WITH_TOKEN.verdict(false, headers("broker1", authorization))).isEqualTo(Verdict.NO_LOGIN);
        assertThat(WITH_TOKEN.verdict(false, headers("broker1", basic(authorization))))
                .isEqualTo(authorization.equals(TOKEN) ? Verdict.ALLOWED : Verdict.NO_LOGIN);
        assertThat(WITH_TOKEN.verdict(false, headers("broker1", null))).isEqualTo(Verdict.NO_LOGIN);
    }

    @Test
    void onLoopbackTheTokenIsAskedForToo() {
        assertThat(new Access(true, TOKEN, false).verdict(false, headers("localhost", null)))
                .isEqualTo(Verdict.NO_LOGIN);
    }

    @Test
    void whereThereAreUsersTheyLogIn() {
        for (boolean loopback : new boolean[] {true, false}) {
            for (String token : new String[] {"", TOKEN}) {
                var access = new Access(loopback, token, true);
                assertThat(access.verdict(true, headers("localhost", null))).isEqualTo(Verdict.ALLOWED);
                assertThat(access.verdict(false, headers("localhost", null))).isEqualTo(Verdict.NO_LOGIN);
                assertThat(access.verdict(false, headers("localhost", basic("alice:secret"))))
                        .isEqualTo(Verdict.USER);
                assertThat(access.verdict(false, headers("localhost", basic(":secret"))))
                        .isEqualTo(Verdict.NO_LOGIN);
                assertThat(access.verdict(false, headers("localhost", "Bearer secret")))
                        .isEqualTo(Verdict.NO_LOGIN);
                assertThat(access.verdict(false, headers("localhost", basic("alice:" + TOKEN))))
                        .isEqualTo(token.isEmpty() ? Verdict.USER : Verdict.ALLOWED);
            }
        }
        assertThat(headers("localhost", basic("alice:with:colon")).login())
                .isEqualTo(new Access.Login("alice", "with:colon"));
    }
}
