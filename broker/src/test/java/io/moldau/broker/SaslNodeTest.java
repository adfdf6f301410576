package io.moldau.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.sasl.TestTokens;
import io.moldau.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateDelegationTokenOptions;
import org.apache.kafka.clients.admin.ExpireDelegationTokenOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.DelegationTokenNotFoundException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Java clients log in at a whole node.
class SaslNodeTest {

    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
    private static final String SCRAM = "org.apache.kafka.common.security.scram.ScramLoginModule required ";

    private static final Duration SESSION = Duration.ofSeconds(3);

    private static TestNode node;
    private static TestTokens provider;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        provider = new TestTokens();
        Path keys = Files.writeString(directory.resolve("keys.json"), provider.keys());
        node = TestNode.start(
                directory.resolve("data"),
                "listeners",
                "PLAINTEXT://127.0.0.1:0,SASL://127.0.0.1:0,PLAIN://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,SASL:SASL_PLAINTEXT,PLAIN:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                "inter.broker.listener.name",
                "PLAINTEXT",
                "sasl.enabled.mechanisms",
                "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER",
                "sasl.oauthbearer.jwks.endpoint.url",
                keys.toUri().toString(),
                "sasl.oauthbearer.expected.issuer",
                "us",
                "sasl.oauthbearer.expected.audience",
                "kafka",
                "listener.name.sasl.plain.sasl.jaas.config",
                PLAIN + "user_alice=\"alice secret\" user_bob=\"b\";",
                "listener.name.plain.sasl.enabled.mechanisms",
                "PLAIN",
                "listener.name.plain.plain.sasl.jaas.config",
                PLAIN + "user_alice=\"alice secret\";",
                "listener.name.sasl.plain.connections.max.reauth.ms",
                Long.toString(SESSION.toMillis()),
                "delegation.token.secret.key",
                "of the cluster",
                "moldau.initial.scram.users",
                "SCRAM-SHA-512=[name=admin,password=admin=secret]");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static Map<String, Object> client(String mechanism, String module, String user, String password) {
        Map<String, Object> settings = new HashMap<>();
        settings.put("bootstrap.servers", node.address("SASL"));
        settings.put("security.protocol", "SASL_PLAINTEXT");
        settings.put("sasl.mechanism", mechanism);
        settings.put("sasl.jaas.config", module + "username=\"" + user + "\" password=\"" + password + "\";");
        settings.put("request.timeout.ms", "15000");
        settings.put("default.api.timeout.ms", "20000");
        return settings;
    }

    private static Map<String, Object> admin() {
        return client("SCRAM-SHA-512", SCRAM, "admin", "admin=secret");
    }

    private interface Check {
        void run() throws Exception;
    }

    /// The node hears of changes of the metadata some moments after the controller has made them.
    private static void eventually(Check check) throws Exception {
        Await.until("the check to pass", () -> {
            try {
                check.run();
                return true;
            } catch (AssertionError notYet) {
                throw new IllegalStateException(notYet);
            }
        });
    }

    private static void entersAs(Map<String, Object> settings) throws Exception {
        try (Admin admin = Admin.create(settings)) {
            assertThat(admin.describeCluster().nodes().get()).hasSize(1);
        }
    }

    private static void isRefused(Map<String, Object> settings, Class<? extends Exception> cause, String... words) {
        try (Admin admin = Admin.create(settings)) {
            assertThatThrownBy(() -> admin.describeCluster().nodes().get())
                    .isInstanceOf(ExecutionException.class)
                    .cause()
                    .isInstanceOf(cause)
                    .hasMessageContainingAll(words);
        }
    }

    @Test
    void usersOfTheSettingsLogInByPlain() throws Exception {
        entersAs(client("PLAIN", PLAIN, "alice", "alice secret"));
        String message = "Authentication failed: wrong user or password.";
        isRefused(client("PLAIN", PLAIN, "alice", "wrong"), SaslAuthenticationException.class, message);
        isRefused(client("PLAIN", PLAIN, "nobody", "wrong"), SaslAuthenticationException.class, message);
    }

    @Test
    void aMechanismThatIsNotEnabledIsRefusedByName() {
        Map<String, Object> settings = client("SCRAM-SHA-256", SCRAM, "alice", "alice secret");
        settings.put("bootstrap.servers", node.address("PLAIN"));
        isRefused(settings, UnsupportedSaslMechanismException.class, "SCRAM-SHA-256");
    }

    /// Gives the client a token, as a login at the identity provider would.
    public static final class Bearer implements AuthenticateCallbackHandler {

        @Override
        public void configure(
                Map<String, ?> configs, String saslMechanism, List<AppConfigurationEntry> jaasConfigEntries) {}

        @Override
        public void handle(Callback[] callbacks) {
            long now = System.currentTimeMillis();
            for (Callback callback : callbacks) {
                if (callback instanceof OAuthBearerTokenCallback wanted) {
                    wanted.token(new Token(
                            provider.signed(
                                    "ES256",
                                    "ec",
                                    "{\"sub\":\"erin\",\"iss\":\"us\",\"aud\":\"kafka\",\"iat\":" + now / 1000
                                            + ",\"exp\":" + (now / 1000 + 60) + "}"),
                            now + 60_000));
                }
            }
        }

        @Override
        public void close() {}
    }

    private record Token(String value, long lifetimeMs) implements OAuthBearerToken {

        @Override
        public Set<String> scope() {
            return Set.of();
        }

        @Override
        public String principalName() {
            return "erin";
        }

        @Override
        public Long startTimeMs() {
            return lifetimeMs - 60_000;
        }
    }

    @Test
    void aTokenOfTheIdentityProviderIsEnough() throws Exception {
        Map<String, Object> settings = client(
                "OAUTHBEARER", "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required ", "", "");
        settings.put("sasl.login.callback.handler.class", Bearer.class.getName());
        entersAs(settings);
    }

    @Test
    void aUserOfTheMetadataComesAndIsCutOffWhenHeGoes() throws Exception {
        try (Admin admin = Admin.create(admin())) {
            admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                            "carol", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), "c,=ä")))
                    .all()
                    .get();
            assertThat(admin.describeUserScramCredentials(List.of("carol"))
                            .description("carol")
                            .get()
                            .credentialInfos())
                    .containsExactly(new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096));
            Map<String, Object> carol = client("SCRAM-SHA-256", SCRAM, "carol", "c,=ä");
            eventually(() -> entersAs(carol));
            isRefused(
                    client("SCRAM-SHA-512", SCRAM, "carol", "c,=ä"),
                    SaslAuthenticationException.class,
                    "SCRAM-SHA-512 does not accept these credentials");
            try (Admin hers = Admin.create(carol)) {
                hers.describeCluster().nodes().get();
                int connections = node.node().connectionCount();
                admin.alterUserScramCredentials(
                                List.of(new UserScramCredentialDeletion("carol", ScramMechanism.SCRAM_SHA_256)))
                        .all()
                        .get();
                // Her client comes again and is refused.
                eventually(() -> assertThat(node.node().connectionCount()).isLessThan(connections));
                assertThatThrownBy(() -> hers.describeCluster().nodes().get())
                        .hasCauseInstanceOf(SaslAuthenticationException.class);
            }
        }
    }

    @Test
    void aTokenSpeaksForItsOwnerUntilItEnds() throws Exception {
        try (Admin admin = Admin.create(admin())) {
            DelegationToken token = admin.createDelegationToken(
                            new CreateDelegationTokenOptions().maxLifetimeMs(60_000))
                    .delegationToken()
                    .get();
            Map<String, Object> bearer =
                    client("SCRAM-SHA-256", SCRAM, token.tokenInfo().tokenId(), token.hmacAsBase64String());
            bearer.put(
                    "sasl.jaas.config",
                    String.valueOf(bearer.get("sasl.jaas.config")).replace(";", " tokenauth=true;"));
            eventually(() -> entersAs(bearer));
            try (Admin byToken = Admin.create(bearer)) {
                assertThatThrownBy(() -> byToken.createDelegationToken()
                                .delegationToken()
                                .get())
                        .hasMessageContaining("Delegation Token");
            }
            assertThat(admin.describeDelegationToken().delegationTokens().get())
                    .extracting(known -> known.tokenInfo().tokenId())
                    .contains(token.tokenInfo().tokenId());
            assertThat(admin.renewDelegationToken(token.hmac())
                            .expiryTimestamp()
                            .get())
                    .isEqualTo(token.tokenInfo().maxTimestamp());
            admin.expireDelegationToken(token.hmac(), new ExpireDelegationTokenOptions().expiryTimePeriodMs(-1))
                    .expiryTimestamp()
                    .get();
            assertThatThrownBy(() -> admin.renewDelegationToken(token.hmac())
                            .expiryTimestamp()
                            .get())
                    .hasCauseInstanceOf(DelegationTokenNotFoundException.class);
            eventually(() -> isRefused(bearer, SaslAuthenticationException.class, "SCRAM-SHA-256"));
        }
    }

    /// Sessions of a second and a half: the clients log in again beneath their traffic, and notice nothing.
    @Test
    void clientsLogInAgainWithoutALoss() throws Exception {
        Map<String, Object> settings = client("PLAIN", PLAIN, "bob", "b");
        try (Admin admin = Admin.create(settings)) {
            admin.createTopics(Set.of(new NewTopic("again", 1, (short) 1)))
                    .all()
                    .get();
        }
        settings.put("retries", "0");
        settings.put("group.id", "again");
        settings.put("auto.offset.reset", "earliest");
        int sent = 0;
        int read = 0;
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("again"));
            while (reauthentications(producer) < 2) {
                producer.send(new ProducerRecord<>("again", "x")).get();
                sent++;
                while (read < sent) {
                    read += consumer.poll(SESSION).count();
                }
                // A request that is sent just before the session ends may arrive after it. So the producer, which has
                // no retries, idles until then. The consumer keeps fetching.
                assertThat(consumer.poll(SESSION)).isEmpty();
            }
        }
        assertThat(read).isEqualTo(sent);
    }

    private static double reauthentications(KafkaProducer<?, ?> producer) {
        return producer.metrics().entrySet().stream()
                .filter(metric -> metric.getKey().name().equals("successful-reauthentication-total"))
                .mapToDouble(metric -> (double) metric.getValue().metricValue())
                .sum();
    }
}
