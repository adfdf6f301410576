package io.moldau.ops.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.sasl.TestTokens;
import io.moldau.broker.tls.TestAuthority;
import io.moldau.ops.json.Json;
import io.moldau.ops.node.Logins;
import io.moldau.ops.node.NodeProcess;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/// Every client library logs in by everything, and each connection stays in use while several sessions end: no record
/// may be lost. What a library cannot do stands in [#KNOWN] with the reason, and nothing else may fail.
@RunsIn(Part.CLIENTS)
class EveryLoginIT {

    static final String TLS = "TLS";
    static final String CERTIFICATE = "certificate";
    private static final List<String> SASL = List.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER");
    private static final List<String> ALL =
            Stream.concat(Stream.of(TLS, CERTIFICATE), SASL.stream()).toList();

    private static final String USER = "erin";
    private static final String PASSWORD = "of erin";
    private static final int SESSION_MS = 4000;
    /// For how long a connection stays in use, and thus at least one session longer than a session.
    private static final int SECONDS = 6;

    /// Each has a listener of its own, so that the node's counters tell them apart.
    enum Library {
        JAVA(Stay.LOGS_IN_AGAIN),
        /// Debian's librdkafka.
        KCAT(Stay.SHORT),
        CONFLUENT(Stay.CONNECTS_AGAIN),
        /// A librdkafka of today.
        CURRENT(Stay.LOGS_IN_AGAIN),
        PYTHON(Stay.CONNECTS_AGAIN),
        KAFKAJS(Stay.LOGS_IN_AGAIN),
        PLATFORMATIC(Stay.LOGS_IN_AGAIN);

        private final Stay stay;

        Library(Stay stay) {
            this.stay = stay;
        }

        String prefix() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// What it does when its sessions end.
    enum Stay {
        LOGS_IN_AGAIN,
        CONNECTS_AGAIN,
        /// It is gone before.
        SHORT
    }

    record Cell(Library library, String login) {}

    private static final String NONCE = "librdkafka 2.0.2 repeats a nonce wrongly, as it does with Apache Kafka 4.4";

    private static final Map<Cell, String> KNOWN = Map.of(
            new Cell(Library.KCAT, "SCRAM-SHA-256"), NONCE,
            new Cell(Library.KCAT, "SCRAM-SHA-512"), NONCE,
            new Cell(Library.KCAT, "OAUTHBEARER"), "Debian's librdkafka is built without what asks for tokens",
            new Cell(Library.CONFLUENT, "SCRAM-SHA-256"), NONCE,
            new Cell(Library.CONFLUENT, "SCRAM-SHA-512"), NONCE);

    @TempDir
    private static Path folder;

    private static Logins logins;
    private static NodeProcess node;
    private static String adminUrl = "";
    private static final Map<String, String> LISTENERS = new TreeMap<>();

    @BeforeAll
    static void start() throws Exception {
        var authority = new TestAuthority("CN=authority");
        logins = new Logins(authority.pemFile(folder.resolve("authority.pem")));
        TestAuthority.Identity client = authority.issue("CN=client");
        Files.writeString(folder.resolve("client.key"), client.keyPem());
        Files.writeString(folder.resolve("client.pem"), client.chainPem());
        client.pemFile(folder.resolve("client-both.pem"));
        var provider = new TestTokens();
        Path keys = Files.writeString(folder.resolve("keys.json"), provider.keys());
        Files.writeString(folder.resolve("token"), Logins.token(provider, USER, Duration.ofHours(1)));

        Stream.concat(Stream.of(TLS, CERTIFICATE), Stream.of(Library.values()).map(Library::name))
                .forEach(name -> LISTENERS.put(name, "127.0.0.1:" + NodeProcess.freePort()));
        adminUrl = "http://127.0.0.1:" + NodeProcess.freePort();
        List<String> settings = new ArrayList<>(List.of(
                "listeners="
                        + LISTENERS.entrySet().stream()
                                .map(it -> it.getKey().toUpperCase(Locale.ROOT) + "://" + it.getValue())
                                .collect(Collectors.joining(","))
                        + ",CONTROLLER://127.0.0.1:" + NodeProcess.freePort(),
                "listener.security.protocol.map="
                        + Stream.of(Library.values())
                                .map(library -> library + ":SASL_SSL")
                                .collect(Collectors.joining(","))
                        + ",TLS:SSL,CERTIFICATE:SSL,CONTROLLER:PLAINTEXT",
                "inter.broker.listener.name=TLS",
                "admin.listener=" + adminUrl,
                "ssl.keystore.type=PEM",
                "ssl.keystore.location="
                        + authority.issue("CN=node", "localhost", "127.0.0.1").pemFile(folder.resolve("node.pem")),
                "ssl.truststore.type=PEM",
                "ssl.truststore.location=" + logins.authority(),
                "listener.name.certificate.ssl.client.auth=required",
                "sasl.enabled.mechanisms=" + String.join(",", SASL),
                "sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_" + USER + "=\""
                        + PASSWORD + "\";",
                "moldau.initial.scram.users="
                        + Stream.of("SCRAM-SHA-256", "SCRAM-SHA-512")
                                .map(each -> each + "=[name=" + USER + ",password=" + PASSWORD + "]")
                                .collect(Collectors.joining(";")),
                "connections.max.reauth.ms=" + SESSION_MS));
        Logins.bearerSettings(keys).forEach((key, value) -> settings.add(key + "=" + value));
        node = NodeProcess.start(folder.resolve("data"), settings.toArray(String[]::new));

        Map<String, Object> admin = new HashMap<>(logins.nobody());
        admin.put("bootstrap.servers", LISTENERS.get(TLS));
        try (Admin topics = Admin.create(admin)) {
            topics.createTopics(Stream.of(Library.values())
                            .flatMap(library -> ALL.stream().map(login -> topic(library, login)))
                            .map(name -> new NewTopic(name, 1, (short) 1))
                            .toList())
                    .all()
                    .get();
        }
        Map<String, Object> plan = new HashMap<>(Map.of(
                "logins", ALL,
                "user", USER,
                "password", PASSWORD,
                "seconds", SECONDS));
        plan.put(TLS, LISTENERS.get(TLS));
        plan.put(CERTIFICATE, LISTENERS.get(CERTIFICATE));
        Files.writeString(folder.resolve("logins.json"), Json.indented(plan));
    }

    @AfterAll
    static void stop() {
        if (node != null) {
            node.close();
        }
    }

    static String topic(Library library, String login) {
        return library.prefix() + "-" + login;
    }

    private static String address(Library library, String login) {
        String own = LISTENERS.get(login);
        return own == null ? String.valueOf(LISTENERS.get(library.name())) : own;
    }

    /// All at once, since most of the time they wait for sessions to end.
    @TestFactory
    List<DynamicTest> everyLibraryByEveryLogin() {
        Map<Library, CompletableFuture<Map<String, String>>> running = new EnumMap<>(Library.class);
        running.put(
                Library.JAVA,
                inBackground(() -> new JavaLogins(logins, folder, USER, PASSWORD, Duration.ofSeconds(SECONDS))
                        .failures(ALL, login -> address(Library.JAVA, login))));
        running.put(
                Library.KCAT,
                inBackground(() ->
                        new KcatLogins(folder, USER, PASSWORD).failures(ALL, login -> address(Library.KCAT, login))));
        script(running, Library.CONFLUENT, () -> ClientScript.python("confluent_kafka", "confluent_logins.py"));
        script(running, Library.CURRENT, () -> ClientScript.currentPython("confluent_logins.py"));
        script(running, Library.PYTHON, () -> ClientScript.python("kafka", "kafka_python_logins.py"));
        script(running, Library.KAFKAJS, () -> ClientScript.node("kafkajs_logins.cjs"));
        script(running, Library.PLATFORMATIC, () -> ClientScript.node("platformatic_logins.cjs"));
        return running.entrySet().stream()
                .flatMap(library -> ALL.stream()
                        .map(login -> DynamicTest.dynamicTest(
                                library.getKey() + " by " + login,
                                () -> judge(new Cell(library.getKey(), login), join(library.getValue())))))
                .toList();
    }

    private static void judge(Cell cell, Map<String, String> failures) throws Exception {
        assertThat(failures).containsKey(cell.login());
        String failure = String.valueOf(failures.get(cell.login()));
        if (KNOWN.containsKey(cell)) {
            // Who can do it now has to leave the list, and to be told in the document.
            assertThat(failure).as(KNOWN.get(cell)).isNotEmpty();
            return;
        }
        assertThat(failure).isEmpty();
        if (SASL.contains(cell.login())) {
            double again = counted("successful_reauthentication_total", cell.library(), cell.login());
            switch (cell.library().stay) {
                case LOGS_IN_AGAIN ->
                    assertThat(again).as("logins on open connections").isPositive();
                case CONNECTS_AGAIN -> {
                    assertThat(again).as("logins on open connections").isZero();
                    assertThat(counted("expired_connections_killed_count_total", cell.library(), ""))
                            .as("connections that were ended")
                            .isPositive();
                }
                case SHORT -> assertThat(again).as("logins on open connections").isZero();
            }
        }
    }

    /// What the node has counted at the library's listener.
    ///
    /// @param mechanism empty if the counter is not by mechanism
    private static double counted(String name, Library library, String mechanism) throws Exception {
        try (HttpClient http = HttpClient.newHttpClient()) {
            String metrics = http.send(
                            HttpRequest.newBuilder(URI.create(adminUrl + "/metrics"))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
            return metrics.lines()
                    .filter(line -> line.startsWith("kafka_server_socket_server_metrics_" + name + "{"))
                    .filter(line -> line.contains("\"" + library + "\""))
                    .filter(line -> line.contains(mechanism))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                    .sum();
        }
    }

    private static void script(
            Map<Library, CompletableFuture<Map<String, String>>> running,
            Library library,
            Supplier<ClientScript> script) {
        running.put(
                library,
                inBackground(() ->
                        script
                                .get()
                                .run(String.valueOf(LISTENERS.get(library.name())), library.prefix(), folder.toString())
                                .stream()
                                .collect(Collectors.toMap(
                                        ClientScript::name, line -> line.startsWith("ok ") ? "" : line))));
    }

    private static <T> CompletableFuture<T> inBackground(Supplier<T> work) {
        return CompletableFuture.supplyAsync(
                work, task -> Thread.ofPlatform().daemon().start(task));
    }

    /// A library that is not installed skips its tests.
    private static <T> T join(CompletableFuture<T> work) {
        try {
            return work.join();
        } catch (CompletionException e) {
            switch (e.getCause()) {
                case RuntimeException cause -> throw cause;
                case Error cause -> throw cause;
                case null, default -> throw e;
            }
        }
    }
}
