package io.moldau.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@RunsIn({Part.CI, Part.RELEASE})
class DebianPackageIT {

    @Test
    void itInstallsItsUnitsCommandServesAndAPurgeKeepsTheData(@TempDir Path directory) throws Exception {
        assumeTrue(Programs.isThere("dpkg", "--version"), "needs dpkg");
        String script = Files.readString(Checkout.DOCKER.resolve("tests/src/test/scripts/debian.sh"));

        assertThat(Sandbox.run(directory, Map.of("PACKAGE", Release.PACKAGE.toString()), script))
                .contains("systemctl enable --now moldau", "the data is kept");
    }
}
