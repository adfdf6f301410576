package io.moldau.ops.cli;

import static io.moldau.ops.cli.FakeCluster.sound;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdminLoginTest {

    private static final String MODULES = "org.apache.kafka.common.security.";
    private static final String ANN = basic("ann:a b\"c");
    private static final String REPLICA = "/api/v1/topics/orders/partitions/0/replica/why";

    @TempDir
    private Path folder;

    private final Typed typed = new Typed(new FakeCluster().withBrokers(1).withTopic("orders", sound(0, 1)));

    private static String basic(String pair) {
        return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8));
    }

    private static Properties client(String protocol, String mechanism, String jaas) {
        var client = new Properties();
        client.putAll(Map.of("security.protocol", protocol, "sasl.mechanism", mechanism, "sasl.jaas.config", jaas));
        return client;
    }

    private static Properties ann() {
        return client(
                "SASL_SSL",
                "SCRAM-SHA-512",
                MODULES + "scram.ScramLoginModule required username=\"ann\" password=\"a b\\\"c\";");
    }

    @Test
    void passwordsAndTheTokenAreLogins() {
        assertThat(AdminLogin.of(ann()).authorization()).isEqualTo(ANN);
        assertThat(AdminLogin.of(client(
                                "SASL_PLAINTEXT",
                                "PLAIN",
                                MODULES + "plain.PlainLoginModule required username=bob password=b;"))
                        .authorization())
                .isEqualTo(basic("bob:b"));
        Properties both = ann();
        both.put("admin.token", "of the admin listener");
        assertThat(AdminLogin.of(both).authorization()).isEqualTo("Bearer of the admin listener");
        assertThat(AdminLogin.of(both).toString() + AdminLogin.of(ann())).doesNotContain("admin listener", "Basic");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "SSL | PLAIN | x.Module required; | this command has no credentials",
                "SASL_SSL | GSSAPI | x.Module required; | an admin listener does not accept GSSAPI",
                "SASL_SSL | OAUTHBEARER | x.Module required; | an admin listener does not accept" + " OAUTHBEARER",
                "SASL_SSL | PLAIN | x.Module required username=u password=p; | no user and password can be read",
                "SASL_SSL | SCRAM-SHA-256 | scram.ScramLoginModule required username=u; | has no user and password",
                "SASL_SSL | SCRAM-SHA-256 | scram.ScramLoginModule required username=u password=p tokenauth=true; |"
                        + " delegation token"
            })
    void whatIsNoLoginThereIsNamed(String protocol, String mechanism, String jaas, String why) {
        AdminLogin login = AdminLogin.of(client(protocol, mechanism, jaas.startsWith("x.") ? jaas : MODULES + jaas));
        assertThat(login.authorization()).isEmpty();
        assertThat(login.missing()).contains(why);
    }

    @ParameterizedTest
    @CsvSource({
        "http://127.0.0.1:9644, true",
        "http://localhost:9644, true",
        "http://[::1]:9644, true",
        "https://kafka-1.example.org, true",
        "http://kafka-1.example.org:9644, false",
        "http://127.0.0.1.example.org:9644, false",
        "http://10.0.0.7:9644, false"
    })
    void secretsStayOnThisMachineOrGoByTls(URI node, boolean isPrivate) {
        assertThat(AdminLogin.isPrivate(node)).isEqualTo(isPrivate);
    }

    private String explain(Properties client, String node) throws IOException {
        return explainWith(client, " --node " + node);
    }

    private String explainWith(Properties client, String options) throws IOException {
        Path file = folder.resolve("client.properties");
        try (var out = Files.newBufferedWriter(file)) {
            client.store(out, null);
        }
        assertThat(typed.run("explain partition orders-0 --command-config " + file + options))
                .isZero();
        return typed.out();
    }

    private void guarded(String node) {
        typed.machine.answer(node + REPLICA, 200, "{\"findings\":[{\"severity\":\"warning\",\"text\":\"It moves.\"}]}");
        typed.machine.logins.put(URI.create(node + REPLICA), ANN);
    }

    @Test
    void noLoginGoesToANodeThatNobodyNamed() throws Exception {
        guarded("http://127.0.0.1:9644");
        assertThat(explainWith(ann(), "")).contains("only guessed").doesNotContain("It moves.");
        assertThat(explain(ann(), "http://127.0.0.1:9644")).contains("It moves.");
    }

    @Test
    void theLoginGoesWhereItIsAskedForAndSafe() throws Exception {
        guarded("http://127.0.0.1:1");
        guarded("https://far");
        guarded("http://far:1");
        typed.machine.answer("http://127.0.0.1:2" + REPLICA, 200, "{\"findings\":[]}");

        assertThat(explain(ann(), "http://127.0.0.1:1")).contains("It moves.");
        assertThat(explain(ann(), "https://far")).contains("It moves.");
        assertThat(explain(ann(), "http://127.0.0.1:2")).doesNotContain("login");
        assertThat(explain(ann(), "http://far:1"))
                .contains(
                        "http://far:1 does not report on its replica: it requires authentication, and no password"
                                + " is sent to another machine over plain HTTP",
                        "HTTPS");
        assertThat(typed.machine.toldALogin)
                .containsExactlyElementsOf(
                        List.of(URI.create("http://127.0.0.1:1" + REPLICA), URI.create("https://far" + REPLICA)));
    }

    @Test
    void whyANodeDidNotTellIsTold() throws Exception {
        guarded("http://127.0.0.1:9644");
        Properties eve =
                client("SASL_SSL", "PLAIN", MODULES + "plain.PlainLoginModule required username=eve password=guess;");
        assertThat(explain(eve, "http://127.0.0.1:9644"))
                .contains("it rejected the credentials of --command-config")
                .doesNotContain("guess");
        // Nobody named this one, but it is there.
        assertThat(typed.run("explain partition orders-0")).isZero();
        assertThat(typed.out())
                .contains("it requires authentication, and this command has no credentials", "admin.token");
        typed.machine.answer("http://far:1/ready", 401, "");
        typed.run("doctor --node http://far:1");
        assertThat(typed.out())
                .contains("The node at http://far:1 does not report its health: it requires authentication");
    }
}
