package io.moldau.suites.kafka;

import io.moldau.suites.Outcome;
import io.moldau.suites.Outcome.Status;
import io.moldau.suites.SuiteRun;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.apache.kafka.common.test.KafkaClusterTestKit;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/// Apache Kafka's integration tests, as published, against nodes of Moldau. `kafka.txt` lists the exceptions.
@RunsIn(Part.KAFKA_SUITE)
class KafkaSuiteIT {
    private static final int STACK_FRAMES = 40;
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    @TestFactory
    List<DynamicTest> kafka() throws IOException, ClassNotFoundException {
        var suite = new SuiteRun("kafka");
        Map<String, Callable<Outcome>> tests = new TreeMap<>();
        KafkaTests.find().forEach((name, selector) -> tests.put(name, () -> run(name, selector, suite.log(name))));
        return suite.run(tests);
    }

    private static Outcome run(String name, DiscoverySelector selector, Path log) throws IOException {
        var request = LauncherDiscoveryRequestBuilder.request()
                .selectors(selector)
                .enableImplicitConfigurationParameters(false)
                .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
                .configurationParameter(
                        "junit.jupiter.extensions.autodetection.include", ClusterTestProvider.class.getName())
                // The minute that Kafka allows a test is meant for a machine of its own.
                .configurationParameter("junit.jupiter.execution.timeout.mode", "disabled")
                .build();
        var listener = new SummaryGeneratingListener();
        Assertions.assertTimeoutPreemptively(
                PATIENCE,
                () -> {
                    LauncherFactory.create().execute(request, listener);
                    KafkaClusterTestKit.closeAll();
                },
                name);
        var summary = listener.getSummary();
        try (var out = new PrintWriter(Files.newBufferedWriter(log))) {
            summary.printFailuresTo(out, STACK_FRAMES);
            summary.printTo(out);
        }
        if (summary.getTotalFailureCount() > 0) {
            return new Outcome(
                    name,
                    Status.FAILED,
                    describe(summary.getFailures().getFirst().getException()));
        }
        return new Outcome(name, summary.getTestsSucceededCount() > 0 ? Status.PASSED : Status.SKIPPED, "");
    }

    private static String describe(Throwable failure) {
        Throwable cause = failure.getCause();
        return cause == null || failure instanceof AssertionError ? failure.toString() : describe(cause);
    }
}
