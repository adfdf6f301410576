package io.moldau.ops.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.moldau.broker.tls.TestAuthority;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Properties;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ThisMachineTest {

    private static SSLContext context(Path store) throws Exception {
        KeyStore keys = KeyStore.getInstance("PKCS12");
        try (var in = Files.newInputStream(store)) {
            keys.load(in, TestAuthority.PASSWORD.toCharArray());
        }
        KeyManagerFactory own = KeyManagerFactory.getInstance("SunX509");
        own.init(keys, TestAuthority.PASSWORD.toCharArray());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(own.getKeyManagers(), null, null);
        return context;
    }

    /// A proxy before an admin listener has a certificate of the authority that the cluster's clients trust.
    @Test
    void whomTheClientTrustsIsTrustedAndToldWhoAsks(@TempDir Path folder) throws Exception {
        var authority = new TestAuthority("CN=authority");
        Path keys = authority.issue("CN=proxy", "127.0.0.1").store(folder.resolve("proxy.p12"));
        HttpsServer proxy = HttpsServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
        proxy.setHttpsConfigurator(new HttpsConfigurator(context(keys)));
        proxy.createContext("/", exchange -> {
            try (exchange) {
                byte[] said = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"))
                        .getBytes(StandardCharsets.UTF_8);
                exchange.sendResponseHeaders(200, said.length);
                exchange.getResponseBody().write(said);
            }
        });
        proxy.start();
        try {
            URI node = URI.create("https://127.0.0.1:" + proxy.getAddress().getPort() + "/");
            var machine = new ThisMachine();
            var client = new Properties();
            assertThat(machine.get(node, "Bearer x", client).status()).isZero();

            client.put("bootstrap.servers", "localhost:9092");
            client.put("ssl.truststore.type", "PEM");
            client.put(
                    "ssl.truststore.location",
                    authority.pemFile(folder.resolve("authority.pem")).toString());
            assertThat(machine.get(node, "Bearer x", client).body()).isEqualTo("Bearer x");
            assertThat(machine.get(node, "", client).body()).isEqualTo("null");

            client.put("ssl.truststore.location", folder.resolve("none").toString());
            assertThat(machine.get(node, "Bearer x", client))
                    .satisfies(answer -> assertThat(answer.status()).isZero())
                    .satisfies(answer -> assertThat(answer.body()).contains("the properties for TLS cannot be used"));
        } finally {
            proxy.stop(0);
        }
    }
}
