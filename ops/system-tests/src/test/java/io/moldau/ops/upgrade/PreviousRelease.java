package io.moldau.ops.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;

/// The release that upgrades start from. `.ci/run long` builds it.
final class PreviousRelease {

    static final String LAUNCHER = "moldau.previous.launcher";

    private PreviousRelease() {}

    static Path launcher() {
        var launcher = Path.of(System.getProperty(LAUNCHER, "")).toAbsolutePath();
        assertThat(launcher).as("-D" + LAUNCHER).isRegularFile().isExecutable();
        return launcher;
    }
}
