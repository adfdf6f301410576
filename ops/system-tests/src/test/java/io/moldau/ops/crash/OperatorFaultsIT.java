package io.moldau.ops.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.moldau.ops.chaos.ChaosRun;
import io.moldau.ops.chaos.Fault;
import io.moldau.ops.chaos.Rounds;
import io.moldau.ops.chaos.RunSettings;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Wiped and restored disks, outages, clones and moved controllers under load: nothing acknowledged is lost.
///
/// The short form has one outage. `-Dmoldau.long=true` draws fifty days, or `-Dmoldau.chaos.rounds`, by
/// `-Dmoldau.seed`. `-Dmoldau.days=CLONE,OUTAGE` names days that come first. A failure keeps the nodes' folders.
@RunsIn({Part.CI, Part.OPERATOR})
class OperatorFaultsIT {

    private static final boolean LONG = Boolean.getBoolean("moldau.long");

    private static final long SHORT_SEED = 1;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    @Timeout(value = 90, unit = TimeUnit.MINUTES)
    void nothingAcknowledgedIsLost() throws Exception {
        assumeTrue(WatchedDisk.isPossible(), "no gcc");
        long seed = Long.getLong("moldau.seed", LONG ? new Random().nextInt(Integer.MAX_VALUE) : SHORT_SEED);
        var disks = new WatchedCluster(folder);
        try (var cluster = ClusterProcesses.start(disks.plan().metadataApart());
                var run = new ChaosRun(cluster, new RunSettings("operator's faults", seed, 6, 1, 0, 30))) {
            var faults = new OperatorFaults(cluster, disks, new Random(seed), Duration.ofSeconds(LONG ? 70 : 2));
            var days = new ArrayList<Fault>(List.of(faults.backup()));
            for (String day :
                    System.getProperty("moldau.days", LONG ? "" : "OUTAGE").split(",", -1)) {
                if (!day.isEmpty()) {
                    days.add(faults.make(OperatorFaults.Day.valueOf(day)));
                }
            }
            Stream.generate(faults::draw).limit(Rounds.of(LONG ? 50 : 0)).forEach(days::add);
            for (int i = 0; i < days.size(); i++) {
                System.out.printf(
                        "chaos: round %d of %d begins at %s: %s%n",
                        i + 1, days.size(), Instant.now(), days.get(i).what());
                run.round(days.get(i));
            }
            var report = run.finish();
            assertThat(report.findings().clean())
                    .as("%s%n%s", report, report.problems())
                    .isTrue();
            assertThat(report.findings().acknowledged()).isPositive();
        }
    }
}
