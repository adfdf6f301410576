package io.moldau.testing;

import java.nio.file.Files;
import java.nio.file.Path;

/// Finds files of the source tree, whichever module's folder a test runs in.
public final class Checkout {

    public static final Path ROOT = root();

    private Checkout() {}

    /// @param relative a path from the top of the checkout, such as `ops/docs/cli.md`
    public static Path file(String relative) {
        return ROOT.resolve(relative);
    }

    private static Path root() {
        for (Path folder = Path.of("").toAbsolutePath(); folder != null; folder = folder.getParent()) {
            if (Files.exists(folder.resolve("ARCHITECTURE.md"))) {
                return folder;
            }
        }
        throw new IllegalStateException("Run the test from inside the checkout.");
    }
}
