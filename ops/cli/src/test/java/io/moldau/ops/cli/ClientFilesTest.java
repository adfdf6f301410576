package io.moldau.ops.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Profiles, client files and the input of `produce`.
class ClientFilesTest {

    private final Typed typed = new Typed(new FakeCluster());

    @TempDir
    Path folder;

    private Properties clientOf(String line) {
        typed.client.clear();
        assertThat(typed.run(line)).as(typed.error()).isZero();
        return typed.client;
    }

    @Test
    void aProfileIsPrivateAndFlagsOverrideIt() throws IOException {
        typed.machine.environment.put("XDG_CONFIG_HOME", folder.toString());
        Path client =
                Files.writeString(folder.resolve("client"), "ssl.key.password=gr\u00fc\u00df \\\\ x\nclient.id=a");
        assertThat(typed.run("profile set prod -b one:1 --use --command-config " + client))
                .isZero();
        assertThat(Files.getPosixFilePermissions(folder.resolve("moldau/profiles/prod.properties")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));

        assertThat(clientOf("topics list"))
                .containsEntry("bootstrap.servers", "one:1")
                .containsEntry("ssl.key.password", "gr\u00fc\u00df \\ x");
        assertThat(clientOf("topics list -b two:2")).doesNotContainKey("ssl.key.password");
        Files.writeString(client, "client.id=b");
        assertThat(clientOf("topics list --profile prod -b two:2 --command-config " + client))
                .containsEntry("bootstrap.servers", "two:2")
                .containsEntry("client.id", "b")
                .containsKey("ssl.key.password");

        typed.run("profile set test -b three:3");
        typed.machine.environment.put("MOLDAU_PROFILE", "test");
        assertThat(clientOf("topics list")).containsEntry("bootstrap.servers", "three:3");
        typed.machine.environment.remove("MOLDAU_PROFILE");

        typed.run("profile show prod");
        typed.run("profile list");
        assertThat(typed.out()).contains("(hidden)", "prod     one:1    yes").doesNotContain("gr\u00fc");
        typed.run("profile delete prod");
        assertThat(clientOf("topics list")).containsEntry("bootstrap.servers", "localhost:9092");
        assertThat(typed.run("profile set ../other -b one:1")).isEqualTo(1);
    }

    @Test
    void theCurrentProfileIsNamedWhenItDecidesTheAddress() {
        typed.machine.environment.put("XDG_CONFIG_HOME", folder.toString());
        typed.run("profile set prod -b one:1 --use");

        assertThat(typed.run("topics list")).isZero();
        assertThat(typed.error()).containsOnlyOnce("using profile prod at one:1");
        assertThat(typed.run("topics list -b one:1")).isZero();
        assertThat(typed.error()).isEmpty();
    }

    @Test
    void theCredentialsOfAnExportedProfileGoToNoOtherAddress() {
        typed.machine.environment.put("XDG_CONFIG_HOME", folder.toString());
        typed.run("profile set prod -b one:1 -X ssl.key.password=s");
        typed.machine.environment.put("MOLDAU_PROFILE", "prod");

        assertThat(clientOf("topics list")).containsKey("ssl.key.password");
        assertThat(clientOf("topics list -b two:2")).doesNotContainKey("ssl.key.password");
    }

    @Test
    void aProfileOfControllersNeverFallsBackToLocalhost() {
        typed.machine.environment.put("XDG_CONFIG_HOME", folder.toString());
        typed.run("profile set prod -X bootstrap.controllers=one:1");

        assertThat(clientOf("topics list --profile prod")).doesNotContainKey("bootstrap.servers");
        assertThat(clientOf("topics list --profile prod -b two:2")).doesNotContainKey("bootstrap.controllers");
        typed.run("profile set prod -b two:2");
        assertThat(clientOf("topics list --profile prod")).doesNotContainKey("bootstrap.controllers");
    }

    @Test
    void withoutAHomeOnlyStoringAProfileFails() {
        assertThat(typed.run("topics list")).isZero();
        assertThat(typed.run("profile set prod -b one:1")).isEqualTo(1);
        assertThat(typed.error()).contains("XDG_CONFIG_HOME");
    }

    @Test
    void aClientFileMayHaveAByteOrderMark() throws IOException {
        Path client = Files.writeString(folder.resolve("client"), "\uFEFFclient.id=a");
        assertThat(clientOf("topics list --command-config " + client)).containsEntry("client.id", "a");
    }

    @Test
    void produceDropsAByteOrderMarkAndKeepsOtherBytes() throws IOException {
        Path input = Files.writeString(folder.resolve("input"), "\u00ef\u00bb\u00bfk:gr\u00fc\r\nlast", ISO_8859_1);
        assertThat(typed.run("produce words -k : -f " + input)).isZero();
        var sent = typed.producer.history();
        assertThat(sent).hasSize(2);
        assertThat(sent.getFirst().key()).isEqualTo("k".getBytes(UTF_8));
        assertThat(sent.getFirst().value()).isEqualTo("gr\u00fc".getBytes(ISO_8859_1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "UTF-16BE", "x-UTF-16LE-BOM", "UTF-32LE", "UTF-32BE"})
    void produceNamesAWideEncoding(String encoding) throws IOException {
        Path input = Files.writeString(folder.resolve("input"), "key:value\n", Charset.forName(encoding));
        assertThat(typed.run("produce words -f " + input)).isEqualTo(1);
        assertThat(typed.error()).contains("encoded in " + (encoding.contains("32") ? "UTF-32" : "UTF-16"));
        assertThat(typed.producer.history()).isEmpty();
    }

    @Test
    void secretsAreHiddenByNameAndInUrls() {
        assertThat(Secrets.shown("sasl.oauthbearer.client.credentials.client.secret", "s"))
                .isEqualTo("(hidden)");
        assertThat(Secrets.shown("sasl.oauthbearer.assertion.private.key.passphrase", "s"))
                .isEqualTo("(hidden)");
        assertThat(Secrets.shown("username", "\"me\" password=\"s\";")).isEqualTo("(hidden)");
        assertThat(Secrets.shown("jwks.url", "https://me:s@host/keys?key=s"))
                .isEqualTo("https://(hidden)@host/keys?(hidden)");
        assertThat(Secrets.shown("delegation.token.max.lifetime.ms", "5")).isEqualTo("5");
    }
}
