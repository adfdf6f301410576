package io.moldau.ops.crash;

import io.moldau.ops.chaos.Fault;
import io.moldau.ops.chaos.cluster.AdminPages;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.NodeHandle;
import io.moldau.ops.chaos.cluster.Volumes;
import io.moldau.ops.crash.DiskFaults.Call;
import io.moldau.ops.crash.DiskFaults.Outcome;
import io.moldau.ops.crash.DiskFaults.Rule;
import io.moldau.ops.node.NodeProcess;
import io.moldau.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;

/// Draws an operator's bad days for three nodes whose metadata and records are on separate disks. Each day leaves a
/// copy of everything that was acknowledged, so the cluster must come back with all of it. One thread.
final class OperatorFaults {

    enum Day {
        /// One node's disks are damaged while the others run; the metadata disk of another may hang meanwhile.
        ONE_NODE,
        /// All go down, the damaged one last. They may come back late, and at other addresses.
        OUTAGE,
        TWO_BROKER_DISKS,
        /// Two controllers start empty beside the survivor, until the operator finds their disks.
        TWO_CONTROLLER_DISKS,
        /// All controllers are restored from older copies, until the operator puts the latest back.
        RESTORED_QUORUM,
        /// A second process starts on a copy of a running node's directories.
        CLONE
    }

    private enum Damage {
        WIPED_RECORDS,
        WIPED_METADATA,
        WIPED_BOTH,
        RESTORED_RECORDS,
        RESTORED_BOTH
    }

    private static final Duration SOON = Duration.ofSeconds(90);

    private final ClusterProcesses cluster;
    private final WatchedCluster disks;
    private final Random random;
    private final Duration longestAbsence;

    OperatorFaults(ClusterProcesses cluster, WatchedCluster disks, Random random, Duration longestAbsence) {
        this.cluster = cluster;
        this.disks = disks;
        this.random = random;
        this.longestAbsence = longestAbsence;
    }

    /// Takes the copies that later days restore.
    Fault backup() {
        return fault("backup of all nodes", this::killAll, () -> {
            for (NodeHandle node : cluster.nodes()) {
                Volumes.copy(records(node), backupOf(records(node)));
                Volumes.copy(metadata(node), backupOf(metadata(node)));
            }
            startAll();
        });
    }

    Fault draw() {
        int drawn = random.nextInt(10);
        return make(drawn < 3 ? Day.ONE_NODE : drawn < 6 ? Day.OUTAGE : Day.values()[drawn - 4]);
    }

    Fault make(Day day) {
        List<NodeHandle> order = new ArrayList<>(cluster.nodes());
        Collections.shuffle(order, random);
        NodeHandle victim = order.getLast();
        List<NodeHandle> two = order.subList(0, 2);
        Damage damage = Damage.values()[random.nextInt(Damage.values().length)];
        boolean killed = random.nextBoolean();
        String how = damage + " at node " + victim.id() + (killed ? ", killed" : ", stopped");
        return switch (day) {
            case ONE_NODE -> {
                boolean hangs = random.nextInt(3) == 0;
                DiskFaults disk = disks.disk(order.getFirst().id()).faults();
                yield fault(
                        day + ": " + how
                                + (hangs
                                        ? ", hanging disk at node "
                                                + order.getFirst().id()
                                        : ""),
                        () -> {
                            end(victim, killed);
                            damage(victim, damage);
                            if (hangs) {
                                disk.set(new Rule(Call.FORCE, new Outcome.Slow(5_000), 0, 2, "log_inprogress"));
                            }
                        },
                        () -> {
                            startAll();
                            disk.clear();
                        });
            }
            case OUTAGE -> {
                boolean moved = random.nextInt(3) == 0;
                Duration absence = random.nextInt(8) == 0 ? longestAbsence : Duration.ZERO;
                yield fault(
                        day + ": " + how + (moved ? ", new addresses" : "") + ", majority absent for " + absence,
                        () -> {
                            order.forEach(node -> end(node, killed));
                            damage(victim, damage);
                            if (moved) {
                                cluster.nodes().forEach(this::moveController);
                            }
                        },
                        () -> {
                            victim.start();
                            Await.pass(absence);
                            startAll();
                        });
            }
            case TWO_BROKER_DISKS ->
                fault(day + ": all but node " + victim.id(), () -> two.forEach(NodeHandle::kill), () -> {
                    for (NodeHandle node : two) {
                        Volumes.wipe(records(node));
                    }
                    startAll();
                });
            case TWO_CONTROLLER_DISKS ->
                fault(
                        day + ": all but node " + victim.id(),
                        () -> exchangeMetadata(two, false, "voter_recovering"),
                        () -> putMetadataBack(two));
            case RESTORED_QUORUM ->
                fault(
                        day.toString(),
                        () -> exchangeMetadata(order, true, "stale_metadata"),
                        () -> putMetadataBack(order));
            case CLONE -> {
                boolean sameMachine = random.nextBoolean();
                yield fault(
                        day + ": of node " + victim.id() + (sameMachine ? ", on its machine" : ", on another machine"),
                        () -> ClonedNode.run(cluster, victim, sameMachine, SOON),
                        this::startAll);
            }
        };
    }

    /// The nodes must refuse to serve, and say why.
    private void exchangeMetadata(List<NodeHandle> nodes, boolean restored, String hazard) throws IOException {
        nodes.forEach(NodeHandle::kill);
        for (NodeHandle node : nodes) {
            Volumes.copy(metadata(node), latestOf(node));
            if (restored) {
                Volumes.copy(backupOf(metadata(node)), metadata(node));
            } else {
                Volumes.wipe(metadata(node));
            }
        }
        nodes.forEach(NodeHandle::start);
        for (NodeHandle node : nodes) {
            cluster.await(hazard + " at node " + node.id(), SOON, () -> AdminPages.hasHazard(node, hazard));
        }
    }

    private void putMetadataBack(List<NodeHandle> nodes) throws IOException {
        nodes.forEach(NodeHandle::kill);
        for (NodeHandle node : nodes) {
            Volumes.copy(latestOf(node), metadata(node));
        }
        startAll();
    }

    private void damage(NodeHandle node, Damage damage) throws IOException {
        switch (damage) {
            case WIPED_RECORDS -> Volumes.wipe(records(node));
            case WIPED_METADATA -> Volumes.wipe(metadata(node));
            case WIPED_BOTH -> {
                Volumes.wipe(records(node));
                Volumes.wipe(metadata(node));
            }
            case RESTORED_RECORDS -> Volumes.copy(backupOf(records(node)), records(node));
            case RESTORED_BOTH -> {
                Volumes.copy(backupOf(records(node)), records(node));
                Volumes.copy(backupOf(metadata(node)), metadata(node));
            }
        }
    }

    private void moveController(NodeHandle moved) {
        String old = moved.plan().settings().getOrDefault("listeners", "").replaceFirst(".*CONTROLLER://", "");
        String fresh = moved.plan().address() + ":" + NodeProcess.freePort();
        for (NodeHandle node : cluster.nodes()) {
            node.plan().settings().replaceAll((_, value) -> value.replace(old, fresh));
        }
    }

    private void killAll() {
        cluster.nodes().forEach(NodeHandle::kill);
    }

    /// Waits for `/ready`, as the manual tells operators to before they touch the next disk.
    private void startAll() {
        for (NodeHandle node : cluster.nodes()) {
            if (!node.alive()) {
                node.start();
            }
        }
        for (NodeHandle node : cluster.nodes()) {
            cluster.await("node " + node.id() + " to be ready", SOON, () -> {
                // A broker ends when its controllers stay away for too long, and a supervisor restarts it.
                if (!node.alive() && String.join("\n", node.lastWords(30)).contains("initial.broker.registration")) {
                    node.start();
                }
                return AdminPages.isReady(node);
            });
        }
    }

    private static void end(NodeHandle node, boolean killed) {
        if (killed) {
            node.kill();
        } else {
            node.stop();
        }
    }

    private static Fault fault(String what, Fault.Step begin, Fault.Step end) {
        return new Fault(what, false, Duration.ZERO, begin, end);
    }

    private static Path records(NodeHandle node) {
        return node.plan().data();
    }

    private static Path metadata(NodeHandle node) {
        return Path.of(Objects.requireNonNull(node.plan().settings().get("metadata.log.dir")));
    }

    private static Path backupOf(Path directory) throws IOException {
        return Files.createDirectories(directory.resolveSibling("backup-of-" + directory.getFileName()));
    }

    private static Path latestOf(NodeHandle node) {
        return node.plan().folder().resolve("latest-metadata");
    }
}
