package io.moldau.ops.clients;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.opentest4j.TestAbortedException;

/// Finds the clients that `.ci/run clients` installs. A missing one skips its test on a desk and fails it in CI.
public final class ClientTools {

    private ClientTools() {}

    static String kcat() {
        return required("kcat", List.of("kcat", "-V"), Map.of());
    }

    /// Prometheus and its `promtool`.
    public static String prometheus() {
        required("promtool", List.of("promtool", "--version"), Map.of());
        return required("prometheus", List.of("prometheus", "--version"), Map.of());
    }

    /// A browser without a window.
    public static String chromium() {
        return required("chromium", List.of("chromium", "--version"), Map.of());
    }

    /// Debian's Python with the given module.
    public static String python(String module) {
        required("the Python module " + module, List.of("/usr/bin/python3", "-c", "import " + module), Map.of());
        return "/usr/bin/python3";
    }

    /// A Python of its own with the newest confluent-kafka that conda-forge has.
    static String currentPython() {
        var python = cache().resolve("clients-conda/bin/python").toString();
        if (!runs(List.of(python, "-c", "import confluent_kafka"), Map.of())) {
            missing(
                    "A current confluent-kafka for Python is not installed; `.ci/run clients` installs it by micromamba.");
        }
        return python;
    }

    /// Node.js with the npm packages of the checks.
    static String node() {
        return required(
                "Node.js with kafkajs, @platformatic/kafka and playwright-core",
                List.of("node", "-e", "require.resolve('kafkajs')"),
                Map.of("NODE_PATH", nodeModules().toString()));
    }

    /// The directory with the header and the static library of a librdkafka that has a share consumer.
    public static Path librdkafka() {
        var folder = cache().resolve("clients-librdkafka");
        if (!Files.exists(folder.resolve("installed"))) {
            missing("librdkafka with a share consumer is not built; `.ci/install groups` builds it.");
        }
        return folder.resolve("src");
    }

    static Path nodeModules() {
        return cache().resolve("clients-js/node_modules");
    }

    /// Where `.ci/run clients` puts what is not installed for the whole machine.
    private static Path cache() {
        var cache = System.getenv("XDG_CACHE_HOME");
        var folder =
                cache == null || cache.isEmpty() ? Path.of(System.getProperty("user.home"), ".cache") : Path.of(cache);
        return folder.resolve("moldau");
    }

    public static Path script(String relative) {
        var file = Path.of("src/test/resources/clients").resolve(relative).toAbsolutePath();
        if (!Files.exists(file)) {
            throw new IllegalStateException("No " + file + "; run the test from the ops module.");
        }
        return file;
    }

    private static String required(String what, List<String> probe, Map<String, String> environment) {
        if (!runs(probe, environment)) {
            missing(what + " is not installed; `.ci/run clients` installs it.");
        }
        return probe.getFirst();
    }

    private static void missing(String message) {
        if ("true".equals(System.getenv("CI"))) {
            throw new AssertionError(message);
        }
        throw new TestAbortedException(message);
    }

    private static boolean runs(List<String> command, Map<String, String> environment) {
        var builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD);
        builder.environment().putAll(environment);
        try {
            var process = builder.start();
            return process.waitFor(20, TimeUnit.SECONDS) && process.exitValue() == 0;
        } catch (IOException e) {
            // There is no such program: that is the answer.
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UncheckedIOException(new IOException(e));
        }
    }
}
