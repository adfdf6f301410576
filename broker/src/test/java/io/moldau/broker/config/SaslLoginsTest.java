package io.moldau.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.config.SaslLogins.KerberosLogin;
import io.moldau.broker.config.SaslLogins.Kind;
import io.moldau.broker.config.SaslLogins.PeerCredentials;
import io.moldau.broker.config.SaslLogins.TicketRenewal;
import io.moldau.broker.config.SaslLogins.TokenOrigin;
import io.moldau.common.config.ConfigException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// What a node makes of settings for SASL, and each mistake it refuses with one line that names the key.
class SaslLoginsTest {

    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
    private static final String SCRAM = "org.apache.kafka.common.security.scram.ScramLoginModule required ";
    private static final String KERBEROS =
            "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true keyTab=\"/k\" ";
    private static final String TOKEN = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required ";
    private static final String UNSIGNED = "org.apache.kafka.common.security.oauthbearer.internals.unsecured"
            + ".OAuthBearerUnsecuredValidatorCallbackHandler";
    private static final String PASSWORD = "very-secret";
    private static final String BOTH =
            PLAIN + "username=\"node\" password=\"" + PASSWORD + "\" user_node=\"" + PASSWORD + "\" user_alice='its';";

    private static NodeConfig config(String... keysAndValues) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "listeners", "SASL_PLAINTEXT://:9092,CONTROLLER://localhost:9093",
                "inter.broker.listener.name", "SASL_PLAINTEXT",
                "sasl.enabled.mechanisms", "PLAIN",
                "sasl.mechanism.inter.broker.protocol", "PLAIN",
                "listener.name.sasl_plaintext.plain.sasl.jaas.config", BOTH));
        for (int i = 0; i < keysAndValues.length; i += 2) {
            if (keysAndValues[i + 1].equals("-")) {
                settings.remove(keysAndValues[i]);
            } else {
                settings.put(keysAndValues[i], keysAndValues[i + 1]);
            }
        }
        return NodeConfig.fromProperties(settings);
    }

    /// Nodes log in by tokens, which are signed.
    private static String[] nodesWithTokens(String... more) {
        List<String> settings = new ArrayList<>(List.of(
                "sasl.enabled.mechanisms", "OAUTHBEARER",
                "sasl.mechanism.inter.broker.protocol", "OAUTHBEARER",
                "sasl.oauthbearer.jwks.endpoint.url", "file:/keys",
                "sasl.oauthbearer.expected.issuer", "provider",
                "sasl.oauthbearer.expected.audience", "moldau"));
        settings.addAll(List.of(more));
        return settings.toArray(String[]::new);
    }

    @Test
    void nodesLogInByTokensOfAProviderOrAFileOrTheirOwn() {
        PeerCredentials byProvider = config(nodesWithTokens(
                        "sasl.oauthbearer.token.endpoint.url", "https://provider/token",
                        "sasl.jaas.config", TOKEN + "clientId=node clientSecret=\"" + PASSWORD + "\" scope=all;",
                        "sasl.login.callback.handler.class",
                                "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler"))
                .logins()
                .atBrokers();
        assertThat(byProvider)
                .isEqualTo(new PeerCredentials.Bearer(
                        "node",
                        new TokenOrigin.Provider("https://provider/token", "node", PASSWORD, "all", 10_000, 10_000),
                        0.8));
        assertThat(String.valueOf(byProvider)).doesNotContain(PASSWORD);
        assertThat(config(nodesWithTokens("sasl.oauthbearer.token.endpoint.url", "file:/token"))
                        .logins()
                        .atBrokers())
                .isEqualTo(new PeerCredentials.Bearer("file:/token", new TokenOrigin.File("file:/token"), 0.8));
        assertThat(config(nodesWithTokens(
                                "sasl.server.callback.handler.class",
                                UNSIGNED,
                                "sasl.jaas.config",
                                TOKEN + "unsecuredLoginStringClaim_sub=node;"))
                        .logins()
                        .atBrokers())
                .isEqualTo(
                        new PeerCredentials.Bearer("node", new TokenOrigin.Unsigned(Map.of("sub", "node"), 3600), 0.8));
    }

    private static Kind kind(NodeConfig config, String mechanism) {
        SaslLogins.Listener listener =
                Objects.requireNonNull(config.logins().listeners().get("SASL_PLAINTEXT"));
        return Objects.requireNonNull(listener.mechanisms().get(mechanism)).kind();
    }

    @Test
    void usersAndTheNodesOwnNameComeFromOneModule() {
        NodeConfig config = config();
        assertThat(kind(config, "PLAIN")).isEqualTo(new Kind.Plain(Map.of("node", PASSWORD, "alice", "its")));
        assertThat(config.logins().atBrokers()).isEqualTo(new PeerCredentials.Password("PLAIN", "node", PASSWORD));
        assertThat(config.logins().atControllers()).isNull();
        assertThat(config.logins().toString()).doesNotContain(PASSWORD);
    }

    @Test
    void theModuleOfTheMechanismIsFoundAmongSeveral() {
        NodeConfig config = config(
                "listener.name.sasl_plaintext.plain.sasl.jaas.config", "-",
                "sasl.jaas.config", SCRAM + "username=n password='p'; " + PLAIN + " user_bob=b;",
                "sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256",
                "sasl.mechanism.inter.broker.protocol", "SCRAM-SHA-256");
        assertThat(kind(config, "PLAIN")).isEqualTo(new Kind.Plain(Map.of("bob", "b")));
        assertThat(config.logins().atBrokers()).isEqualTo(new PeerCredentials.Password("SCRAM-SHA-256", "n", "p"));
    }

    @Test
    void tokensWithoutSignatureAreTakenOnlyWhenAskedFor() {
        NodeConfig config = config(
                "sasl.enabled.mechanisms",
                "PLAIN,OAUTHBEARER",
                "listener.name.sasl_plaintext.oauthbearer.sasl.server.callback.handler.class",
                "org.apache.kafka.common.security.oauthbearer.internals.unsecured."
                        + "OAuthBearerUnsecuredValidatorCallbackHandler");
        assertThat(kind(config, "OAUTHBEARER"))
                .isInstanceOfSatisfying(
                        Kind.Bearer.class,
                        bearer -> assertThat(bearer.rules().jwksUrl()).isNull());
    }

    @Test
    void oneKeyTabLetsClientsInAndLogsTheNodeIn() {
        NodeConfig config = config(
                "sasl.enabled.mechanisms", "-",
                "sasl.mechanism.inter.broker.protocol", "-",
                "sasl.kerberos.service.name", "kafka",
                "sasl.jaas.config", KERBEROS + "principal=\"kafka/host@R\" serviceName=kafka;",
                "listener.name.sasl_plaintext.gssapi.sasl.kerberos.principal.to.local.rules", "RULE:[1:$1],DEFAULT");
        var login = new KerberosLogin(
                "sasl.jaas.config",
                "kafka/host@R",
                Map.of("useKeyTab", "true", "keyTab", "/k", "principal", "kafka/host@R"));
        assertThat(kind(config, "GSSAPI"))
                .isEqualTo(new Kind.Kerberos(
                        login,
                        "listener.name.sasl_plaintext.gssapi.sasl.kerberos.principal.to.local.rules",
                        List.of("RULE:[1:$1]", "DEFAULT")));
        assertThat(config.logins().atBrokers())
                .isEqualTo(new PeerCredentials.Kerberos(login, "kafka", new TicketRenewal(60_000, 0.8, 0.05)));
    }

    static Stream<Arguments> mistakes() {
        String jaas = "listener.name.sasl_plaintext.plain.sasl.jaas.config";
        String bearers = "PLAIN,OAUTHBEARER";
        return Stream.of(
                mistake(
                        "no mechanism",
                        List.of("sasl.enabled.mechanisms", "no client could authenticate"),
                        "sasl.enabled.mechanisms",
                        ""),
                mistake(
                        "GSSAPI by default",
                        List.of("sasl.enabled.mechanisms", "GSSAPI", "by default", "Krb5LoginModule"),
                        "sasl.enabled.mechanisms",
                        "-"),
                mistake(
                        "a node without a principal",
                        List.of("sasl.jaas.config names no principal"),
                        "sasl.enabled.mechanisms",
                        "PLAIN,GSSAPI",
                        "sasl.jaas.config",
                        KERBEROS + ";"),
                mistake(
                        "tickets of a cache",
                        List.of("sasl.jaas.config", "no ticket cache"),
                        "sasl.enabled.mechanisms",
                        "PLAIN,GSSAPI",
                        "sasl.jaas.config",
                        KERBEROS + "principal=\"kafka/host@R\" useTicketCache=true;"),
                mistake(
                        "nodes that ask for another service than theirs",
                        List.of("sasl.kerberos.service.name=kafka", "moldau/host@R"),
                        "sasl.enabled.mechanisms",
                        "GSSAPI",
                        "sasl.mechanism.inter.broker.protocol",
                        "GSSAPI",
                        "sasl.kerberos.service.name",
                        "kafka",
                        "sasl.jaas.config",
                        KERBEROS + "principal=\"moldau/host@R\";"),
                mistake(
                        "an unknown mechanism",
                        List.of("sasl.enabled.mechanisms", "DIGEST-MD5"),
                        "sasl.enabled.mechanisms",
                        "PLAIN,DIGEST-MD5"),
                mistake("no user", List.of("sasl.jaas.config", "names no user"), jaas, "-"),
                mistake(
                        "only the node's own name",
                        List.of(jaas, "names no user"),
                        jaas,
                        PLAIN + "username=a password=b;"),
                mistake(
                        "a login module of others",
                        List.of(jaas, "com.example.Login", "plug-ins are not supported"),
                        jaas,
                        "com.example.Login required;"),
                mistake(
                        "no semicolon",
                        List.of(jaas, "must end with ';'"),
                        jaas,
                        PLAIN + "user_a=\"" + PASSWORD + "\""),
                mistake("an open quote", List.of(jaas, "is not closed"), jaas, PLAIN + "user_a=\"" + PASSWORD + ";"),
                mistake("no flag", List.of(jaas, "required"), jaas, PLAIN.replace("required", "") + "user_a=a;"),
                mistake(
                        "the node may not log in at its like",
                        List.of(jaas, "no user_node"),
                        jaas,
                        PLAIN + "username=node password=" + PASSWORD + " user_a=a;"),
                mistake(
                        "the brokers' mechanism is not offered",
                        List.of("sasl.mechanism.inter.broker.protocol", "sasl.enabled.mechanisms"),
                        "sasl.mechanism.inter.broker.protocol",
                        "SCRAM-SHA-256"),
                mistake(
                        "the brokers' mechanism is left at its default",
                        List.of("sasl.mechanism.inter.broker.protocol=GSSAPI"),
                        "sasl.mechanism.inter.broker.protocol",
                        "-"),
                mistake(
                        "a callback handler of others",
                        List.of("sasl.server.callback.handler.class=com.example.Users", "plug-ins are not supported"),
                        "sasl.server.callback.handler.class",
                        "com.example.Users"),
                mistake(
                        "a login class of others",
                        List.of("sasl.login.class=com.example.Login", "plug-ins are not supported"),
                        "sasl.login.class",
                        "com.example.Login"),
                mistake(
                        "no keys for tokens",
                        List.of("sasl.oauthbearer.jwks.endpoint.url is not set"),
                        "sasl.enabled.mechanisms",
                        bearers),
                mistake(
                        "keys of an unknown kind",
                        List.of("sasl.oauthbearer.jwks.endpoint.url", "ftp:"),
                        "sasl.enabled.mechanisms",
                        bearers,
                        "sasl.oauthbearer.jwks.endpoint.url",
                        "ftp://x/y"),
                mistake(
                        "tokens of any issuer",
                        List.of("sasl.oauthbearer.expected.issuer is not set"),
                        "sasl.enabled.mechanisms",
                        bearers,
                        "sasl.oauthbearer.jwks.endpoint.url",
                        "file:/x"),
                mistake(
                        "tokens for anybody",
                        List.of("sasl.oauthbearer.expected.audience is not set"),
                        "sasl.enabled.mechanisms",
                        bearers,
                        "sasl.oauthbearer.jwks.endpoint.url",
                        "file:/x",
                        "sasl.oauthbearer.expected.issuer",
                        "i"),
                mistake(
                        "nodes without a token",
                        List.of("no token to authenticate with OAUTHBEARER", "sasl.oauthbearer.token.endpoint.url"),
                        nodesWithTokens()),
                mistake(
                        "nodes with tokens that nobody takes",
                        List.of("sasl.jaas.config", "accepts only signed ones"),
                        nodesWithTokens("sasl.jaas.config", TOKEN + "unsecuredLoginStringClaim_sub=node;")),
                mistake(
                        "a token's life of no number",
                        List.of("unsecuredLoginLifetimeSeconds=\"long\""),
                        nodesWithTokens(
                                "sasl.server.callback.handler.class",
                                UNSIGNED,
                                "sasl.jaas.config",
                                TOKEN + "unsecuredLoginStringClaim_sub=node unsecuredLoginLifetimeSeconds=long;")),
                mistake(
                        "a provider that does not know the node",
                        List.of("no credentials", "sasl.oauthbearer.client.credentials.client.id"),
                        nodesWithTokens("sasl.oauthbearer.token.endpoint.url", "https://provider/token")),
                mistake(
                        "tokens from an unknown kind of place",
                        List.of("ftp://provider", "sasl.oauthbearer.token.endpoint.url", "https://"),
                        nodesWithTokens("sasl.oauthbearer.token.endpoint.url", "ftp://provider")),
                mistake(
                        "tokens by a class of others",
                        List.of("sasl.login.callback.handler.class=com.example.Tokens", "plug-ins are not supported"),
                        nodesWithTokens("sasl.login.callback.handler.class", "com.example.Tokens")),
                mistake(
                        "SCRAM among controllers",
                        List.of("sasl.mechanism.controller.protocol=SCRAM-SHA-256", "in the metadata"),
                        "listener.security.protocol.map",
                        "SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
                        "sasl.enabled.mechanisms",
                        "PLAIN,SCRAM-SHA-256",
                        "sasl.jaas.config",
                        BOTH,
                        "sasl.mechanism.controller.protocol",
                        "SCRAM-SHA-256"),
                mistake(
                        "an initial user without password",
                        List.of("moldau.initial.scram.users", "name and a password"),
                        "moldau.initial.scram.users",
                        "SCRAM-SHA-256=[name=a]"),
                mistake(
                        "an initial user with few iterations",
                        List.of("moldau.initial.scram.users", "4096"),
                        "moldau.initial.scram.users",
                        "SCRAM-SHA-256=[name=a,password=" + PASSWORD + ",iterations=10]"));
    }

    private static Arguments mistake(String name, List<String> words, String... settings) {
        return Arguments.of(name, words, settings);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mistakes")
    void eachMistakeIsRefusedInOneLine(String name, List<String> words, String[] settings) {
        assertThatThrownBy(() -> config(settings))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll(words.toArray(String[]::new))
                .hasMessageNotContaining(PASSWORD)
                .hasMessageNotContaining("\n");
    }
}
