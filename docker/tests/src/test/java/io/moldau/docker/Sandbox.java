package io.moldau.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Runs a bash script as root with its own mounts, processes and loopback interface. Documented commands can then use
/// their default ports, and nothing that they start outlives the test.
final class Sandbox {

    private static final List<String> UNSHARE =
            List.of("unshare", "--mount", "--net", "--pid", "--mount-proc", "--kill-child");

    private Sandbox() {}

    /// Fails at the first command that fails. The script has the functions of `sandbox.sh`.
    ///
    /// @return what it printed
    static String run(Path directory, Map<String, String> variables, String script)
            throws IOException, InterruptedException {
        var probe = new ArrayList<>(UNSHARE);
        probe.addAll(List.of("ip", "link", "set", "lo", "up"));
        boolean possible = Programs.isThere("unshare", "--version") && Programs.isThere(probe.toArray(String[]::new));
        assumeTrue(possible || "true".equals(System.getenv("CI")), "needs root, unshare and ip on Linux");

        Path file = Files.createTempFile(directory, "script-", ".sh");
        Files.writeString(
                file, Files.readString(Checkout.DOCKER.resolve("tests/src/test/scripts/sandbox.sh")) + script);
        var environment = new HashMap<>(variables);
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("LC_ALL", "C.UTF-8");
        var command = new ArrayList<>(UNSHARE);
        command.addAll(List.of("bash", file.toString()));
        Programs.Result result = Programs.run(directory, environment, command, "", Duration.ofMinutes(15));
        assertThat(result.status()).as(result.output()).isZero();
        return result.output();
    }
}
