package io.moldau.metadata.balance;

import static io.moldau.metadata.balance.LoadedCluster.MIB;

import io.moldau.metadata.balance.BalancePlanner.Scope;
import io.moldau.metadata.balance.LoadedCluster.Load;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/// Measures the planner on 100,000 partitions of three replicas and 100 brokers in five racks. Run its `main` on
/// the tests' class path.
public final class BalanceScale {

    private static final int BROKERS = 100;
    private static final int RACKS = 5;

    private BalanceScale() {}

    public static void main(String[] arguments) {
        measure("20 of the brokers are new", cluster(80), Scope.ALL);
        measure("placed at random on all", cluster(BROKERS), Scope.ALL);
        measure("10 of the brokers drain", drain(cluster(BROKERS)), Scope.DRAINS);
    }

    private static LoadedCluster drain(LoadedCluster cluster) {
        IntStream.range(0, 10).forEach(cluster::drain);
        return cluster;
    }

    private static LoadedCluster cluster(int used) {
        var random = new SplittableRandom(1);
        var cluster = new LoadedCluster();
        IntStream.range(0, BROKERS).forEach(id -> cluster.broker(id, "rack-" + id % RACKS, false));
        for (int topic = 0; topic < 2_000; topic++) {
            long size = MIB << random.nextInt(13);
            long rate = topic % 200 == 0 ? 20 * MIB : 1L << random.nextInt(18);
            for (int partition = 0; partition < 50; partition++) {
                List<Integer> replicas = BalancePlannerPropertyTest.pick(random, RACKS, 3).stream()
                        .map(rack -> rack + RACKS * random.nextInt(used / RACKS))
                        .toList();
                cluster.partition("topic-" + topic, new Load(size + random.nextLong(size), rate), replicas, it -> it);
            }
        }
        return cluster;
    }

    private static void measure(String what, LoadedCluster cluster, Scope scope) {
        PlanInput input = cluster.input();
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        var times = new ArrayList<Long>();
        int moves = 0;
        for (int run = 0; run < 3; run++) {
            long start = threads.getCurrentThreadCpuTime();
            moves = BalancePlanner.plan(input, scope).moves().size();
            times.add(TimeUnit.NANOSECONDS.toMillis(threads.getCurrentThreadCpuTime() - start));
        }
        System.out.println(what + ": " + moves + " moves; processor time of three runs in ms: " + times);
    }
}
