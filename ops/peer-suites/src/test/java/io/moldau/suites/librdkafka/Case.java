package io.moldau.suites.librdkafka;

import io.moldau.suites.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// One start of librdkafka's test runner: the tests of one number that need a broker.
///
/// @param tests their names, each beginning with the number
/// @param scenario `default`, or `noautocreate` for brokers that do not create topics by use
/// @param protocol of consumer groups, `classic` or `consumer`
record Case(List<String> tests, String scenario, String protocol) {
    private static final Pattern TABLE_ENTRY =
            Pattern.compile("(?s)\\s_TEST\\((\\d{4}\\w+),(.*?)(?=\\s_TEST\\(|\\{NULL})");
    private static final Pattern JOINS_GROUP = Pattern.compile("(?<!share_)(consumer_|kafka_|::|->)subscribe");

    /// Reads the runner's table of tests. Those that join a consumer group run once with each protocol.
    static List<Case> find(Path sources) throws IOException {
        Map<List<String>, List<String>> byNumberAndScenario = new HashMap<>();
        var entry = TABLE_ENTRY.matcher(Files.readString(sources.resolve("test.c")));
        while (entry.find()) {
            String test = entry.group(1);
            String flags = entry.group(2);
            if (!flags.contains("TEST_F_LOCAL") && !flags.contains("TEST_F_MANUAL") && !test.endsWith("_mock")) {
                String scenario = flags.contains("noautocreate") ? "noautocreate" : "default";
                byNumberAndScenario
                        .computeIfAbsent(List.of(numberOf(test), scenario), _ -> new ArrayList<>())
                        .add(test);
            }
        }
        List<Case> cases = new ArrayList<>();
        for (var group : byNumberAndScenario.entrySet()) {
            var classic = new Case(group.getValue(), group.getKey().getLast(), "classic");
            cases.add(classic);
            if (classic.joinsGroup(sources)) {
                cases.add(new Case(classic.tests, classic.scenario, "consumer"));
            }
        }
        return cases;
    }

    private boolean joinsGroup(Path sources) throws IOException {
        try (var files = Files.newDirectoryStream(sources, number() + "-*.{c,cpp}")) {
            return JOINS_GROUP
                    .matcher(Files.readString(files.iterator().next()))
                    .find();
        }
    }

    private static String numberOf(String test) {
        return test.substring(0, test.indexOf('_'));
    }

    String number() {
        return numberOf(tests.getFirst());
    }

    String name() {
        return tests.getFirst() + "@" + protocol;
    }

    /// Reads the table that the runner prints at its end. Its exit status alone would hide tests that skip themselves,
    /// and failures that librdkafka calls known.
    Outcome outcome(int exitStatus, String output) {
        String plain = output.replaceAll("\\e\\[\\d+m", "");
        Outcome worst = tests.stream()
                .map(test -> row(test, plain))
                .max(Comparator.comparing(Outcome::status))
                .orElseThrow();
        return exitStatus == 0 || worst.status() == Outcome.Status.FAILED
                ? worst
                : new Outcome(name(), Outcome.Status.FAILED, "The runner ended with status " + exitStatus);
    }

    private Outcome row(String test, String output) {
        var row = Pattern.compile("\\| " + test + " +\\| +(PASSED|SKIPPED|FAILED) \\|[^|]*\\|(.*)")
                .matcher(output);
        return row.find()
                ? new Outcome(
                        name(),
                        Outcome.Status.valueOf(row.group(1)),
                        row.group(2).strip())
                : new Outcome(name(), Outcome.Status.FAILED, test + " did not come to its end");
    }
}
