package io.moldau.sim;

import io.moldau.broker.lifecycle.BrokerRegistrar;
import io.moldau.broker.lifecycle.PositionFile;
import io.moldau.log.dir.RunMarks;
import io.moldau.metadata.quorum.SimulatedQuorum;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/// Wipes and restores the disks of brokers and of the quorum, clones and moves brokers, lets disks hang, and starts
/// brokers while no quorum is there. The simulated quorum has neither addresses nor disks that can hang;
/// `OperatorFaultsTest` draws those faults against Ratis.
///
/// Only the seeds from [#FIRST_SEED] on have an operator, so lower seeds draw nothing for it.
final class Operator {

    static final long FIRST_SEED = 1_000_000;

    /// In seeds with the balancer, drains begin for so long.
    static final int DRAIN_SECONDS = 20;

    /// Retention first runs 30 seconds after a start.
    private static final int SHORT_ABSENCE_SECONDS = 35;

    private static final int LONG_ABSENCE_SECONDS = 120;
    private static final int CLONE_SECONDS = 6;

    private final SimulatedCluster cluster;
    private final SplittableRandom random;
    private final SurvivalChecker survival;
    private final Refusals refusals;
    private final Map<Integer, DiskCopy> backups = new HashMap<>();
    private final List<SimulatedNode> brokers;
    private final List<SimulatedNode> controllers;
    private SimulatedQuorum.Backup quorumBackup = SimulatedQuorum.Backup.EMPTY;
    private int newHosts;

    Operator(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.scheduler().split();
        this.survival = new SurvivalChecker(cluster);
        this.refusals = new Refusals(cluster);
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

    Refusals refusals() {
        return refusals;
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
        switch (random.nextInt(23)) {
            case 0, 1, 2, 3 -> replaceDisks(1);
            case 4, 5 -> replaceDisks(2 + random.nextInt(2));
            case 6, 7, 8, 9 -> outage();
            case 10, 19 -> hang(anyBroker());
            case 20, 21, 22 -> move(1 + random.nextInt(brokers.size()));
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

    private void hang(SimulatedNode node) {
        if (node.isRunning()) {
            cluster.log().note(node, "disk hangs", "");
            node.hangDiskUntil(cluster.scheduler().now() + TimeUnit.SECONDS.toNanos(2 + random.nextInt(6)));
        }
    }

    /// Brokers come back at new addresses or, as pods do, at each other's. One of them may have another disk too.
    private void move(int count) {
        List<SimulatedNode> moved = new ArrayList<>(brokers);
        Collections.shuffle(moved, random);
        moved.subList(count, moved.size()).clear();
        List<String> hosts =
                new ArrayList<>(moved.stream().map(SimulatedNode::host).toList());
        Collections.rotate(hosts, 1);
        if (count == 1 || random.nextBoolean()) {
            hosts.replaceAll(_ -> "host-" + newHosts++);
        }
        var end = random.nextBoolean() ? SimulatedNode.End.KILLED : SimulatedNode.End.POWER_LOST_CLEAN;
        survival.around(() -> moved.forEach(node -> cluster.crash(node, end)));
        for (int i = 0; i < count; i++) {
            cluster.log().note(moved.get(i), "moved to", hosts.get(i));
            moved.get(i).moveTo(hosts.get(i));
        }
        if (random.nextInt(3) == 0) {
            replaceDisk(moved.getFirst());
        }
        moved.forEach(node -> startWithin(node, 3_000));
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
        cluster.clients().pauseProducers(seconds);
        return seconds;
    }

    /// All controllers come back with empty disks or older copies. Half the time they get their own disks back
    /// later; otherwise the operator may let the brokers accept what is left.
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
        if (random.nextBoolean()) {
            after(1_000 * seconds, "metadata accepted", () -> brokers.forEach(this::acceptMetadata));
            return seconds + 8;
        }
        return seconds;
    }

    /// As `moldau metadata accept` does.
    private void acceptMetadata(SimulatedNode node) {
        cluster.log().note(node, "accepts the metadata", "");
        cluster.crash(node, SimulatedNode.End.KILLED);
        Path position = SimulatedNode.DISK.resolve(PositionFile.NAME);
        try {
            if (node.disk().exists(position)) {
                RunMarks.invalidate(node.disk(), SimulatedNode.DISK);
                node.disk().delete(position);
                node.disk().syncDirectory(SimulatedNode.DISK);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        startWithin(node, 3_000);
    }

    /// Brokers on other machines keep running, or are restarted too.
    ///
    /// @return what the controllers' disks held
    private SimulatedQuorum.Backup replaceQuorum(SimulatedQuorum.Backup with) {
        List<SimulatedNode> restarted = random.nextBoolean() ? cluster.nodes() : controllers;
        restarted.forEach(node -> cluster.crash(node, SimulatedNode.End.KILLED));
        SimulatedQuorum.Backup before = cluster.quorum().backup();
        cluster.checks().metadata().quorumIsReplaced();
        refusals.quorumIsReplaced();
        cluster.quorum().restore(with);
        restarted.forEach(node -> startWithin(node, 1_000));
        return before;
    }

    /// A copy of a serving broker's directory starts on another machine. It must end with a reason, and the original
    /// must keep its registration.
    private int cloneBroker(SimulatedNode original) {
        if (!refusals.isEmpty()
                || cluster.nodes().stream().anyMatch(node -> !node.isRunning() || node.isDiskHanging())) {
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
}
