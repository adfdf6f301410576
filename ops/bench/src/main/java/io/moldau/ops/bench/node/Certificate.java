package io.moldau.ops.bench.node;

import io.moldau.ops.bench.load.BenchFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/// A key and its own certificate for nodes on the loopback interface, as long as a comparison lasts.
///
/// @param store holds both
record Certificate(Path store) {

    private static final String PASSWORD = "only-for-a-bench";

    /// By the JDK's `keytool`.
    static Certificate make(Path store) throws IOException, InterruptedException {
        Files.createDirectories(store.getParent());
        var keytool = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-genkeypair",
                        "-keyalg",
                        "EC",
                        "-groupname",
                        "secp256r1",
                        "-alias",
                        "bench",
                        "-dname",
                        "CN=localhost",
                        "-ext",
                        "SAN=ip:127.0.0.1,dns:localhost",
                        "-storetype",
                        "PKCS12",
                        "-keystore",
                        store.toString(),
                        "-storepass",
                        PASSWORD)
                .redirectErrorStream(true)
                .start();
        String said = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (keytool.waitFor() != 0) {
            throw new BenchFailure("keytool made no certificate: " + said.strip());
        }
        if (store.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.setPosixFilePermissions(store, PosixFilePermissions.fromString("rw-------"));
        }
        return new Certificate(store);
    }

    /// For a node that shows it.
    Map<String, String> settings() {
        return Map.of(
                "ssl.keystore.type",
                "PKCS12",
                "ssl.keystore.location",
                store.toString(),
                "ssl.keystore.password",
                PASSWORD,
                "ssl.key.password",
                PASSWORD);
    }

    /// Of clients that trust this certificate and no other one.
    SSLSocketFactory sockets() throws IOException {
        try {
            var keys = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
            var trusted = KeyStore.getInstance("PKCS12");
            trusted.load(null, null);
            trusted.setCertificateEntry("bench", keys.getCertificate("bench"));
            var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trusted);
            var context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException e) {
            throw new IOException("the certificate of " + store + " cannot be used", e);
        }
    }

    /// For a node that uses it on all listeners, and trusts it when it connects to other nodes. The listeners keep
    /// their names, so that the command that starts a peer needs no second form.
    Map<String, String> settingsOfAllListeners() {
        Map<String, String> settings = new HashMap<>(settings());
        settings.put("listener.security.protocol.map", "PLAINTEXT:SSL,CONTROLLER:SSL");
        settings.put("inter.broker.listener.name", "PLAINTEXT");
        settings.put("ssl.truststore.type", "PKCS12");
        settings.put("ssl.truststore.location", store.toString());
        settings.put("ssl.truststore.password", PASSWORD);
        return settings;
    }
}
