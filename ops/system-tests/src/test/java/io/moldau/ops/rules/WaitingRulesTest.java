package io.moldau.ops.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Tests wait through `Await`: a loop of one's own tends to lack a deadline or to keep a core busy.
class WaitingRulesTest {

    private static final Pattern OWN_WAIT = Pattern.compile("\\.(sleep|onSpinWait)\\(");

    @Test
    void noTestSleepsOrSpinsByItself() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String module : List.of("wire", "log", "metadata-quorum", "broker", "ops", "docker")) {
            try (var files = Files.walk(Checkout.file(module))) {
                files.filter(file -> file.toString().matches(".*/src/test/java/.*\\.java"))
                        .filter(file -> !file.endsWith("Await.java"))
                        .forEach(sources::add);
            }
        }
        List<Path> offenders = new ArrayList<>();
        for (Path source : sources) {
            if (OWN_WAIT.matcher(Files.readString(source)).find()) {
                offenders.add(Checkout.ROOT.relativize(source));
            }
        }

        assertThat(sources).isNotEmpty();
        assertThat(offenders)
                .as("use Await.until, Await.whileTrue or Await.pass")
                .isEmpty();
    }
}
