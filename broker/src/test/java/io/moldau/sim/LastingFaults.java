package io.moldau.sim;

import io.moldau.metadata.image.TopicImage;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;

/// One or two faults that hit a healthy cluster and that nobody repairs, so that the [ServiceChecker] can require
/// service while they last. A majority of the voters stays connected.
final class LastingFaults {

    static final long FIRST_SEED = 800_000;

    /// Beside the checker's limit: the last fault begins after at most 14 s, and the rest is time to observe.
    static final int SECONDS = 20;

    private enum Fault {
        CRASH,
        PAUSE,
        ISOLATION,
        LINK,
        LINKS_TO_BROKERS,
        LINKS_TO_CONTROLLERS,
        SPLIT_OF_BROKERS,
        HUNG_DISK,
        FULL_DISK,
        FAILED_DISK
    }

    private final SimulatedCluster cluster;
    private final Scenario scenario;
    private final Nemesis nemesis;
    private final SplittableRandom random;
    private final DiagnosisChecker diagnosis;
    private final Set<Integer> faulty = new HashSet<>();
    private final Set<Integer> unfitControllers = new HashSet<>();
    private final Set<Integer> withoutLinks = new HashSet<>();
    private boolean split;
    private long lastFaultNanos;

    LastingFaults(SimulatedCluster cluster, Nemesis nemesis) {
        this.cluster = cluster;
        this.scenario = cluster.scenario();
        this.nemesis = nemesis;
        this.random = cluster.scheduler().split();
        this.diagnosis = new DiagnosisChecker(cluster);
    }

    void start() {
        cluster.network().requireHandshakes();
        int firstMs = random.nextInt(4_000, 8_000);
        after(firstMs);
        if (random.nextBoolean()) {
            after(firstMs + (random.nextBoolean() ? random.nextInt(100) : random.nextInt(6_000)));
        }
    }

    /// Whether the node itself has a fault, as opposed to some of its links.
    boolean isFaulty(int node) {
        return faulty.contains(node);
    }

    /// Whether the node must not stay the active controller.
    boolean isUnfitController(int node) {
        return unfitControllers.contains(node);
    }

    /// Whether the brokers are split, or this one and another have both lost their links to all brokers.
    boolean hasLinkFaultsWithoutCommonEnd(int broker) {
        return split || (withoutLinks.size() > 1 && withoutLinks.contains(broker));
    }

    DiagnosisChecker diagnosis() {
        return diagnosis;
    }

    long lastFaultNanos() {
        return lastFaultNanos;
    }

    private void after(int ms) {
        cluster.scheduler().after(TimeUnit.MILLISECONDS.toNanos(ms), null, "lasting fault", () -> {
            if (lastFaultNanos == 0) {
                diagnosis.expectNoProblem();
            }
            Fault fault;
            SimulatedNode node;
            do {
                fault = Fault.values()[random.nextInt(Fault.values().length)];
                node = victim();
            } while (!isPossible(fault, node));
            cluster.log().note(node, "lasting fault", fault);
            lastFaultNanos = cluster.scheduler().now();
            cause(fault, node);
        });
    }

    /// The active controller and leaders are drawn more often than the others.
    private SimulatedNode victim() {
        List<Integer> leaders = cluster.checks().metadata().image().topics().topics().stream()
                .map(TopicImage::partitions)
                .flatMap(partitions -> partitions.values().stream())
                .map(partition -> partition.leader())
                .toList();
        int drawn = switch (random.nextInt(4)) {
            case 0 -> cluster.quorum().leader();
            case 1 -> leaders.isEmpty() ? -1 : leaders.get(random.nextInt(leaders.size()));
            default -> -1;
        };
        return cluster.node(drawn >= 0 ? drawn : random.nextInt(scenario.nodes()));
    }

    private boolean isPossible(Fault fault, SimulatedNode node) {
        boolean keepsQuorum =
                !scenario.isController(node.id()) || faulty.stream().noneMatch(scenario::isController);
        boolean isBroker = scenario.isBroker(node.id());
        return node.isRunning()
                && !isFaulty(node.id())
                && switch (fault) {
                    case CRASH -> keepsQuorum && nemesis.mayCrash(node, SimulatedNode.End.KILLED);
                    case PAUSE, ISOLATION, LINKS_TO_BROKERS -> keepsQuorum;
                    case LINK -> true;
                    case LINKS_TO_CONTROLLERS -> !scenario.isController(node.id());
                    case SPLIT_OF_BROKERS -> isBroker && !scenario.combined() && scenario.brokers() > 3;
                    case HUNG_DISK -> isBroker && keepsQuorum;
                    case FULL_DISK -> isBroker;
                    case FAILED_DISK -> isBroker && keepsQuorum && scenario.survivesAnyKill();
                };
    }

    private void cause(Fault fault, SimulatedNode node) {
        boolean ofNode = fault != Fault.LINK && fault != Fault.SPLIT_OF_BROKERS;
        if (ofNode) {
            faulty.add(node.id());
        }
        if (ofNode && fault != Fault.FULL_DISK && fault != Fault.FAILED_DISK) {
            unfitControllers.add(node.id());
        }
        long endNanos = TimeUnit.SECONDS.toNanos(cluster.faultSeconds());
        switch (fault) {
            case CRASH -> {
                var end = SimulatedNode.End.values()[random.nextInt(SimulatedNode.End.values().length)];
                cluster.crash(node, nemesis.mayCrash(node, end) ? end : SimulatedNode.End.KILLED);
            }
            case PAUSE -> {
                node.pauseUntil(endNanos);
                leaveQuorum(node);
            }
            case ISOLATION -> {
                disconnect(node, _ -> true);
                leaveQuorum(node);
            }
            case LINK -> {
                int other = (node.id() + random.nextInt(1, scenario.nodes())) % scenario.nodes();
                disconnect(node, it -> it == other);
            }
            // As a firewall that blocks every port but that of Raft.
            case LINKS_TO_BROKERS -> {
                disconnect(node, scenario::isBroker);
                if (scenario.isBroker(node.id())) {
                    withoutLinks.add(node.id());
                }
            }
            case LINKS_TO_CONTROLLERS -> disconnect(node, scenario::isController);
            // As between two zones that both reach the controllers in a third.
            case SPLIT_OF_BROKERS -> {
                split = true;
                int partner = cluster.randomBroker(random);
                IntPredicate otherZone = id -> scenario.isBroker(id) && id != node.id() && id != partner;
                disconnect(node, otherZone);
                disconnect(cluster.node(partner), otherZone);
            }
            case HUNG_DISK -> {
                node.hangDiskUntil(endNanos);
                // It blocks the network threads, which Raft shares.
                leaveQuorum(node);
            }
            case FULL_DISK -> node.running().fillDisk(random.nextInt(SimulatedSettings.FULL_BYTES));
            case FAILED_DISK -> node.running().failDisk(random.nextBoolean(), 1 + random.nextInt(20));
        }
    }

    private void leaveQuorum(SimulatedNode node) {
        if (scenario.isController(node.id())) {
            cluster.quorum().cutOff(node.id());
        }
    }

    /// In one direction or in both.
    private void disconnect(SimulatedNode node, IntPredicate from) {
        boolean in = random.nextInt(3) > 0;
        boolean out = !in || random.nextBoolean();
        for (int other = 0; other < scenario.nodes(); other++) {
            if (other != node.id() && from.test(other)) {
                if (in) {
                    block(other, node.id());
                }
                if (out) {
                    block(node.id(), other);
                }
            }
        }
    }

    private void block(int from, int to) {
        cluster.log().note(null, "cut one way", "", from, to);
        cluster.network().cut(from, to);
    }
}
