package io.moldau.ops.chaos;

import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.Subject;
import io.moldau.ops.chaos.share.ShareRun;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A share group whose members accept, release and reject by chance and crash with records in their hands, while
/// brokers are killed. Its history and its dead letters are checked record by record.
///
/// The options are those of [ChaosIT].
@RunsIn(Part.GROUPS)
class ShareGroupChaosIT {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @MethodSource(ChaosOptions.SUBJECTS)
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void kafkasGuarantees(Subject subject) throws Exception {
        run(subject, false);
    }

    /// No record comes more often than the limit, whatever is killed.
    @Test
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void strictDeliveryCount() throws Exception {
        run(Subject.MOLDAU, true);
    }

    private void run(Subject subject, boolean strict) throws Exception {
        long seed = ChaosOptions.seed();
        int kills = Rounds.of(ChaosOptions.LONG ? 10 : 2);
        int recordsPerKill = Math.ceilDiv(ChaosOptions.LONG ? 100_000 : 4_000, kills);
        System.out.printf("share: %s, seed %d%n", subject, seed);
        var plan = ShareRun.plan(subject, folder).with("moldau.share.strict.delivery.count", Boolean.toString(strict));
        try (var cluster = ClusterProcesses.start(plan);
                var run = new ShareRun(cluster, seed)) {
            var faults = new Faults(cluster, ShareRun.TOPIC, new Random(seed));
            for (int kill = 0; kill < kills; kill++) {
                run.round(fault(kill, cluster, faults), recordsPerKill);
            }
            System.out.printf("SHARE %s: seed %d, %s%n", subject, seed, run.finish(strict));
        }
    }

    private static Fault fault(int round, ClusterProcesses cluster, Faults faults) throws Exception {
        var view = cluster.view();
        return switch (round % 10) {
            case 0, 7, 8 -> faults.kill(faults.choose(Faults.Target.BUSIEST));
            case 1, 5 -> faults.kill(cluster.node(view.busiest("__share_group_state")));
            case 2 -> faults.kill(cluster.node(view.coordinator("__consumer_offsets", ShareRun.GROUP)));
            case 4 -> faults.allAtOnce();
            default -> faults.make(Faults.Kind.KILL);
        };
    }
}
