package io.moldau.ops.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.NodeServices;
import io.moldau.broker.config.NodeConfig;
import io.moldau.common.FaultHandler;
import io.moldau.ops.AdministeredNode;
import io.moldau.testing.Seeds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/// The admin listener is asked anything: it answers or refuses, and nothing fails inside.
class HostileQuestionsTest {

    private static final int ANSWER_MS = 30_000;

    private static final List<String> PATHS = List.of(
            "/",
            "/live",
            "/ready",
            "/safe-to-stop",
            "/metrics",
            "/console/*",
            "/api/openapi.json",
            "/api/v1/cluster",
            "/api/v1/quorum",
            "/api/v1/rates",
            "/api/v1/findings",
            "/api/v1/brokers/*/configs",
            "/api/v1/brokers/*/why",
            "/api/v1/topics",
            "/api/v1/topics/*",
            "/api/v1/topics/*/configs",
            "/api/v1/topics/*/find",
            "/api/v1/topics/*/partitions/*/records",
            "/api/v1/topics/*/partitions/*/why",
            "/api/v1/topics/*/partitions/*/replica/why",
            "/api/v1/groups",
            "/api/v1/groups/*",
            "/api/v1/groups/*/why",
            "/api/v1/groups/*/queue",
            "*",
            "//*",
            "http://localhost/*",
            "/*/*/*");

    private static final List<String> PARAMETERS =
            List.of("offset", "time", "newest", "limit", "key", "keyHex", "from", "name", "*");

    private static final List<String> VALUES = List.of(
            "words",
            "0",
            "1",
            "-1",
            "99999999999999999999",
            "9223372036854775807",
            "-9223372036854775808",
            "2147483648",
            "true",
            "",
            "%",
            "%zz",
            "%00",
            "%ff%fe",
            "%2e%2e%2f%2e%2e%2fetc%2fpasswd",
            "..",
            "%F0%9F%98%80",
            "%0d%0aX-Evil:%201",
            "<script>",
            "((a*)*)*b",
            "a&a=b",
            "a".repeat(5000),
            "1e9",
            "NaN");

    private static final List<String> HEADERS = List.of(
            "Authorization: Basic %%%",
            "Authorization: Basic " + "QUFB".repeat(500),
            "Authorization: Bearer",
            "If-None-Match: " + "\"".repeat(100),
            "Sec-Fetch-Site: cross-site",
            "Accept-Encoding: gzip;q=x,*",
            "Accept: ,;=",
            "Range: bytes=-5-",
            "Host: localhost:99999999",
            "Content-Length: 3",
            "Transfer-Encoding: chunked",
            "Expect: 100-continue",
            "X: \u00ff\u0001");

    private static final ByteArrayOutputStream LOG = new ByteArrayOutputStream();
    private static final PrintStream REAL = System.err;

    private static AdministeredNode node;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        System.setErr(new PrintStream(LOG, true, StandardCharsets.UTF_8));
        node = AdministeredNode.start(
                NodeConfig.fromProperties(Map.of(
                        "listeners", "PLAINTEXT://127.0.0.1:0",
                        "admin.listener", "http://127.0.0.1:0",
                        "log.dirs", data.toString())),
                NodeServices.real().withFaults(new FaultHandler.Recording()),
                "test");
        node.node().awaitReady(Duration.ofSeconds(60));
        var listener = node.node().listeners().stream()
                .filter(it -> it.listenerName().equals("PLAINTEXT"))
                .findFirst()
                .orElseThrow();
        try (var admin = Admin.create(Map.of("bootstrap.servers", listener.host() + ":" + listener.port()))) {
            admin.createTopics(List.of(new NewTopic("words", 2, (short) 1)))
                    .all()
                    .get();
        }
    }

    @AfterAll
    static void stop() {
        node.close();
        System.setErr(REAL);
    }

    private static String pick(SplittableRandom random, List<String> from) {
        return from.get(random.nextInt(from.size()));
    }

    private static String filled(SplittableRandom random, String template) {
        String filled = template;
        while (filled.contains("*")) {
            String value = random.nextInt(3) == 0 ? pick(random, VALUES) : random.nextBoolean() ? "words" : "0";
            filled = filled.replaceFirst("\\*", value.replace("*", "%2A"));
        }
        return filled;
    }

    private static String request(SplittableRandom random) {
        var request = new StringBuilder(
                        random.nextInt(8) > 0 ? "GET" : pick(random, List.of("POST", "HEAD", "TRACE", "get", "")))
                .append(' ')
                .append(filled(random, pick(random, PATHS)));
        for (int i = random.nextInt(3); i > 0; i--) {
            request.append(request.indexOf("?") < 0 ? '?' : '&')
                    .append(filled(random, pick(random, PARAMETERS)))
                    .append('=')
                    .append(pick(random, VALUES));
        }
        request.append(" HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n");
        if (random.nextInt(3) == 0) {
            request.append(pick(random, HEADERS)).append("\r\n");
        }
        return request.append("\r\n").append("x".repeat(random.nextInt(10))).toString();
    }

    @Seeds(count = 150)
    void whateverIsAskedIsAnsweredOrRefused(long seed) throws IOException {
        String request = request(new SplittableRandom(seed));
        URI uri = URI.create(Objects.requireNonNull(node.adminUrl()));
        String answer;
        try (var socket = new Socket(uri.getHost(), uri.getPort())) {
            socket.setSoTimeout(ANSWER_MS);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            socket.shutdownOutput();
            answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (SocketException e) {
            answer = ""; // closed with bytes of ours unread
        }
        assertThat(answer).as(request).doesNotStartWith("HTTP/1.1 500").doesNotContain("\nX-Evil", "\tat ");
        assertThat(LOG.toString(StandardCharsets.UTF_8))
                .as("the log after %s", request)
                .doesNotContain("ERROR", "\tat ");
        LOG.reset();
    }
}
