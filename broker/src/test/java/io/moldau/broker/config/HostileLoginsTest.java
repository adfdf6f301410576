package io.moldau.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.config.ConfigException;
import io.moldau.testing.Seeds;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Logins written in any wrong way are refused as settings are, and no refusal shows a piece of a password: it goes to
/// the log, and to whoever changes a broker's settings.
class HostileLoginsTest {

    private static final String SECRET = "Planted";

    private static final List<String> PIECES = List.of(
            "org.apache.kafka.common.security.plain.PlainLoginModule ",
            "required ",
            "user_alice=",
            "\"Planted\"",
            "Planted",
            "\"",
            "'",
            "\\",
            "=",
            ";",
            ",",
            " ",
            "[",
            "]",
            "SCRAM-SHA-512=[name=alice,password=Planted]",
            "iterations=",
            "name=",
            "4096");

    /// A good text with pieces put in and characters taken out.
    private static String damaged(RandomGenerator random, String good) {
        var text = new StringBuilder(good);
        for (int i = 1 + random.nextInt(4); i > 0; i--) {
            // In the first piece there is nothing secret, whatever it looks like.
            int at = random.nextInt(good.indexOf('=') + 1, text.length() + 1);
            if (random.nextBoolean()) {
                text.insert(at, PIECES.get(random.nextInt(PIECES.size())));
            } else {
                text.delete(at, Math.min(text.length(), at + random.nextInt(3)));
            }
        }
        return text.toString();
    }

    private static void isReadOrRefused(String text, Consumer<String> reader) {
        try {
            reader.accept(text);
        } catch (ConfigException e) {
            assertThat(e.getMessage()).as(text).doesNotContain(SECRET);
        }
    }

    @Seeds(count = 10)
    void noRefusalShowsAPassword(long seed) {
        var random = new SplittableRandom(seed);
        for (int i = 0; i < 1000; i++) {
            tryOne(random);
        }
    }

    private static void tryOne(RandomGenerator random) {
        isReadOrRefused(
                damaged(
                        random,
                        "org.apache.kafka.common.security.plain.PlainLoginModule required"
                                + " user_alice=\"Planted;Planted\" user_bob='Planted Planted';"),
                text -> JaasConfig.parse("sasl.jaas.config", text));
        isReadOrRefused(
                damaged(random, "SCRAM-SHA-512=[name=alice,password=Planted];SCRAM-SHA-256=[name=b,password=Planted]"),
                InitialScramUser::parse);
    }
}
