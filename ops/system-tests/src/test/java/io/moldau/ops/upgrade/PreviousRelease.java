package io.moldau.ops.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The launchers of earlier releases.
final class PreviousRelease {

    static final String LAUNCHER = "moldau.previous.launcher";

    private PreviousRelease() {}

    /// That of a released commit, which `.ci/run` builds.
    static Path launcher(String commit) throws IOException {
        String cache = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
        String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
        Path release = Path.of(cache.isEmpty() ? home + "/.cache" : cache, "moldau", "releases", commit);
        Path installed = release.resolve("installed");
        if (!Files.isRegularFile(installed)
                || !Files.readString(installed).strip().equals(commit)) {
            throw new IllegalStateException("Release " + commit + " is not built in " + release
                    + ". Run '.ci/run long upgrade', or build it as ops/docs/upgrade.md describes under 'Tests'.");
        }
        return release.resolve("ops/bin/moldau");
    }

    /// That of the release whose directories are being stored.
    static Path launcher() {
        var launcher = Path.of(System.getProperty(LAUNCHER, "")).toAbsolutePath();
        assertThat(launcher).as("-D" + LAUNCHER).isRegularFile().isExecutable();
        return launcher;
    }
}
