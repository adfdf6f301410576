package io.moldau.ops.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Builds what stands between a node's process and the system: the sources in `src/test/native`.
public final class Preloaded {

    private Preloaded() {}

    /// Whether there is a compiler. Without one tests that need it are skipped.
    public static boolean isPossible() {
        return List.of("/usr/bin/gcc", "/usr/local/bin/gcc").stream().anyMatch(it -> Files.isExecutable(Path.of(it)));
    }

    /// The library that `LD_PRELOAD` has to name.
    ///
    /// @param folder where it is put
    public static Path build(String name, Path folder) throws IOException, InterruptedException {
        var library = folder.resolve(name + ".so");
        var source = Path.of("src", "test", "native", name + ".c").toAbsolutePath();
        var compiler = new ProcessBuilder("gcc", "-O2", "-shared", "-fPIC", "-o", library.toString(), source.toString())
                .inheritIO()
                .start();
        if (!compiler.waitFor(60, TimeUnit.SECONDS) || compiler.exitValue() != 0) {
            throw new IOException("gcc cannot build " + source);
        }
        return library;
    }
}
