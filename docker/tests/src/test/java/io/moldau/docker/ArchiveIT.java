package io.moldau.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.config.NodeConfig;
import io.moldau.ops.NodeSettings;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The release archive, unpacked outside the checkout.
@RunsIn({Part.CI, Part.RELEASE})
class ArchiveIT {

    private static final Pattern LINK = Pattern.compile("]\\(([^)#: ]+)(?:#[^)]*)?\\)");

    @TempDir
    private static Path directory;

    private static Path home;

    @BeforeAll
    static void unpack() throws Exception {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path parent = Files.createDirectory(directory.resolve("with space"));
        Programs.output(parent, "tar", "xzf", Release.ARCHIVE.toString());
        home = parent.resolve("moldau-" + Release.VERSION);
    }

    @Test
    void itRunsAsAnotherUserWithoutHomeFromAReadOnlyDirectoryThroughALinkWithAnotherCollector() throws Exception {
        String output = Sandbox.run(directory, Map.of("UNPACKED", home.toString()), """
                mount --bind -o ro "$UNPACKED" "$UNPACKED"
                ln -s "$UNPACKED/bin/moldau" link
                install -d -o nobody state
                top=$PWD
                (cd "$UNPACKED" && exec setpriv --reuid nobody --regid "$(id -g nobody)" --clear-groups \\
                  env -i PATH=/usr/bin:/bin "JAVA_HOME=$JAVA_HOME" MOLDAU_JVM_OPTS="-XX:+UseParallelGC -XX:TieredStopAtLevel=1" \\
                  "$top/link" start config/server.properties --data "$top/state") >node.log 2>&1 &
                node=$!
                await grep 'is ready: node' node.log
                round_trip ./link
                stop_cleanly "$node"
                cat node.log
                """);

        assertThat(output).contains("Moldau " + Release.VERSION + " is ready").doesNotContain("ERROR");
    }

    @Test
    void theVersionNamesTheCommit() throws Exception {
        String commit = Files.exists(Checkout.ROOT.resolve(".git"))
                ? Programs.output(Checkout.ROOT, "git", "rev-parse", "HEAD").substring(0, 8)
                : "";

        assertThat(Programs.output(directory, home.resolve("bin/moldau").toString(), "--version"))
                .startsWith("Moldau " + Release.VERSION + " (commit " + commit);
    }

    @ParameterizedTest
    @ValueSource(strings = {"server", "controller", "broker"})
    @RunsIn({Part.VERIFY, Part.RELEASE})
    void theSampleSettingsAreValid(String name) throws IOException {
        String sample = Files.readString(home.resolve("config/" + name + ".properties"));
        Path file = Files.writeString(directory.resolve(name), sample.replaceAll("(?m)^#(?=[a-z])", ""));

        NodeConfig config = NodeConfig.fromProperties(NodeSettings.of(Optional.of(file), Map.of(), Map.of()));

        assertThat(config.withoutEffect()).isEmpty();
        assertThat(config.bootstrapServers()).isNotEmpty();
    }

    @Test
    @RunsIn({Part.VERIFY, Part.RELEASE})
    void everyLibraryHasItsLicence() throws IOException {
        List<String> listed = Files.readAllLines(home.resolve("licenses/THIRD-PARTY.txt")).stream()
                .filter(line -> line.matches("\\S+-\\* .*"))
                .map(line -> line.substring(0, line.indexOf('*')))
                .toList();

        assertThat(files(home.resolve("lib"), ""))
                .map(jar -> jar.getFileName().toString())
                .filteredOn(jar -> !jar.endsWith("-" + Release.VERSION + ".jar"))
                .hasSizeGreaterThan(listed.size())
                .allMatch(jar -> listed.stream().anyMatch(jar::startsWith), "is in THIRD-PARTY.txt");
        assertThat(files(home.resolve("licenses"), "NOTICE"))
                .anyMatch(notice -> notice.toString().contains("ratis-server"));
    }

    /// A jar that it does not name is not loaded, such as the one for Kubernetes service accounts.
    @Test
    @RunsIn({Part.VERIFY, Part.RELEASE})
    void theS3ModuleNamesEveryJarBesideIt() throws IOException {
        Path module = home.resolve("lib/s3/moldau-s3-" + Release.VERSION + ".jar");
        try (var jar = new JarFile(module.toFile())) {
            String named = jar.getManifest().getMainAttributes().getValue(Attributes.Name.CLASS_PATH);

            assertThat(files(home.resolve("lib/s3"), ".jar"))
                    .filteredOn(it -> !it.equals(module))
                    .map(it -> it.getFileName().toString())
                    .anyMatch(it -> it.startsWith("sts-"))
                    .isSubsetOf(named.split(" "));
        }
    }

    @Test
    @RunsIn({Part.VERIFY, Part.RELEASE})
    void theDocsAndDashboardsAreComplete() throws IOException {
        assertThat(home.resolve("dashboards/alerts.yml")).isNotEmptyFile();
        assertThat(files(home, ".md")).hasSizeGreaterThan(20).allSatisfy(page -> {
            String text = Files.readString(page).replaceAll("(?ms)^```.*?^```|`[^`\\n]+`", "");
            assertThat(LINK.matcher(text).results().map(link -> page.resolveSibling(link.group(1))))
                    .allMatch(Files::exists, "is in the archive");
        });
    }

    @Test
    @RunsIn(Part.RELEASE)
    void aCloneBuildsItselfAndRunsANode(@TempDir Path elsewhere) throws Exception {
        Programs.output(elsewhere, "git", "clone", "-q", Checkout.ROOT.toUri().toString(), "clone");
        // Outside the sandbox, which has no network for Maven.
        Programs.Result built = Programs.run(
                elsewhere,
                Map.of(),
                List.of(elsewhere + "/clone/ops/bin/moldau", "--version"),
                "",
                Duration.ofMinutes(20));
        assertThat(built.output()).containsPattern("\\(commit [0-9a-f]{8,}\\)");

        Sandbox.run(elsewhere, Map.of(), """
                clone/ops/bin/moldau start >node.log 2>&1 &
                await grep 'is ready: node' node.log
                round_trip clone/ops/bin/moldau
                stop_cleanly $!
                """);
        assertThat(elsewhere.resolve("data/check-0")).isDirectory();
    }

    private static List<Path> files(Path top, String suffix) throws IOException {
        try (var files = Files.walk(top)) {
            return files.filter(
                            file -> Files.isRegularFile(file) && file.toString().endsWith(suffix))
                    .toList();
        }
    }
}
