package io.moldau.sim;

import io.moldau.metadata.image.TopicImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Wipes and restores brokers' disks, and starts brokers while no controller is there. Only the seeds from
/// [#FIRST_SEED] on have an operator, so lower seeds draw nothing for it.
final class Operator {

    static final long FIRST_SEED = 1_000_000;

    private static final int ABSENCE_SECONDS = 120;

    private final SimulatedCluster cluster;
    private final SplittableRandom random;
    private final SurvivalChecker survival;
    private final Map<Integer, DiskCopy> backups = new HashMap<>();
    private final List<SimulatedNode> brokers;

    Operator(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.scheduler().split();
        this.survival = new SurvivalChecker(cluster);
        this.brokers = cluster.nodes().stream()
                .filter(node -> cluster.scenario().isBroker(node.id()))
                .toList();
    }

    SurvivalChecker survival() {
        return survival;
    }

    int rounds() {
        return 2 + random.nextInt(4);
    }

    /// Carries out one fault, whose effects may overlap with the next one's.
    ///
    /// @return how many seconds pass before the next
    int fault() {
        if (backups.isEmpty() || random.nextInt(3) == 0) {
            brokers.forEach(node -> backups.put(node.id(), DiskCopy.of(node.disk())));
        }
        switch (random.nextInt(12)) {
            case 0, 1, 2, 3 -> replaceDisks(1);
            case 4, 5 -> replaceDisks(2 + random.nextInt(2));
            case 6, 7, 8, 9 -> outage();
            case 10 -> hang(anyBroker());
            default -> {
                return controllersAway();
            }
        }
        return 1 + random.nextInt(6);
    }

    private SimulatedNode anyBroker() {
        return brokers.get(random.nextInt(brokers.size()));
    }

    private void replaceDisks(int count) {
        for (int i = 0; i < count; i++) {
            SimulatedNode node = anyBroker();
            replaceDisk(node);
            startWithin(node, 3_000);
        }
    }

    private void replaceDisk(SimulatedNode node) {
        boolean wipe = random.nextBoolean();
        cluster.log().note(node, wipe ? "disk wiped" : "disk rolled back", "");
        survival.around(() -> {
            cluster.crash(node, random.nextBoolean() ? SimulatedNode.End.KILLED : SimulatedNode.End.POWER_LOST_CLEAN);
            (wipe ? DiskCopy.EMPTY : backups.getOrDefault(node.id(), DiskCopy.EMPTY)).restoreTo(node.disk());
        });
    }

    /// All brokers go down, and one comes back with another disk.
    private void outage() {
        var end = random.nextBoolean() ? SimulatedNode.End.KILLED : SimulatedNode.End.POWER_LOST_CLEAN;
        survival.around(() -> brokers.forEach(node -> cluster.crash(node, end)));
        replaceDisk(anyBroker());
        brokers.forEach(node -> startWithin(node, 3_000));
    }

    /// Simulated disk calls cannot block, so a hanging disk stops its whole process.
    private void hang(SimulatedNode node) {
        if (node.isRunning() && !cluster.scenario().isController(node.id())) {
            cluster.log().note(node, "hangs", "");
            node.pauseUntil(cluster.scheduler().now() + TimeUnit.SECONDS.toNanos(2 + random.nextInt(6)));
        }
    }

    private int controllersAway() {
        SimulatedNode starting = anyBroker();
        cluster.log().note(starting, "starts without a quorum", "");
        cluster.nodes().forEach(node -> cluster.crash(node, SimulatedNode.End.KILLED));
        startWithin(starting, 100);
        // Producers could only retry meanwhile, and their retries would be most of the run's steps.
        cluster.pauseProducers(ABSENCE_SECONDS);
        return ABSENCE_SECONDS;
    }

    private void startWithin(SimulatedNode node, int ms) {
        cluster.scheduler().after(TimeUnit.MILLISECONDS.toNanos(random.nextInt(ms)), null, "start", node::start);
    }

    /// Starts every node that is down, soon.
    void startAll() {
        cluster.nodes().stream().filter(node -> !node.isRunning()).forEach(node -> startWithin(node, 3_000));
    }

    /// What the cluster refuses to serve, null if nothing.
    @Nullable
    String refusal() {
        var image = cluster.checks().metadata().image();
        for (SimulatedNode node : brokers) {
            var process = node.process();
            var broker = process == null ? null : process.broker();
            if (broker == null
                    || !image.cluster().isUnfenced(node.id())
                    || broker.registrar().brokerEpoch()
                            != cluster.checks().metadata().brokerEpoch(node.id())) {
                return node + " does not serve";
            }
        }
        for (TopicImage topic : image.topics().topics()) {
            for (var partition : topic.partitions().values()) {
                if (!partition.hasLeader()
                        || partition.isr().size() < partition.replicas().size()) {
                    return topic.name() + " has a partition without a leader or a full ISR: " + partition;
                }
            }
        }
        return null;
    }

    boolean isHazardRaised() {
        return cluster.nodes().stream()
                .map(SimulatedNode::process)
                .anyMatch(it -> it != null && !it.hazards().all().isEmpty());
    }
}
