package io.moldau.ops.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import io.moldau.testing.Seeds;
import io.moldau.wire.protocol.ApiKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/// A node lives through hostile requests and settings, starts again on what it accepted, and serves a quiet client.
/// `ops/docs/input.md` has the flags.
@RunsIn({Part.CI, Part.CLIENTS})
class NodeFuzzIT {

    private static final String MINUTES = "moldau.fuzz.minutes";
    private static final FuzzedNode.Ports PORTS = FuzzedNode.Ports.free();

    /// In a long run, one seed in so many tests settings.
    private static final int SETTINGS_EVERY = 6;

    private static final int PASSES = 4;

    @TempDir
    private Path folder;

    @Seeds(count = 1)
    void requests(long seed) throws Exception {
        run(folder, seed, new Pace(1), NodeFuzzIT::requests);
    }

    @Seeds(count = 1)
    void settings(long seed) throws Exception {
        run(folder, seed, new Pace(1), NodeFuzzIT::settings);
    }

    /// Gives each seed a new node, and goes on after a finding.
    @Test
    @EnabledIfSystemProperty(named = MINUTES, matches = "\\d+")
    @Timeout(value = 7, unit = TimeUnit.DAYS)
    @RunsIn(Part.MANUAL)
    void forMinutes() throws Exception {
        long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(Long.getLong(MINUTES));
        var pace = new Pace(Double.parseDouble(System.getProperty("moldau.fuzz.share", "1")));
        var findings = new ArrayList<String>();
        for (long seed = Long.getLong("moldau.fuzz.first.seed", 1); System.nanoTime() - end < 0; seed++) {
            boolean ofSettings = seed % SETTINGS_EVERY == 0;
            String name = (ofSettings ? "settings" : "requests") + " seed=" + seed;
            Path data = folder.resolve("seed-" + seed);
            try {
                int sent = run(data, seed, pace, ofSettings ? NodeFuzzIT::settings : NodeFuzzIT::requests);
                System.out.println(Instant.now() + " PASSED " + name + " requests=" + sent);
            } catch (AssertionError finding) {
                findings.add(name);
                System.out.println(Instant.now() + " FINDING " + name + "\n" + finding.getMessage());
            }
            delete(data);
        }
        assertThat(findings).isEmpty();
    }

    private record Run(FuzzedNode node, QuietClient quiet, RequestFuzzer requests, SettingFuzzer settings, long seed) {

        /// Seed 0 is the one that every build runs.
        boolean isShort() {
            return seed == 0;
        }

        void restart(boolean byKill) throws Exception {
            requests.close();
            node.restart(byKill);
            quiet.check();
        }
    }

    private interface Plan {
        void run(Run run) throws Exception;
    }

    private static void requests(Run run) throws Exception {
        var versions = new ArrayList<RequestFuzzer.Version>();
        for (int pass = run.isShort() ? 1 : PASSES; pass > 0; pass--) {
            versions.addAll(run.requests().everyVersion());
        }
        int half = versions.size() / 2;
        run.requests().send(versions.subList(0, half));
        if (!run.isShort()) {
            run.restart(run.seed() % 4 < 2);
        }
        run.requests().send(versions.subList(half, versions.size()));
        run.quiet().check();
        run.restart(run.isShort() || run.seed() % 4 >= 2);
        if (run.isShort()) {
            // Other seeds may switch a feature off early. Without this check the requests could all be shallow.
            assertThat(run.requests().succeeded())
                    .contains(
                            ApiKey.PRODUCE,
                            ApiKey.SYNC_GROUP,
                            ApiKey.END_TXN,
                            ApiKey.CONSUMER_GROUP_HEARTBEAT,
                            ApiKey.STREAMS_GROUP_HEARTBEAT,
                            ApiKey.SHARE_ACKNOWLEDGE);
        }
    }

    private static void settings(Run run) throws Exception {
        var settings = run.settings();
        settings.probeBrokerKeys();
        if (!run.isShort()) {
            settings.walkBrokerKeys();
        }
        settings.createResources();
        settings.useTopics();
        settings.useGroups(run.isShort() ? 0.2 : 1);
        settings.setBrokerKeys(run.isShort() ? SettingFuzzer.Choice.LOWEST : SettingFuzzer.Choice.RANDOM);
        run.restart(true);
        settings.setBrokerKeys(run.isShort() ? SettingFuzzer.Choice.HIGHEST : SettingFuzzer.Choice.RANDOM);
        run.restart(false);
        settings.useTopics();
        run.quiet().check();
    }

    /// @return how many generated requests were sent
    private static int run(Path data, long seed, Pace pace, Plan plan) throws Exception {
        var random = new SplittableRandom(seed);
        try (var node = new FuzzedNode(data, PORTS, seed % 2 == 1);
                var requests = new RequestFuzzer(node, pace, random.split(), seed == 0 ? 128 << 10 : 4 << 20)) {
            var settings = new SettingFuzzer(node, requests, pace, random.split());
            try {
                var quiet = new QuietClient(node);
                quiet.check();
                plan.run(new Run(node, quiet, requests, settings, seed));
                return requests.requests();
            } catch (AssertionError | IOException | RuntimeException e) {
                throw new AssertionError(
                        cause(node, e) + "\nLast setting: " + settings.lastSetting() + "\nLast requests:\n"
                                + requests.recentRequests(),
                        e);
            }
        }
    }

    /// A broken connection is often only the sign of a process that is ending.
    private static String cause(FuzzedNode node, Throwable failure) throws InterruptedException {
        if (failure instanceof IOException) {
            Await.pass(Duration.ofSeconds(1));
            try {
                node.check();
            } catch (AssertionError ended) {
                return ended.toString();
            }
        }
        return failure.toString();
    }

    private static void delete(Path directory) throws IOException {
        try (var files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
