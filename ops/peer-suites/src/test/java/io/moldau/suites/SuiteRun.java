package io.moldau.suites;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.moldau.suites.Expectations.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.DynamicTest;

/// Runs the tests of a suite, several at a time because they mostly wait, and holds each against the suite's list.
public final class SuiteRun {
    private static final Pattern ONLY = Pattern.compile(System.getProperty("moldau.suite.only", ""));
    private static final int PARALLEL = Integer.getInteger("moldau.suite.parallel", 6);

    private final Expectations expectations;
    private final Path folder;

    public SuiteRun(String suite) throws IOException {
        expectations = new Expectations(Files.readAllLines(Path.of(suite + ".txt")));
        folder = Files.createDirectories(Path.of("target", suite).toAbsolutePath());
        Files.writeString(results(), "");
    }

    /// Where the output of a test is kept.
    public Path log(String test) {
        return folder.resolve(test + ".log");
    }

    private Path results() {
        return folder.resolve("results.txt");
    }

    /// Returns a verdict on each test once all have ended: some take over standard output meanwhile.
    public List<DynamicTest> run(Map<String, Callable<Outcome>> tests) {
        List<DynamicTest> verdicts = new ArrayList<>();
        List<Runnable> alone = new ArrayList<>();
        try (var parallel = Executors.newFixedThreadPool(PARALLEL);
                var serial = Executors.newSingleThreadExecutor()) {
            tests.forEach((name, test) -> {
                if (!ONLY.matcher(name).find()) {
                    return;
                }
                Optional<String> skip = expectations.reason(Kind.SKIP, name);
                if (skip.isPresent()) {
                    verdicts.add(dynamicTest(name, () -> Assumptions.abort(skip.get())));
                } else if (expectations.reason(Kind.ALONE, name).isPresent()) {
                    var outcome = new FutureTask<>(() -> runAndRecord(test));
                    alone.add(outcome);
                    verdicts.add(dynamicTest(name, () -> judge(outcome.get())));
                } else {
                    var executor = expectations.reason(Kind.SERIAL, name).isPresent() ? serial : parallel;
                    Future<Outcome> outcome = executor.submit(() -> runAndRecord(test));
                    verdicts.add(dynamicTest(name, () -> judge(outcome.get())));
                }
            });
        }
        alone.forEach(Runnable::run);
        verdicts.add(dynamicTest(
                "every listed test exists",
                () -> assertThat(expectations.unused(tests.keySet())).isEmpty()));
        verdicts.add(dynamicTest(
                "no node had a fault", () -> assertThat(SuiteNode.faults()).isEmpty()));
        return verdicts;
    }

    private Outcome runAndRecord(Callable<Outcome> test) throws Exception {
        long startNanos = System.nanoTime();
        Outcome outcome = test.call();
        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
        String line = "%s %s %ds %.1000s%n"
                .formatted(
                        outcome.status(),
                        outcome.test(),
                        seconds,
                        outcome.detail().replace('\n', ' '));
        Files.writeString(results(), line, StandardOpenOption.APPEND);
        return outcome;
    }

    private void judge(Outcome outcome) {
        String test = outcome.test();
        expectations.objection(outcome).ifPresent(why -> Assertions.fail(test + ": " + why + "\nSee " + log(test)));
        // A failure that is expected must not count as a pass.
        expectations.reason(Kind.FAILS, test).ifPresent(Assumptions::abort);
    }
}
