package io.moldau.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.config.ConfigException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AnonymousListenersTest {

    private static final String KEY = "moldau.allow.anonymous.listeners";
    private static final String PLAIN_USER = "org.apache.kafka.common.security.plain.PlainLoginModule required"
            + " username=\"a\" password=\"b\" user_a=\"b\";";

    private static NodeConfig config(String... keysAndValues) {
        Map<String, String> settings = new LinkedHashMap<>();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            settings.put(keysAndValues[i], keysAndValues[i + 1]);
        }
        return NodeConfig.fromProperties(settings);
    }

    private static void assertRefused(String line, String... keysAndValues) {
        assertThatThrownBy(() -> config(keysAndValues))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("add the line " + KEY + "=" + line + " to")
                .message()
                .doesNotContain("\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "0.0.0.0", "[::]", "192.168.1.7", "[fd00::7]", "kafka-1.example.org", "127.example.org"})
    void whoIsOpenToOthersHasToSaySo(String host) {
        String listeners = "PLAINTEXT://" + host + ":9092";
        assertRefused("PLAINTEXT", "listeners", listeners);
        assertThat(config("listeners", listeners, KEY, "plaintext").listeners()).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "LOCALHOST", "127.0.0.1", "127.9.9.9", "[::1]", "[0:0:0:0:0:0:0:1]"})
    void thisMachineNeedsNoMention(String host) {
        assertThat(config("listeners", "PLAINTEXT://" + host + ":9092").listeners())
                .hasSize(2);
    }

    @Test
    void oneWordOpensOneListener() {
        String listeners = "PLAINTEXT://:9092,CONTROLLER://:9093";
        assertRefused("PLAINTEXT,CONTROLLER", "listeners", listeners);
        assertRefused("PLAINTEXT,CONTROLLER", "listeners", listeners, KEY, "PLAINTEXT");
        assertRefused("CONTROLLER,PLAINTEXT", "listeners", listeners, KEY, "CONTROLLER");
        assertRefused("SSL,PLAINTEXT", "listeners", "PLAINTEXT://:9092", KEY, "SSL");
    }

    @Test
    void whoAsksForALoginOrACertificateMayBeReached() {
        assertThat(config(
                                "listeners", "SASL_PLAINTEXT://:9092",
                                "inter.broker.listener.name", "SASL_PLAINTEXT",
                                "sasl.enabled.mechanisms", "PLAIN",
                                "sasl.mechanism.inter.broker.protocol", "PLAIN",
                                "sasl.jaas.config", PLAIN_USER)
                        .listeners())
                .hasSize(2);
        String[] tls = {"listeners", "SSL://:9092", "inter.broker.listener.name", "SSL"};
        assertRefused("SSL", tls);
        assertRefused("SSL", with(tls, "ssl.client.auth", "requested"));
        assertRefused(
                "SSL", with(with(tls, "ssl.client.auth", "required"), "listener.name.ssl.ssl.client.auth", "none"));
        assertThat(config(with(tls, "ssl.client.auth", "required")).listeners()).hasSize(2);
        assertThat(config(with(tls, "listener.name.ssl.ssl.client.auth", "required"))
                        .listeners())
                .hasSize(2);
    }

    private static String[] with(String[] settings, String key, String value) {
        String[] all = java.util.Arrays.copyOf(settings, settings.length + 2);
        all[settings.length] = key;
        all[settings.length + 1] = value;
        return all;
    }

    @ParameterizedTest
    @CsvSource({"http://:9644", "http://0.0.0.0:9644", "http://10.0.0.1:9644"})
    void theAdminListenerToo(String listener) {
        assertRefused("admin.listener", "admin.listener", listener);
        assertThat(config("admin.listener", listener, KEY, "admin.listener").listeners())
                .hasSize(2);
        assertThat(config("admin.listener", listener, "admin.token", "0123456789abcdef")
                        .listeners())
                .hasSize(2);
    }

    @Test
    void atTheAdminListenerUsersOfAListenerForClientsLogIn() {
        String[] users = {
            "listeners", "PLAINTEXT://localhost:9092,SASL_PLAINTEXT://:9093",
            "sasl.enabled.mechanisms", "SCRAM-SHA-256",
            "admin.listener", "http://:9644"
        };
        assertThat(config(users).listeners()).hasSize(3);
        // Those of the controllers' listener are nodes.
        assertRefused(
                "admin.listener",
                "listeners",
                "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093",
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
                "sasl.enabled.mechanisms",
                "PLAIN",
                "sasl.mechanism.controller.protocol",
                "PLAIN",
                "sasl.jaas.config",
                PLAIN_USER,
                "admin.listener",
                "http://:9644");
    }

    @Test
    void oneLineIsEnoughForAll() {
        assertRefused("PLAINTEXT,admin.listener", "listeners", "PLAINTEXT://:9092", "admin.listener", "http://:9644");
    }
}
