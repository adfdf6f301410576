package io.moldau.ops.clients;

import io.moldau.ops.node.Ran;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// kcat logs in by everything. It does not stay: where there is one broker, it ends when that ends a session.
///
/// @param folder has certificates
record KcatLogins(Path folder, String user, String password) {

    private static final String LINES = "one\ntwo\n";

    /// @return for each login why it failed; empty if it did not
    Map<String, String> failures(List<String> all, UnaryOperator<String> address) {
        String program = ClientTools.kcat();
        Map<String, CompletableFuture<String>> running = all.stream()
                .collect(Collectors.toMap(
                        login -> login,
                        login -> CompletableFuture.supplyAsync(
                                () -> failure(program, login, address.apply(login)),
                                task -> Thread.ofPlatform().daemon().start(task))));
        return running.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, it -> it.getValue().join()));
    }

    private List<String> options(String login) {
        List<String> options = new ArrayList<>(List.of("ssl.ca.location=" + folder.resolve("authority.pem")));
        switch (login) {
            case EveryLoginIT.TLS -> options.add("security.protocol=SSL");
            case EveryLoginIT.CERTIFICATE ->
                options.addAll(List.of(
                        "security.protocol=SSL",
                        "ssl.certificate.location=" + folder.resolve("client.pem"),
                        "ssl.key.location=" + folder.resolve("client.key")));
            case "OAUTHBEARER" ->
                options.addAll(List.of(
                        "security.protocol=SASL_SSL",
                        "sasl.mechanisms=" + login,
                        "sasl.oauthbearer.method=oidc",
                        "sasl.oauthbearer.client.id=" + user,
                        "sasl.oauthbearer.client.secret=" + password,
                        "sasl.oauthbearer.token.endpoint.url=https://127.0.0.1/token"));
            default ->
                options.addAll(List.of(
                        "security.protocol=SASL_SSL",
                        "sasl.mechanisms=" + login,
                        "sasl.username=" + user,
                        "sasl.password=" + password));
        }
        return options;
    }

    private String failure(String program, String login, String address) {
        String topic = EveryLoginIT.topic(EveryLoginIT.Library.KCAT, login);
        List<String> command = new ArrayList<>(List.of(program, "-q", "-b", address, "-t", topic));
        options(login).forEach(option -> command.addAll(List.of("-X", option)));
        List<String> writing = new ArrayList<>(command);
        writing.addAll(List.of("-P", "-X", "message.timeout.ms=10000"));
        List<String> reading = new ArrayList<>(command);
        reading.addAll(List.of("-C", "-o", "beginning", "-e"));
        try {
            Ran written = Ran.of(new ProcessBuilder(writing), LINES);
            if (written.status() != 0) {
                return "it ended with " + written.status() + ": " + written.output();
            }
            Ran read = Ran.of(new ProcessBuilder(reading), "");
            return read.output().equals(LINES) ? "" : "sent " + LINES + " and found " + read.output();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return e.toString();
        }
    }
}
