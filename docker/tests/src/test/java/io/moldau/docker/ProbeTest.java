package io.moldau.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The script that pods and the systemd unit run before a stop, against a stand-in for the admin listener.
class ProbeTest {

    @TempDir
    private Path directory;

    private final AtomicInteger requests = new AtomicInteger();

    @Test
    void aNodesOwnYesIsNotEnough() throws Exception {
        Programs.Result result = awaitStop(120, () -> {
            if (!Files.exists(directory.resolve("stop.order"))) {
                return response(true, false, false);
            }
            boolean granted = requests.incrementAndGet() == 2;
            return response(granted, granted, !granted);
        });

        assertThat(result.status()).isZero();
        assertThat(requests).as("requests for the permission").hasValue(2);
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aPermissionThatCannotComeIsRequestedOnlyAFewTimes() throws Exception {
        Programs.Result result = awaitStop(120, () -> {
            requests.incrementAndGet();
            return response(false, false, false);
        });

        assertThat(result.status()).isZero();
        assertThat(requests).hasValue(5);
    }

    @Test
    void aStopThatIsNeverSafeStillWaitsForThePermission() throws Exception {
        Programs.Result result = awaitStop(120, () -> {
            if (!Files.exists(directory.resolve("stop.order"))) {
                return response(false, false, false);
            }
            boolean granted = requests.incrementAndGet() == 2;
            return response(false, granted, !granted);
        });

        assertThat(result.status()).isZero();
        assertThat(requests).as("requests for the permission").hasValue(2);
    }

    @Test
    void aControllerThatDoesNotRespondIsNotAwaitedToTheEnd() throws Exception {
        Programs.Result result = awaitStop(
                60,
                () -> response(false, false, true)
                        .replace("{", "{\"reasons\":[\"the active controller has not decided: timeout\"],"));

        assertThat(result.status()).isZero();
    }

    @Test
    void theWaitIsLimitedAndNamesItsReason() throws Exception {
        Programs.Result result = awaitStop(0, () -> response(false, false, true));

        assertThat(result.status()).isOne();
        assertThat(result.output()).contains("\"safeToStop\":false");
    }

    private String response(boolean safe, boolean granted, boolean waitingHelps) {
        return "{\"safeToStop\":%b,\"orderFile\":\"%s\",\"granted\":%b,\"waitingHelps\":%b}\n"
                .formatted(safe, directory.resolve("stop.order"), granted, waitingHelps);
    }

    private Programs.Result awaitStop(int seconds, Supplier<String> responses) throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext("/safe-to-stop", exchange -> {
            try (exchange) {
                String response = responses.get();
                byte[] body = response.getBytes(StandardCharsets.UTF_8);
                exchange.sendResponseHeaders(response.contains("\"safeToStop\":true") ? 200 : 503, body.length);
                exchange.getResponseBody().write(body);
            }
        });
        server.start();
        try {
            String probe = Checkout.DOCKER.resolve("image/probe").toString();
            return Programs.run(
                    directory,
                    Map.of(
                            "UNDECIDED_SECONDS",
                            "2",
                            "MOLDAU_ADMIN_LISTENER",
                            "http://127.0.0.1:" + server.getAddress().getPort()),
                    List.of(probe, "--for", Integer.toString(seconds), "/safe-to-stop"));
        } finally {
            server.stop(0);
        }
    }
}
