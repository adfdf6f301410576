package io.moldau.ops.faults;

import io.moldau.broker.tls.TestAuthority;
import io.moldau.common.Endpoint;
import io.moldau.common.config.ConfigException;
import io.moldau.ops.AdministeredNode;
import io.moldau.ops.faults.Fault.Told;
import io.moldau.ops.state.AdvertisedCheck;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// Certificates that are missing, wrong or too old, and clients that speak something else. All of it happens on a node
/// with two listeners, PLAINTEXT and SSL.
final class TlsFaults {

    private static final TestAuthority AUTHORITY = new TestAuthority("CN=authority");
    private static final List<Fault> ALL = new ArrayList<>();

    private TlsFaults() {}

    static List<Fault> all() {
        return ALL;
    }

    @FunctionalInterface
    private interface Settings {
        Map<String, String> on(Path folder) throws Exception;
    }

    /// `start` refuses with the words of `check-config`.
    private static void settings(String id, String staged, List<String> words, Settings settings) {
        ALL.add(new Fault(id, staged, Fault.NONE, "`check-config`, `start`", words, stages -> {
            Path folder = stages.folder();
            Map<String, String> all = all(folder, settings.on(folder));
            List<String> lines = all.entrySet().stream()
                    .map(setting -> setting.getKey() + "=" + setting.getValue())
                    .toList();
            String checked = stages.moldau(
                    "check-config",
                    Files.write(folder.resolve("server.properties"), lines).toString());
            try (AdministeredNode node = stages.start(all)) {
                return Told.text("It started, as node " + node.node().config().nodeId());
            } catch (ConfigException e) {
                String refusal = String.valueOf(e.getMessage());
                return Told.text(checked.contains(refusal) ? checked : "check-config says something else: " + checked);
            }
        }));
    }

    private static Map<String, String> all(Path folder, Map<String, String> tls) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "listeners",
                "PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0",
                "log.dirs",
                folder.resolve("data").toString()));
        settings.putAll(tls);
        return settings;
    }

    private static Map<String, String> pem(Path keys) {
        return Map.of("ssl.keystore.type", "PEM", "ssl.keystore.location", keys.toString());
    }

    private static TestAuthority.Identity node() {
        return AUTHORITY.issue("CN=node", "localhost", "127.0.0.1");
    }

    @FunctionalInterface
    private interface Trouble {
        void with(AdministeredNode node, Path keys) throws Exception;
    }

    /// Something that `doctor` tells of a running node.
    private static void running(
            String id, String staged, List<String> words, TestAuthority.Identity identity, Trouble trouble) {
        ALL.add(new Fault(id, staged, Fault.NONE, "`doctor --node URL`", words, stages -> {
            Path folder = stages.folder();
            Path keys = identity.pemFile(folder.resolve("node.pem"));
            try (AdministeredNode node = stages.start(all(folder, pem(keys)))) {
                trouble.with(node, keys);
                return Told.text(stages.until(
                        words.getFirst(), "doctor", "-b", Stages.bootstrap(node), "--node", Stages.admin(node)));
            }
        }));
    }

    static {
        settings(
                "tls-without-certificate",
                "a listener with TLS and no key store",
                List.of("Listener SSL uses TLS and has no certificate", "Set ssl.keystore.location"),
                folder -> Map.of());
        settings(
                "tls-key-store-missing",
                "`ssl.keystore.location` with a file that does not exist",
                List.of("ssl.keystore.location", "there is no file /nowhere.pem", "Name an existing one"),
                folder -> pem(Path.of("/nowhere.pem")));
        settings(
                "tls-key-store-of-another-type",
                "a PEM file without `ssl.keystore.type=PEM`",
                List.of("ssl.keystore", "ssl.keystore.type"),
                folder -> Map.of(
                        "ssl.keystore.location",
                        node().pemFile(folder.resolve("node.pem")).toString(),
                        "ssl.keystore.password",
                        "secret"));
        settings(
                "tls-key-for-everybody",
                "a private key that every user of the machine can read",
                List.of("ssl.keystore.location", "every user of this machine can read", "chmod o-r"),
                folder -> {
                    Path keys = node().pemFile(folder.resolve("node.pem"));
                    Files.setPosixFilePermissions(keys, PosixFilePermissions.fromString("rw-r--r--"));
                    return pem(keys);
                });
        settings(
                "tls-wrong-password",
                "`ssl.keystore.password` that does not open the key store",
                List.of("ssl.keystore.location", "the password does not open", "Check ssl.keystore.password"),
                folder -> Map.of(
                        "ssl.keystore.location",
                        node().store(folder.resolve("node.p12")).toString(),
                        "ssl.keystore.password",
                        "wrong"));
        settings(
                "tls-trusts-everybody",
                "`ssl.client.auth=required` without a trust store",
                List.of("ssl.client.auth=required", "a public certificate authority", "Set ssl.truststore.location"),
                folder -> {
                    Map<String, String> settings = new HashMap<>(pem(node().pemFile(folder.resolve("node.pem"))));
                    settings.put("ssl.client.auth", "required");
                    return settings;
                });
        running(
                "tls-certificate-expired",
                "the certificate of a listener has expired",
                List.of("The certificate of listener SSL", "has expired", "ssl.keystore.location", "without a restart"),
                AUTHORITY.issue("CN=node", Instant.now().minusSeconds(60), "127.0.0.1"),
                (node, keys) -> {});
        running(
                "tls-certificate-refused",
                "a new certificate that cannot be used is put in the place of the old one",
                List.of(
                        "cannot use the new certificate of listener SSL",
                        "still presents the old one",
                        "Its log says why"),
                node(),
                (node, keys) -> Files.writeString(keys, "no certificate"));
        ALL.add(new Fault(
                "tls-setting-names-no-key-store",
                "a running broker is given a key store that does not exist",
                Fault.NONE,
                "`configs set`",
                List.of("listener.name.ssl.ssl.keystore.location", "there is no file /nowhere", "Name an existing one"),
                stages -> {
                    Path folder = stages.folder();
                    Path keys = node().pemFile(folder.resolve("node.pem"));
                    try (AdministeredNode node = stages.start(all(folder, pem(keys)))) {
                        return Told.text(stages.moldau(
                                "configs",
                                "set",
                                "broker",
                                "1",
                                "listener.name.ssl.ssl.keystore.location=/nowhere",
                                "-b",
                                Stages.bootstrap(node)));
                    }
                }));
        running(
                "tls-spoken-to-in-plain-text",
                "a client without TLS comes to a listener with TLS",
                List.of(
                        "closed 1 connection to listener SSL",
                        "tls",
                        "a client does not use TLS",
                        "ssl.truststore.location"),
                node(),
                (node, keys) -> {
                    Endpoint listener = node.node().listeners().stream()
                            .filter(each -> each.listenerName().equals("SSL"))
                            .findFirst()
                            .orElseThrow();
                    try (Socket socket = new Socket("127.0.0.1", listener.port())) {
                        socket.getOutputStream().write(new byte[] {0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 7, -1, -1});
                        socket.getInputStream().readAllBytes();
                    }
                });
        ALL.add(new Fault(
                "tls-certificate-for-another-name",
                "`advertised.listeners` with a name that the certificate does not have",
                Fault.NONE,
                "a warning of `start` in its log",
                List.of("Listener SSL", "the certificate does not match", "subjectAltName"),
                stages -> {
                    Path folder = stages.folder();
                    Map<String, String> settings = all(
                            folder, pem(AUTHORITY.issue("CN=node", "elsewhere").pemFile(folder.resolve("node.pem"))));
                    try (AdministeredNode node = stages.start(settings)) {
                        return Told.text(node.dialItself().get(Stages.SOON.toSeconds(), TimeUnit.SECONDS).stream()
                                .map(AdvertisedCheck.Problem::toString)
                                .collect(Collectors.joining("\n")));
                    }
                }));
    }
}
