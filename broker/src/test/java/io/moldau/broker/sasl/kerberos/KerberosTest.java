package io.moldau.broker.sasl.kerberos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.moldau.broker.config.SaslLogins.KerberosLogin;
import io.moldau.broker.config.SaslLogins.Kind;
import io.moldau.broker.config.SaslLogins.PeerCredentials;
import io.moldau.broker.config.SaslLogins.TicketRenewal;
import io.moldau.broker.sasl.PeerExchange;
import io.moldau.broker.sasl.PeerExchange.PeerLoginException;
import io.moldau.broker.sasl.SaslExchange;
import io.moldau.broker.sasl.SaslExchange.Challenge;
import io.moldau.broker.sasl.SaslExchange.Interruption;
import io.moldau.broker.sasl.SaslExchange.Judgement;
import io.moldau.broker.sasl.SaslExchange.Refusal;
import io.moldau.broker.sasl.SaslExchange.Step;
import io.moldau.broker.sasl.SaslExchange.Success;
import io.moldau.broker.sasl.SaslExchange.Work;
import io.moldau.common.config.ConfigException;
import io.moldau.common.time.SystemTime;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import io.moldau.testing.TestKdc;
import java.io.Closeable;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Both ends of GSSAPI talk to each other in this process, with tickets of a real KDC.
@RunsIn(Part.CI)
class KerberosTest {

    private static final String CONFIGURATION = "java.security.krb5.conf";

    private static TestKdc kdc;
    private static Path service;
    private static Path clients;

    @BeforeAll
    static void start(@TempDir Path folder) {
        kdc = TestKdc.start(folder.resolve("kdc"));
        service = kdc.keyTab("service", "kafka/localhost");
        clients = kdc.keyTab("clients", "alice", "bob/admin", "other/localhost");
        System.setProperty(CONFIGURATION, kdc.configuration().toString());
    }

    @AfterAll
    static void stop() {
        System.clearProperty(CONFIGURATION);
        if (kdc != null) {
            kdc.close();
        }
    }

    private static KerberosLogin login(Path keyTab, String principal) {
        return new KerberosLogin(
                "sasl.jaas.config",
                principal,
                Map.of(
                        "useKeyTab",
                        "true",
                        "keyTab",
                        keyTab.toString(),
                        "principal",
                        principal,
                        "refreshKrb5Config",
                        "true"));
    }

    private static KerberosMechanism server(String... rules) {
        return new KerberosMechanism(new Kind.Kerberos(login(service, "kafka/localhost"), "rules", List.of(rules)));
    }

    private static PeerExchange client(String principal, String service) {
        return logins(principal, service).begin("localhost");
    }

    private static KerberosLogins logins(String principal, String service) {
        return new KerberosLogins(
                new PeerCredentials.Kerberos(login(clients, principal), service, new TicketRenewal(60_000, 0.8, 0.05)),
                Map::of,
                new SystemTime(),
                new Random(1));
    }

    /// What a message comes to after all waits.
    private static Step answer(SaslExchange exchange, byte[] message) {
        Step step = exchange.next(message);
        while (true) {
            switch (step) {
                case Work work -> step = work.task().get();
                case Judgement judgement -> step = judgement.verdict().get();
                default -> {
                    return step;
                }
            }
        }
    }

    private static Step talk(KerberosMechanism server, PeerExchange client) throws PeerLoginException {
        SaslExchange exchange = server.begin();
        byte[] message = client.next(new byte[0]);
        while (true) {
            switch (answer(exchange, message)) {
                case Challenge(byte[] bytes) -> {
                    assertThat(client.isLast()).isFalse();
                    message = client.next(bytes);
                }
                case Success success -> {
                    assertThat(client.isLast()).isTrue();
                    client.finish(success.bytes());
                    return success;
                }
                case Step end -> {
                    return end;
                }
            }
        }
    }

    @Test
    void aTicketSaysWhoTheClientIs() throws PeerLoginException {
        assertThat(talk(server("DEFAULT"), client("alice", "kafka")))
                .isInstanceOfSatisfying(
                        Success.class,
                        success -> assertThat(success.who().principal()).isEqualTo("User:alice"));
        assertThat(talk(server("RULE:[2:$2-$1]"), client("bob/admin", "kafka")))
                .isInstanceOfSatisfying(
                        Success.class,
                        success -> assertThat(success.who().principal()).isEqualTo("User:admin-bob"));
    }

    /// Sessions end with the ticket, however it is encrypted.
    @ParameterizedTest
    @ValueSource(strings = {"aes128-cts", "aes256-cts", "aes128-sha2", "aes256-sha2"})
    void aSessionLastsAsLongAsItsTicket(String encryption) throws PeerLoginException {
        String service = "of-" + encryption;
        Path keys = kdc.keyTabOf(encryption, service + "/localhost");
        kdc.administer("modprinc -maxlife 40min " + service + "/localhost");
        var server = new KerberosMechanism(
                new Kind.Kerberos(login(keys, service + "/localhost"), "rules", List.of("DEFAULT")));
        long expected = System.currentTimeMillis() + TimeUnit.MINUTES.toMillis(40) + TicketEnd.CLOCK_SKEW_MS;
        assertThat(talk(server, client("alice", service)))
                .isInstanceOfSatisfying(
                        Success.class,
                        success -> assertThat(success.who().expiresMs())
                                .isCloseTo(expected, within(TimeUnit.MINUTES.toMillis(1))));
    }

    /// The example of RFC 3961, appendix A.1, that comes to one block.
    @Test
    void textsAreFoldedAsInTheRfc() {
        assertThat(HexFormat.of().formatHex(TicketEnd.folded("kerberos".getBytes(StandardCharsets.US_ASCII))))
                .isEqualTo("6b65726265726f737b9b5b2b93132b93");
    }

    @Test
    void whoHasNoNameByTheRulesIsRefused() throws PeerLoginException {
        assertThat(talk(server("RULE:[2:$1]"), client("alice", "kafka")))
                .isEqualTo(new Refusal(null, "no rule matches the principal alice@EXAMPLE.ORG"));
    }

    @Test
    void aTicketForAnotherServiceIsRefused() throws PeerLoginException {
        assertThat(talk(server("DEFAULT"), client("alice", "other")))
                .isInstanceOfSatisfying(
                        Refusal.class, refusal -> assertThat(refusal.message()).isNull());
    }

    @Test
    void whatIsNoTicketIsRefused() {
        for (byte[] message : List.of(new byte[0], new byte[] {0x60}, "GET / HTTP/1.1".getBytes())) {
            assertThat(answer(server("DEFAULT").begin(), message)).isInstanceOf(Refusal.class);
        }
    }

    /// It may be the client's own second connection, so he is not told that he is somebody else.
    @Test
    void aMessageThatIsSaidTwiceEndsTheConnectionWithoutVerdict() throws PeerLoginException {
        KerberosMechanism server = server("DEFAULT");
        byte[] first = client("alice", "kafka").next(new byte[0]);
        assertThat(answer(server.begin(), first)).isInstanceOf(Challenge.class);
        assertThat(answer(server.begin(), first)).isInstanceOf(Interruption.class);
    }

    @Test
    void aServiceThatTheKdcDoesNotKnowIsNamed() {
        assertThatThrownBy(() -> client("alice", "nobody").next(new byte[0]))
                .isInstanceOf(PeerLoginException.class)
                .hasMessageContaining("nobody/localhost");
    }

    /// Who has a ticket for a service goes on using it, and the service asks nobody.
    @Test
    void theKdcIsNeededForNewTicketsOnly() throws PeerLoginException {
        KerberosLogins alice = logins("alice", "kafka");
        assertThat(talk(server("DEFAULT"), alice.begin("localhost"))).isInstanceOf(Success.class);
        kdc.close();
        try {
            assertThat(talk(server("DEFAULT"), alice.begin("localhost"))).isInstanceOf(Success.class);
            assertThatThrownBy(() -> client("alice", "kafka").next(new byte[0]))
                    .isInstanceOf(PeerLoginException.class)
                    .hasMessageContaining("no ticket for this node");
        } finally {
            kdc.startAgain();
        }
    }

    /// Takes questions and never answers, over TCP or UDP.
    private static Closeable silence(boolean tcp, int port) throws IOException {
        return tcp
                ? new ServerSocket(port, 50, InetAddress.getLoopbackAddress())
                : new DatagramSocket(port, InetAddress.getLoopbackAddress());
    }

    private static int portOfTheKdc(String configuration) {
        Matcher port = Pattern.compile("kdc = 127.0.0.1:(\\d+)").matcher(configuration);
        assertThat(port.find()).isTrue();
        return Integer.parseInt(port.group(1));
    }

    /// The JDK would wait for a minute and a half.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aKdcThatHangsHoldsALoginForABoundedTime(boolean tcp, @TempDir Path folder) throws IOException {
        String configuration = Files.readString(kdc.configuration());
        Path changed = folder.resolve("krb5.conf");
        Files.writeString(
                changed, tcp ? configuration : configuration.replace("udp_preference_limit = 1", "rdns = false"));
        kdc.close();
        System.setProperty(CONFIGURATION, changed.toString());
        KerberosLogins alice = hurried(login(clients, "alice"), Duration.ofMillis(200));
        try (var _ = silence(tcp, portOfTheKdc(configuration))) {
            assertThatThrownBy(() -> alice.begin("localhost").next(new byte[0]))
                    .isInstanceOf(PeerLoginException.class)
                    .hasMessageContainingAll("did not respond within 200 ms", "krb5.conf");
        } finally {
            System.setProperty(CONFIGURATION, kdc.configuration().toString());
            kdc.startAgain();
        }
        assertThatCode(() -> talk(server("DEFAULT"), client("alice", "kafka"))).doesNotThrowAnyException();
    }

    private static KerberosLogins hurried(KerberosLogin login, Duration longest) {
        return new KerberosLogins(
                new PeerCredentials.Kerberos(login, "kafka", new TicketRenewal(60_000, 0.8, 0.05)),
                Map::of,
                new SystemTime(),
                new Random(1),
                longest);
    }

    /// Questions go on when no login waits for them any more: so the JDK learns to ask the other one first.
    @Test
    void theNextKdcIsFoundThoughTheFirstHangs(@TempDir Path folder) throws Exception {
        String configuration = Files.readString(kdc.configuration());
        Path changed = folder.resolve("krb5.conf");
        var longest = Duration.ofSeconds(1);
        try (var silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Files.writeString(
                    changed,
                    configuration
                            .replace("[realms]", "  kdc_timeout = 2000\n  max_retries = 1\n[realms]")
                            .replace("kdc = ", "kdc = 127.0.0.1:" + silent.getLocalPort() + "\n    kdc = "));
            System.setProperty(CONFIGURATION, changed.toString());
            KerberosLogin first = login(clients, "alice");
            assertThatThrownBy(() -> hurried(first, longest).begin("localhost").next(new byte[0]))
                    .hasMessageContaining("did not respond within");
            // Reading the file again would forget what was learnt.
            Map<String, String> options = new HashMap<>(first.options());
            options.remove("refreshKrb5Config");
            KerberosLogins later = hurried(new KerberosLogin(first.setting(), first.principal(), options), longest);
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
            boolean found = false;
            while (!found) {
                assertThat(System.nanoTime()).isLessThan(end);
                try {
                    found = later.begin("localhost").next(new byte[0]).length > 0;
                } catch (PeerLoginException e) {
                    assertThat(e).hasMessageContaining("did not respond within");
                }
            }
        } finally {
            System.setProperty(CONFIGURATION, kdc.configuration().toString());
        }
    }

    @Test
    void aKeyTabWithoutTheKeyIsToldAtTheStart() {
        assertThatThrownBy(() -> new KerberosMechanism(
                        new Kind.Kerberos(login(clients, "kafka/localhost"), "rules", List.of("DEFAULT"))))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll(
                        "sasl.jaas.config", clients.toString(), "no key of kafka/localhost@EXAMPLE.ORG");
    }
}
