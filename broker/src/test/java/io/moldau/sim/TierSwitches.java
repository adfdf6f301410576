package io.moldau.sim;

import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// An operator who turns tiering on for topics that have records already, also for compacted ones, and may turn it
/// off and on again.
final class TierSwitches {

    static final String POLICY = "cleanup.policy";

    private static final String ENABLE = "remote.storage.enable";

    private final SimulatedCluster cluster;
    private final SplittableRandom random;

    TierSwitches(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.scheduler().split();
    }

    /// Two of three combined seeds with tiering, and all that also have compaction.
    static boolean isIn(long seed) {
        return SeedFamily.of(seed) == SeedFamily.COMBINED
                && Tiering.isIn(seed)
                && !SeedFamily.OPERATOR.isIn(seed)
                && (Compaction.isIn(seed) || new SplittableRandom(Long.rotateLeft(seed, 16)).nextInt(3) > 0);
    }

    void start() {
        later(() -> {
            set(Map.of(POLICY, "delete"));
            set(Tiering.topicSettings());
            // That deletes records, which the checkers allow only to retention, and not from a work queue.
            if (Deletions.hasRetention(cluster.seed(), SimulatedCluster.topic(0)) && !WorkQueues.isIn(cluster.seed())) {
                later(this::offAndOn);
            }
        });
    }

    private void offAndOn() {
        set(Map.of("remote.log.delete.on.disable", "true"));
        set(Map.of(ENABLE, "false"));
        later(() -> set(Map.of(ENABLE, "true")));
    }

    private void later(Runnable step) {
        long nanos = random.nextLong(TimeUnit.SECONDS.toNanos(cluster.faultSeconds()) / 3);
        cluster.scheduler().after(nanos, null, "tier switch", () -> {
            // `tiered-storage.md` states that metadata from before the first upload loses the tier.
            if (cluster.clients().areStarted() && !LostQuorum.mayLoseChanges(cluster)) {
                step.run();
            } else {
                later(step);
            }
        });
    }

    private void set(Map<String, String> settings) {
        cluster.log().note(null, "tier switched", new TreeMap<>(settings));
        for (int i = 0; i < cluster.scenario().topics(); i++) {
            String topic = SimulatedCluster.topic(i);
            new TreeMap<>(settings).forEach((key, value) -> cluster.admin().setOfTopic(topic, key, value));
        }
    }
}
