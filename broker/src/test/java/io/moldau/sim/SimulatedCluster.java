package io.moldau.sim;

import io.moldau.broker.coordinator.group.OffsetsTopic;
import io.moldau.broker.coordinator.transaction.TransactionsTopic;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.log.store.SimulatedStore;
import io.moldau.metadata.channel.NodeToController;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.quorum.AppliedMetadata;
import io.moldau.metadata.quorum.SimulatedQuorum;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A whole cluster with its users, on one thread, from one seed: controllers on a simulated quorum,
/// brokers with real replicas, fetchers and coordinators on simulated disks, clients, and the trouble
/// they are in.
///
/// [#run] lets trouble go on for a while, checking after every step what must always hold, then ends
/// the trouble and waits for everything to work again.
final class SimulatedCluster {

    /// Of the topics that the clients use.
    static final String TOPIC_PREFIX = "topic-";

    private static final long MAX_STEPS = 3_000_000;

    /// The machine behind a host name that nobody has any more. It refuses connections.
    private static final int NOWHERE = -1;

    private final long seed;
    private final EventLog log;
    private final Scheduler scheduler;
    private final Scenario scenario;
    private final Timeouts timeouts;
    private final SimulatedNetwork network;
    private SimulatedQuorum.Group quorum;
    private final SplittableRandom random;
    private final List<SimulatedNode> nodes = new ArrayList<>();
    private final Checks checks;
    private final Path scratch;
    private final SimulatedAdmin admin;
    private final Clients clients;
    private final Map<String, SimulatedStore> stores = new TreeMap<>();
    private final Nemesis nemesis;
    private final @Nullable Operator operator;
    private final @Nullable LostQuorum lostQuorum;
    private final @Nullable LastingFaults lastingFaults;
    private final @Nullable UncleanElections uncleanElections;
    private final @Nullable Restore restore;
    private @Nullable Tiering tiering;
    private @Nullable Undeletes undeletes;
    private @Nullable Backups backups;
    private @Nullable SimulatedNode spare;
    private boolean quorumScheduled;
    private @Nullable SimulationFailure failure;

    /// @param scratch a directory for files that are no part of what is simulated
    /// @param lines gets a line for every event; null where nobody reads
    SimulatedCluster(long seed, Path scratch, @Nullable Consumer<String> lines) {
        this(seed, scratch, new EventLog(lines), null);
    }

    /// @param backup what the cluster is restored from; null for a new one
    private SimulatedCluster(long seed, Path scratch, EventLog log, @Nullable RestoredCut backup) {
        this.seed = seed;
        this.scratch = scratch;
        this.log = log;
        this.timeouts = Timeouts.of(seed);
        this.scheduler = backup == null
                ? new Scheduler(seed, 0, log)
                : new Scheduler(~seed, backup.original().scheduler.now(), log);
        this.random = scheduler.split();
        this.scenario = backup == null
                ? Scenario.of(seed, scheduler.split())
                : backup.original().scenario.forRestore(scheduler.split());
        this.quorum = new SimulatedQuorum.Group(
                scenario.controllers(), scheduler.split(), AppliedMetadata.TAIL_BYTES, scenario.metadataTail());
        this.network = new SimulatedNetwork(scheduler, this::processAt);
        this.checks = new Checks(this);
        for (int id = 0; id < scenario.nodes(); id++) {
            nodes.add(new SimulatedNode(this, id));
        }
        this.admin = new SimulatedAdmin(this);
        this.clients = new Clients(this, random);
        this.nemesis = new Nemesis(this);
        this.restore = backup == null ? null : new Restore(this, backup);
        this.operator = scenario.family() == Scenario.Family.OPERATOR ? new Operator(this) : null;
        this.lostQuorum = LostQuorum.isIn(seed) && backup == null ? new LostQuorum(this) : null;
        this.lastingFaults =
                scenario.family() == Scenario.Family.LASTING_FAULTS ? new LastingFaults(this, nemesis) : null;
        this.uncleanElections = UncleanElections.isIn(seed) ? new UncleanElections(this) : null;
        log.note(null, "scenario", scenario.toString(), seed);
    }

    // ---- the parts

    Scheduler scheduler() {
        return scheduler;
    }

    Scenario scenario() {
        return scenario;
    }

    Timeouts timeouts() {
        return timeouts;
    }

    /// How long faults go on with this seed's timeouts.
    int faultSeconds() {
        return scenario.family() == Scenario.Family.LASTING_FAULTS
                ? scenario.faultSeconds() + timeouts.outageSeconds()
                : scenario.faultSeconds() * timeouts.slowdown();
    }

    Redundancy redundancy() {
        return Redundancy.of(seed);
    }

    SimulatedNetwork network() {
        return network;
    }

    /// The object store at that URL. A write that timed out may take effect up to two seconds later.
    SimulatedStore store(String url) {
        return stores.computeIfAbsent(url, _ -> {
            SplittableRandom own = scheduler.split();
            return new SimulatedStore(
                    url,
                    own,
                    () -> Machine.WALL_ORIGIN_MS + TimeUnit.NANOSECONDS.toMillis(scheduler.now()),
                    effect -> scheduler.after(own.nextLong(2_000_000_000L), null, "late write to a store", effect));
        });
    }

    /// Null unless the seed's topics are tiered.
    @Nullable
    Tiering tiering() {
        return tiering;
    }

    /// Null unless the seed's topics are deleted and undeleted.
    @Nullable
    Undeletes undeletes() {
        return undeletes;
    }

    /// As [Undeletes#mayHide], for any seed.
    BooleanSupplier mayHide(int node, Uuid topicId) {
        return undeletes == null ? () -> false : undeletes.mayHide(node, topicId);
    }

    /// Null unless the seed's faults last.
    @Nullable
    LastingFaults lastingFaults() {
        return lastingFaults;
    }

    /// Null unless this cluster is restored from a backup.
    @Nullable
    Restore restore() {
        return restore;
    }

    Clients clients() {
        return clients;
    }

    SimulatedQuorum.Group quorum() {
        return quorum;
    }

    /// The quorum that this controller's disk belongs to.
    SimulatedQuorum.Group quorumOf(int node) {
        return lostQuorum != null && lostQuorum.isOldVoter(node)
                ? Objects.requireNonNull(lostQuorum.oldVoters())
                : quorum;
    }

    void replaceQuorum(SimulatedQuorum.Group recovered) {
        quorum = recovered;
    }

    private SimulatedQuorum.@Nullable Group oldVoters() {
        return lostQuorum == null ? null : lostQuorum.oldVoters();
    }

    EventLog log() {
        return log;
    }

    Checks checks() {
        return checks;
    }

    /// A client was refused for lack of memory, which only a [Squeeze] explains.
    void expectSqueeze(Errors error) {
        if (!Squeeze.isIn(seed)) {
            fail("a client got " + error + " although memory is not short", null);
        }
    }

    long seed() {
        return seed;
    }

    /// Null unless this seed has the operator's faults.
    @Nullable
    Operator operator() {
        return operator;
    }

    /// Null unless this seed has [UncleanElections].
    @Nullable
    AgreementChecker agreement() {
        return uncleanElections == null ? null : uncleanElections.agreement();
    }

    SimulatedAdmin admin() {
        return admin;
    }

    List<SimulatedNode> nodes() {
        return nodes;
    }

    SimulatedNode node(int id) {
        return nodes.get(id);
    }

    /// A machine beside the cluster's nodes, for a second process of that broker. It replaces the previous one.
    SimulatedNode spareFor(int brokerId) {
        var machine = new SimulatedNode(this, nodes.size(), brokerId);
        spare = machine;
        return machine;
    }

    SimulatedNode.@Nullable Process processAt(int address) {
        if (address == NOWHERE) {
            return null;
        }
        SimulatedNode machine = address < nodes.size() ? node(address) : address == nodes.size() ? spare : null;
        return machine == null ? null : machine.process();
    }

    /// The machine that has this host name now.
    int nodeOf(String host) {
        for (SimulatedNode node : nodes) {
            if (node.host().equals(host)) {
                return node.id();
            }
        }
        return spare != null && spare.host().equals(host) ? spare.id() : NOWHERE;
    }

    @Nullable
    NodeToController controllerAt(int node) {
        SimulatedNode.Process process = node(node).process();
        return process == null ? null : process.localController();
    }

    Path scratch(int node) {
        return scratch.resolve("snapshot-" + seed + "-" + node);
    }

    int randomBroker(SplittableRandom from) {
        int node;
        do {
            node = from.nextInt(nodes.size());
        } while (!scenario.isBroker(node));
        return node;
    }

    /// Everything that happened, as one number.
    long hash() {
        return log.hash();
    }

    /// Ends the simulation after this step. The failure names the calling class as its checker.
    void fail(String message, @Nullable Throwable cause) {
        log.note(null, "FAILED", message);
        if (failure == null) {
            Class<?> caller = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                    .getCallerClass();
            failure = new SimulationFailure(caller.getNestHost(), message, cause);
        }
    }

    void crash(SimulatedNode node, SimulatedNode.End end) {
        if (node.isRunning()) {
            log.note(node, "crash", end.toString());
            node.crash(end);
            checks.crashed(node, end != SimulatedNode.End.KILLED);
        }
    }

    /// A process has ended itself, as its last log directory failed.
    void nodeHalted(SimulatedNode node) {
        crash(node, SimulatedNode.End.KILLED);
        nemesis.stopped(node);
    }

    /// A node ended in order.
    void nodeStopped(SimulatedNode node) {
        log.note(node, "stopped", "");
        checks.crashed(node, false);
        nemesis.stopped(node);
    }

    // ---- running

    /// @throws SimulationFailure with what went wrong, when, and how to see it again
    void run() {
        for (SimulatedNode node : nodes) {
            scheduler.after(random.nextLong(500_000_000), node, "start", node::start);
        }
        // Where records are lost, the seed's own checker also reads the store.
        if (Tiering.isIn(seed) && !scenario.losesRecords()) {
            tiering = new Tiering(this);
            tiering.start();
        }
        elections();
        admin.start();
        if (restore == null) {
            createTopics();
            clients.start();
        } else {
            restore.start();
            // Faults would only delay the request.
            advance(timeouts.recoverySeconds(), restore::isRequested);
        }
        if (operator != null) {
            runWith(operator);
            return;
        }
        if (uncleanElections != null) {
            runWith(uncleanElections);
            return;
        }
        if (scenario.family() == Scenario.Family.AMBUSH) {
            new Ambush(this).start(seed);
        }
        if (lastingFaults != null) {
            lastingFaults.start();
        }
        if (lostQuorum != null) {
            lostQuorum.start();
        }
        if (Rebalancing.isIn(seed)) {
            new Rebalancing(this, faultSeconds()).start();
            if (lastingFaults == null) {
                new SafeStops(this).start();
            }
        }
        if (Backups.isIn(seed)) {
            backups = new Backups(this);
            backups.start();
        }
        if (TierSwitches.isIn(seed)) {
            new TierSwitches(this).start();
        }
        if (Undeletes.isIn(seed)) {
            undeletes = new Undeletes(this);
            undeletes.start();
        }
        nemesis.start();
        if (advance(faultSeconds(), () -> undeletes != null && undeletes.hasReclaimed())) {
            return;
        }
        nemesis.stop();
        if (restore != null) {
            awaitRestore(restore);
        }
        if (tiering != null) {
            tiering.calmDown();
        }
        if (tiering != null || Compaction.isIn(seed)) {
            clients.readAgain();
        }
        if (undeletes != null) {
            undeletes.calmDown();
        }
        log.note(null, "trouble ends", "");
        clients.calmDown();
        if (!advance(timeouts.recoverySeconds(), () -> isWell() || (undeletes != null && undeletes.hasReclaimed()))
                && !(Rebalancing.isIn(seed) && advance(Rebalancing.secondsLeftToCopy(this), this::isWell))
                // The last move can end just before the deadline, and progress takes two looks to show.
                && !(Rebalancing.isIn(seed) && complaint() == null && advance(2, this::isWell))
                && !(tiering != null && awaitUploads(tiering))) {
            Complaint complaint = Objects.requireNonNullElse(
                    complaint(), new Complaint(SimulatedCluster.class, "the clients make no progress"));
            throw failed(new SimulationFailure(
                    complaint.checker(),
                    "not well " + timeouts.recoverySeconds() + " s after the trouble ended: " + complaint.text(),
                    null));
        }
        if (undeletes == null || !undeletes.hasReclaimed()) {
            checks.finalLook(checks.metadata().image());
        }
        check();
        if (restore == null && backups != null && backups.toRestore() instanceof RestoredCut backup) {
            new SimulatedCluster(seed, scratch, log, backup).run();
        }
    }

    /// Faults can delay a restore until they end. The clients then still get some time to write.
    private void awaitRestore(Restore running) {
        running.calmDown();
        if (tiering != null) {
            tiering.calmDown();
        }
        if (!advance(timeouts.recoverySeconds(), running::isFinished)) {
            throw failed(new SimulationFailure(Restore.class, "the restore does not end: " + running, null));
        }
        advance(1, () -> false);
    }

    /// Producers can fill segments faster than leaders upload them, and each upload makes the previous manifest
    /// garbage. Only unreferenced objects get more time, each once. This ends because the producers have stopped.
    ///
    /// @return whether all is well
    private boolean awaitUploads(Tiering tiers) {
        while (tiers.hasJustUploaded()) {
            Complaint complaint = complaint();
            if (complaint != null && complaint.checker() != Tiering.class) {
                return false;
            }
            List<String> due = tiers.unreferenced();
            if (advance(Tiering.CLEANUP_SECONDS, this::isWell)) {
                return true;
            }
            tiers.expectCleanedUp(due);
            check();
        }
        return false;
    }

    /// After an operator's faults the cluster may refuse to serve, but not without naming the cause.
    private void runWith(Operator faults) {
        faults.start();
        if (Rebalancing.isIn(seed)) {
            new Rebalancing(this, Operator.DRAIN_SECONDS).start();
        }
        advance(5, () -> false);
        for (int round = faults.rounds(); round > 0; round--) {
            advance(faults.fault(), () -> false);
            faults.startAll();
        }
        advance(4, () -> false);
        clients.calmDown();
        if (!advance(timeouts.recoverySeconds() / 2, faults.refusals()::isEmpty)) {
            faults.refusals().unexplained().ifPresent(refusal -> fail(refusal, null));
        }
        faults.survival().finalLook();
        check();
    }

    private void runWith(UncleanElections faults) {
        faults.watchSwitches();
        advance(5, () -> false);
        for (int round = faults.rounds(); round > 0; round--) {
            advance(faults.fault(), () -> false);
        }
        faults.calmDown();
        clients.calmDown();
        if (!advance(timeouts.recoverySeconds(), () -> clusterComplaint() == null)) {
            throw failed(new SimulationFailure(
                    SimulatedCluster.class, "not well after the last election: " + clusterComplaint(), null));
        }
        // Followers learn the last log start from a later fetch.
        advance(2, () -> false);
        faults.agreement().finalLook();
        check();
    }

    /// @return whether the condition came true in time
    private boolean advance(long seconds, java.util.function.BooleanSupplier until) {
        long end = scheduler.now() + TimeUnit.SECONDS.toNanos(seconds);
        long nextLook = scheduler.now();
        while (true) {
            Machine machine;
            try {
                if (!scheduler.step(end)) {
                    return until.getAsBoolean();
                }
                machine = scheduler.last();
                checks.afterStep(machine);
            } catch (RuntimeException | AssertionError e) {
                throw failed(new SimulationFailure(e.getClass(), "something was thrown: " + e, e));
            }
            check();
            driveQuorum();
            if (scheduler.now() >= nextLook) {
                if (until.getAsBoolean()) {
                    return true;
                }
                nextLook = scheduler.now() + 50_000_000;
            }
            if (scheduler.steps() > MAX_STEPS) {
                throw failed(new SimulationFailure(SimulatedCluster.class, "more than " + MAX_STEPS + " steps", null));
            }
        }
    }

    private void check() {
        if (failure != null) {
            throw failed(failure);
        }
    }

    private SimulationFailure failed(SimulationFailure what) {
        var text = new StringBuilder("seed ")
                .append(seed)
                .append(", ")
                .append(what.checker().getSimpleName())
                .append(": ")
                .append(restore == null ? "" : "in the restored cluster, ")
                .append(what.getMessage());
        text.append("\n  at ")
                .append(scheduler.now() / 1_000_000)
                .append(" ms, step ")
                .append(scheduler.steps());
        text.append("\n  ")
                .append(scenario)
                .append(' ')
                .append(redundancy())
                .append(' ')
                .append(timeouts);
        text.append("\n  replay: ").append(Replay.command(seed)).append("\nthe last events:\n");
        log.last().forEach(line -> text.append("  ").append(line).append('\n'));
        return new SimulationFailure(what.checker(), text.toString(), what.getCause());
    }

    /// Whatever can happen inside the quorum does, one thing at a time.
    private void driveQuorum() {
        SimulatedQuorum.Group old = oldVoters();
        if (!quorumScheduled && (quorum.hasWork() || (old != null && old.hasWork()))) {
            quorumScheduled = true;
            scheduler.after(random.nextLong(10_000, 400_000), null, "quorum", () -> {
                quorumScheduled = false;
                quorum.step();
                if (old != null) {
                    old.step();
                }
            });
        }
    }

    /// A quorum without a leader, or with one that nobody hears, elects another.
    private void elections() {
        scheduler.after(random.nextLong(50_000_000, 400_000_000), null, "election", () -> {
            int leader = quorum.leader();
            if (leader < 0 || !isElectable(leader)) {
                List<Integer> electable = new ArrayList<>();
                for (int id = 0; id < scenario.controllers(); id++) {
                    if (isElectable(id)) {
                        electable.add(id);
                    }
                }
                // A recovered quorum has one voter until the others join it.
                if (electable.size() > (oldVoters() == null ? scenario.controllers() / 2 : 0)) {
                    int elected = electable.get(random.nextInt(electable.size()));
                    log.note(node(elected), "elected", "");
                    quorum.elect(elected);
                }
            }
            elections();
        });
    }

    boolean isElectable(int id) {
        return node(id).isRunning() && !node(id).isPaused() && quorum.isReachable(id);
    }

    // ---- what is done with the cluster

    static String topic(int number) {
        return TOPIC_PREFIX + number;
    }

    void createTopics() {
        scheduler.after(1_500_000_000, admin, "create topics", this::createMissingTopics);
    }

    void createMissingTopics() {
        if (scenario.shareConsumers() > 0) {
            admin.readFromTheBeginning(SimulatedShareConsumer.GROUP);
        }
        if (WorkQueues.isIn(seed)) {
            admin.create(WorkQueues.LETTERS, 1);
            WorkQueues.groupSettings(seed)
                    .forEach((key, value) -> admin.setOfGroup(SimulatedShareConsumer.GROUP, key, value));
        }
        admin.create(OffsetsTopic.NAME, Scenario.GROUP_PARTITIONS);
        if (scenario.transactors() > 0) {
            admin.create(TransactionsTopic.NAME, Scenario.TRANSACTION_PARTITIONS);
        }
        for (int i = 0; i < scenario.topics(); i++) {
            admin.create(topic(i), scenario.partitions());
        }
    }

    // ---- whether all is well

    private boolean isWell() {
        return clients.areStarted() && complaint() == null && clients.groupsProgress();
    }

    private record Complaint(Class<?> checker, String text) {}

    /// What is not as it should be, null if nothing. Causes come before their effects.
    private @Nullable Complaint complaint() {
        String text = clusterComplaint();
        if (text != null) {
            return new Complaint(SimulatedCluster.class, text);
        }
        text = checks.transactions().complaint();
        if (text != null) {
            return new Complaint(TransactionChecker.class, text);
        }
        text = clients.complaint();
        if (text != null) {
            return new Complaint(SimulatedCluster.class, text);
        }
        text = clients.shareComplaint();
        if (text != null) {
            return new Complaint(checks.queue() == null ? ShareChecker.class : QueueChecker.class, text);
        }
        text = Rebalancing.isIn(seed) ? Rebalancing.complaint(checks.metadata().image()) : null;
        if (text != null) {
            return new Complaint(Rebalancing.class, text);
        }
        text = RaisedHazards.complaint(this);
        if (text != null) {
            return new Complaint(RaisedHazards.class, text);
        }
        // Last, so that it tells awaitUploads that nothing else is wrong.
        text = tiering == null ? null : tiering.orphan();
        return text == null ? null : new Complaint(Tiering.class, text);
    }

    private @Nullable String clusterComplaint() {
        MetadataImage image = checks.metadata().image();
        if (undeletes != null && undeletes.complaint(image) != null) {
            return undeletes.complaint(image);
        }
        if (lostQuorum != null && (image.history().recovery().isNone() || image.isRecoveryUnfinished())) {
            return "the recovery of the quorum is not finished";
        }
        for (SimulatedNode node : nodes) {
            SimulatedNode.Process process = node.process();
            if (process == null) {
                return node + " does not run";
            }
            SimulatedNode.Broker broker = process.broker();
            if (broker != null && !image.cluster().isUnfenced(node.id())) {
                return node + " is fenced";
            }
        }
        for (TopicImage topic : image.topics().topics()) {
            for (var entry : topic.partitions().entrySet()) {
                PartitionRegistration it = entry.getValue();
                String complaint = !it.hasLeader()
                        ? " has no leader"
                        : it.isReassigning()
                                ? " is being reassigned"
                                : it.isr().size() < it.replicas().size() ? " is not all in sync" : null;
                if (complaint != null) {
                    return topic.name() + "-" + entry.getKey() + complaint + ": " + it;
                }
            }
        }
        return clients.producerComplaint();
    }
}
