package io.moldau.ops.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.moldau.ops.chaos.ChaosRun;
import io.moldau.ops.chaos.RunSettings;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Wiped and restored disks, outages and moved controllers under load: nothing that was acknowledged is lost.
///
/// The short form has one round. `-Dmoldau.long=true` draws fifty, or `-Dmoldau.chaos.rounds`, by `-Dmoldau.seed`.
class OperatorFaultsIT {

    private static final boolean LONG = Boolean.getBoolean("moldau.long");

    private static final long SHORT_SEED = 1;

    @TempDir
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
            run.round(faults.backup());
            run.round(faults.make(OperatorFaults.Day.OUTAGE));
            for (int round = 1; round < Integer.getInteger("moldau.chaos.rounds", LONG ? 50 : 1); round++) {
                run.round(faults.draw());
            }
            var report = run.finish();
            assertThat(report.findings().clean())
                    .as("%s%n%s", report, report.problems())
                    .isTrue();
            assertThat(report.findings().acknowledged()).isPositive();
        }
    }
}
