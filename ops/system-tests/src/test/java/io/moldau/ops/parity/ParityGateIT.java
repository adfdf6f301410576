package io.moldau.ops.parity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.moldau.ops.chaos.cluster.Subject;
import io.moldau.testing.Checkout;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/// Runs every [Script] against Apache Kafka and Moldau, and fails on a difference that `docs/parity.md` does not list.
@RunsIn({Part.CI, Part.PARITY})
class ParityGateIT {

    private static final Path LIST = Checkout.file("ops/docs/parity.md");
    private static final Path TRANSCRIPTS = Path.of("target", "parity");

    /// The other libraries and Kafka's tools send requests that these three compare as well.
    private static final Set<String> SHORT_FORM = Set.of("java", "librdkafka", "protocol");

    private final Map<Subject, Cluster> clusters = new EnumMap<>(Subject.class);

    @TestFactory
    Stream<DynamicTest> oneNode(@TempDir Path folder) throws IOException {
        return gate(1, folder);
    }

    @TestFactory
    @RunsIn(Part.PARITY)
    Stream<DynamicTest> threeNodes(@TempDir Path folder) throws IOException {
        return gate(3, folder);
    }

    @AfterEach
    void stop() {
        clusters.values().forEach(Cluster::close);
    }

    private Stream<DynamicTest> gate(int size, Path folder) throws IOException {
        List<Script> scripts = selected();
        // One after the other: a plan takes the ports that are free when it is made.
        for (Subject subject : Subject.values()) {
            clusters.put(subject, Cluster.start(subject, size, folder.resolve("side-" + clusters.size())));
        }
        return scripts.stream().map(script -> dynamicTest(script.name(), () -> compare(script, size)));
    }

    private static List<Script> selected() {
        List<Script> all = Scripts.all();
        String property = System.getProperty("moldau.parity.scripts");
        if (property == null) {
            return Boolean.getBoolean("moldau.long")
                    ? all
                    : all.stream()
                            .filter(script -> SHORT_FORM.contains(script.name()))
                            .toList();
        }
        List<String> names = List.of(property.split(","));
        assertThat(all).extracting(Script::name).containsAll(names);
        return all.stream().filter(script -> names.contains(script.name())).toList();
    }

    private void compare(Script script, int size) throws Exception {
        script.checkInstalled();
        try (var threads = Executors.newFixedThreadPool(2)) {
            var reference = threads.submit(() -> observe(script, Subject.REFERENCE));
            var moldau = threads.submit(() -> observe(script, Subject.MOLDAU));
            var verdict = new Verdict(
                    Observations.compare(reference.get(), moldau.get()),
                    ListedDifference.read(Files.readAllLines(LIST), script.name()).stream()
                            .filter(row -> row.sizes().contains(size))
                            .toList());
            System.out.printf(
                    "%s on %d node(s): %d observations, %d differ%n",
                    script.name(), size, reference.get().size(), verdict.found().size());
            verdict.listed().forEach(difference -> System.out.println("listed " + difference));
            assertThat(reference.get()).as("observations").isNotEmpty();
            List<String> failures = verdict.failures();
            assertThat(failures)
                    .withFailMessage(
                            () -> "See " + LIST + " (observation, Kafka, Moldau):\n" + String.join("\n", failures))
                    .isEmpty();
        }
    }

    private Map<String, String> observe(Script script, Subject subject) throws IOException {
        Cluster cluster = Objects.requireNonNull(clusters.get(subject));
        var seen = new Observations(Masks.of(cluster));
        try {
            script.run(cluster, seen);
            return seen.values();
        } catch (Exception | AssertionError e) {
            throw new AssertionError(script.name() + " failed on " + subject + ":\n" + cluster.lastWords(), e);
        } finally {
            Files.write(
                    Files.createDirectories(TRANSCRIPTS)
                            .resolve(script.name() + "-" + cluster.size() + "-" + subject + ".txt"),
                    seen.values().entrySet().stream()
                            .map(it -> it.getKey() + "\t" + it.getValue())
                            .toList());
        }
    }
}
