package io.moldau.ops;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/// The git commit of this build. It is a resource of the distribution's jar, so that a new commit alone rebuilds no
/// other jar.
final class BuildCommit {

    private BuildCommit() {}

    static String read() {
        try (InputStream in = BuildCommit.class.getResourceAsStream("/META-INF/moldau-commit")) {
            return in == null ? "unknown" : new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read the commit from the distribution's jar.", e);
        }
    }
}
