package io.moldau.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the `sh` blocks of a page in order, as they are written.
@RunsIn({Part.CI, Part.RELEASE})
class ManualIT {

    private static final Pattern BLOCK = Pattern.compile("(?ms)^```sh\\n(.*?)^```");
    private static final Path RUNBOOK = Checkout.ROOT.resolve("ops/docs/operations.md");

    @TempDir
    private Path directory;

    @Test
    void theReadme() throws Exception {
        Programs.require("kcat", "-V");
        Files.createSymbolicLink(directory.resolve("ops"), Checkout.ROOT.resolve("ops"));

        String output = run(Checkout.ROOT.resolve("README.md"), """
                three_voters() { [[ $(moldau quorum status | grep -cE '^ *[0-9]+ +(leader|voter) ') == 3 ]]; }
                await three_voters
                kcat -b localhost:9092 -L -t greetings
                """);

        assertThat(output).contains("hello\n", "send the reminder\n").containsPattern("isrs: \\d,\\d,\\d");
    }

    @Test
    @RunsIn(Part.RELEASE)
    void theRunbook() throws Exception {
        String output = run(RUNBOOK, """
                echo "records: $(moldau consume orders --from-beginning -e | sort -un | wc -l)"
                echo "brokers: $(kcat -b localhost:9092 -L | grep -c '^  broker ')"
                """);

        assertThat(output).contains("records: 100\n", "brokers: 3\n");
    }

    @Test
    void everyAlertLinksToItsSectionOfTheRunbook() throws IOException {
        var alerts = Chart.at(Yaml.document(Checkout.ROOT.resolve("ops/dashboards/alerts.yml")), "groups/0/rules");
        List<String> runbook = Files.readAllLines(RUNBOOK);

        assertThat(alerts.getAsJsonArray()).isNotEmpty().allSatisfy(alert -> {
            String name = Chart.text(alert, "alert");
            assertThat(Chart.text(alert, "annotations/runbook_url"))
                    .isEqualToIgnoringCase("ops/docs/operations.md#" + name);
            assertThat(runbook).contains("### " + name);
        });
    }

    /// A node, which the page starts in another terminal, runs in the background, and is ready before the next block.
    private String run(Path page, String checks) throws Exception {
        var script = new StringBuilder(Files.readString(Checkout.DOCKER.resolve("tests/src/test/scripts/manual.sh")));
        for (MatchResult block : BLOCK.matcher(Files.readString(page)).results().toList()) {
            script.append(block.group(1).replaceAll("(?m)^\\S*moldau start.*", "in_background $0"));
            script.append("await_nodes\n");
        }
        String classPath = Files.readString(Checkout.ROOT.resolve("ops/system-tests/target/kafka-tools.classpath"));
        return Sandbox.run(
                directory,
                Map.of("LAUNCHER", Checkout.ROOT.resolve("ops/bin/moldau").toString(), "KAFKA_TOOLS", classPath),
                script + checks);
    }
}
