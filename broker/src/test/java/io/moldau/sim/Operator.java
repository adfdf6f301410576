package io.moldau.sim;

import io.moldau.broker.lifecycle.BrokerRegistrar;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.quorum.SimulatedQuorum;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Wipes and restores the disks of brokers and of the quorum, clones brokers, and starts brokers while no quorum is
/// there. Only the seeds from [#FIRST_SEED] on have an operator, so lower seeds draw nothing for it.
final class Operator {

    static final long FIRST_SEED = 1_000_000;

    /// Retention first runs 30 seconds after a start.
    private static final int SHORT_ABSENCE_SECONDS = 35;

    private static final int LONG_ABSENCE_SECONDS = 120;
    private static final int CLONE_SECONDS = 6;

    private final SimulatedCluster cluster;
    private final SplittableRandom random;
    private final SurvivalChecker survival;
    private final Map<Integer, DiskCopy> backups = new HashMap<>();
    private final List<SimulatedNode> brokers;
    private final List<SimulatedNode> controllers;
    private SimulatedQuorum.Backup quorumBackup = SimulatedQuorum.Backup.EMPTY;

    Operator(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.scheduler().split();
        this.survival = new SurvivalChecker(cluster);
        this.brokers = cluster.nodes().stream()
                .filter(node -> cluster.scenario().isBroker(node.id()))
                .toList();
        this.controllers = cluster.nodes().stream()
                .filter(node -> cluster.scenario().isController(node.id()))
                .toList();
    }

    /// Takes the first backup of the quorum, which may be older than the topics.
    void start() {
        after(
                500 + random.nextInt(3_000),
                "backup",
                () -> quorumBackup = cluster.quorum().backup());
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
        if (random.nextInt(4) == 0) {
            quorumBackup = cluster.quorum().backup();
        }
        switch (random.nextInt(19)) {
            case 0, 1, 2, 3 -> replaceDisks(1);
            case 4, 5 -> replaceDisks(2 + random.nextInt(2));
            case 6, 7, 8, 9 -> outage();
            case 10 -> hang(anyBroker());
            case 11, 12, 13, 14 -> {
                return loseQuorum(random.nextBoolean());
            }
            case 15, 16 -> {
                return cloneBroker(anyBroker());
            }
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
        cluster.log().note(null, "brokers start without a quorum", "");
        cluster.nodes().forEach(node -> cluster.crash(node, SimulatedNode.End.KILLED));
        // One controller is no majority.
        SimulatedNode minority = controllers.get(random.nextInt(controllers.size()));
        brokers.stream()
                .filter(node -> node == minority || !controllers.contains(node))
                .forEach(node -> startWithin(node, 100));
        int seconds = random.nextInt(4) == 0 ? LONG_ABSENCE_SECONDS : SHORT_ABSENCE_SECONDS;
        // Producers could only retry meanwhile, and their retries would be most of the run's steps.
        cluster.pauseProducers(seconds);
        return seconds;
    }

    /// All controllers come back with empty disks or older copies. Half the time they get their own disks back later.
    private int loseQuorum(boolean wipe) {
        cluster.log().note(null, wipe ? "quorum wiped" : "quorum rolled back", "");
        SimulatedQuorum.Backup latest = replaceQuorum(wipe ? SimulatedQuorum.Backup.EMPTY : quorumBackup);
        if (random.nextBoolean()) {
            // Applications create the topics that they miss, under the same names.
            cluster.createTopics();
        }
        int seconds = 5 + random.nextInt(6);
        if (random.nextBoolean()) {
            after(1_000 * seconds, "quorum put right", () -> replaceQuorum(latest));
            return seconds + 4;
        }
        return seconds;
    }

    /// Brokers on other machines keep running, or are restarted too.
    ///
    /// @return what the controllers' disks held
    private SimulatedQuorum.Backup replaceQuorum(SimulatedQuorum.Backup with) {
        List<SimulatedNode> restarted = random.nextBoolean() ? cluster.nodes() : controllers;
        restarted.forEach(node -> cluster.crash(node, SimulatedNode.End.KILLED));
        SimulatedQuorum.Backup before = cluster.quorum().backup();
        cluster.checks().metadata().quorumIsReplaced();
        cluster.quorum().restore(with);
        restarted.forEach(node -> startWithin(node, 1_000));
        return before;
    }

    /// A copy of a serving broker's directory starts on another machine. It must end with a reason, and the original
    /// must keep its registration.
    private int cloneBroker(SimulatedNode original) {
        if (refusal() != null || cluster.nodes().stream().anyMatch(node -> !node.isRunning() || node.isPaused())) {
            return 1;
        }
        cluster.log().note(original, "cloned", "");
        long epoch = cluster.checks().metadata().brokerEpoch(original.id());
        SimulatedNode clone = cluster.spareFor(original.id());
        DiskCopy.of(original.disk()).restoreTo(clone.disk());
        clone.start();
        BrokerRegistrar registrar = Objects.requireNonNull(
                        Objects.requireNonNull(clone.process()).broker())
                .registrar();
        after(1_000 * CLONE_SECONDS, "clone removed", () -> {
            if (cluster.checks().metadata().brokerEpoch(original.id()) != epoch) {
                cluster.fail("a clone took the registration of " + original, null);
            } else if (!registrar.ready().isCompletedExceptionally()) {
                cluster.fail("the clone of " + original + " has not ended", null);
            }
            cluster.crash(clone, SimulatedNode.End.KILLED);
        });
        return CLONE_SECONDS + 1;
    }

    private void after(int ms, String what, Runnable task) {
        cluster.scheduler().after(TimeUnit.MILLISECONDS.toNanos(ms), null, what, task);
    }

    private void startWithin(SimulatedNode node, int ms) {
        after(random.nextInt(ms), "start", node::start);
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
