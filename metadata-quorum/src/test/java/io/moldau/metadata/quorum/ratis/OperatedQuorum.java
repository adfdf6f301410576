package io.moldau.metadata.quorum.ratis;

import io.moldau.common.Errors;
import io.moldau.common.FaultHandler;
import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.time.SystemTime;
import io.moldau.common.time.Time;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.controller.op.Bootstrap;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataHistory;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.quorum.QuorumListener;
import io.moldau.metadata.quorum.QuorumMetrics;
import io.moldau.metadata.quorum.Voter;
import io.moldau.metadata.quorum.admission.Admission;
import io.moldau.metadata.quorum.admission.AdmissionSettings;
import io.moldau.metadata.quorum.admission.PeerAddress;
import io.moldau.metadata.quorum.transport.InMemoryRaftNetwork;
import io.moldau.metadata.quorum.transport.RaftMessage;
import io.moldau.metadata.quorum.transport.RaftTransport;
import io.moldau.metadata.record.ConfigRecord;
import io.moldau.metadata.record.FeatureLevelRecord;
import io.moldau.metadata.record.MetadataBatch;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.testing.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.FileUtils;

/// Three voters, at first fixed ones, on real Ratis and real directories in this JVM, and what an operator can do to
/// them. For the
/// thread of a test.
final class OperatedQuorum implements AutoCloseable {

    static final List<Integer> IDS = List.of(1, 2, 3);

    /// Those of the fixed voters, and two for controllers that join once the quorum is dynamic.
    static final List<Integer> MACHINES = List.of(1, 2, 3, 4, 5);

    static final Duration PATIENCE = Duration.ofSeconds(60);

    /// Several elections, and several repeats of entries.
    static final Duration A_WHILE = Duration.ofMillis(1500);

    /// For tests that count on one leader: by default it steps down when its JVM is not scheduled for a second.
    static final Map.Entry<String, String> IGNORE_PAUSES =
            Map.entry("raft.server.leaderelection.leader.step-down.wait-time", "1h");

    /// The machine of a clone.
    private static final int SPARE = 9;

    private static final Time TIME = new SystemTime();
    private static final Uuid CLUSTER = new Uuid(31, 32);
    private static final int ELECTION_TIMEOUT_MS = 250;
    private static final long APPEND_TIMEOUT_MS = 400;

    /// One run of one controller.
    static final class Member implements QuorumListener {
        final int id;
        final RatisQuorum quorum;
        final Hazards hazards;
        private final QuorumDirectory directory;
        private volatile int readyIn = -1;
        private int activatedIn = -1;

        private Member(int id, QuorumDirectory directory, RatisQuorum quorum, Hazards hazards) {
            this.directory = directory;
            this.id = id;
            this.quorum = quorum;
            this.hazards = hazards;
        }

        @Override
        public void onLeaderReady(int epoch) {
            readyIn = epoch;
        }

        @Override
        public void onLeadershipLost() {}

        @Override
        public void onLeaderChanged(int leaderId) {}

        boolean leads() {
            var state = quorum.state();
            return state.leading() && state.epoch() == readyIn;
        }

        /// As `/ready` says.
        boolean isReady() {
            return quorum.hasJoined() && quorum.pendingVote().isEmpty() && !hazards.blocksReadiness();
        }

        String key() {
            return new Voter(id, directory.voterDirectoryId(), "", 0).key();
        }

        Path groupDirectory() {
            return directory.groupDirectory();
        }

        boolean reports(Hazard kind) {
            return hazards.count(kind) > 0;
        }

        boolean has(String key) {
            return quorum.applied()
                    .image()
                    .configs()
                    .overrides(ConfigResource.brokerDefault())
                    .containsKey(key);
        }

        RaftLog log() throws IOException {
            return quorum.server()
                    .getDivision(quorum.server().getGroupIds().iterator().next())
                    .getRaftLog();
        }
    }

    final FaultHandler.Recording faults = new FaultHandler.Recording();
    private final Path root;
    private final Map<String, String> raftSettings = new HashMap<>(Map.of("raft.server.log.preallocated.size", "16KB"));
    private final SplittableRandom random = new SplittableRandom(1);
    final InMemoryRaftNetwork network = new InMemoryRaftNetwork();
    private final Map<Integer, Member> members = new ConcurrentSkipListMap<>();
    private final Map<String, Integer> ports = new ConcurrentHashMap<>();
    private final Map<Integer, Uuid> directoryIds = new HashMap<>();
    private final Set<String> losesNextResponse = ConcurrentHashMap.newKeySet();
    private MoldauVersion level = MoldauVersion.LEVEL_0;

    OperatedQuorum(Path root) {
        this(root, Map.of());
    }

    /// @param settings further ones of Ratis
    OperatedQuorum(Path root, Map<String, String> settings) {
        this.root = root;
        raftSettings.putAll(settings);
        MACHINES.forEach(id -> ports.put(InMemoryRaftNetwork.host(id), InMemoryRaftNetwork.port()));
    }

    OperatedQuorum foundAt(MoldauVersion first) {
        level = first;
        return this;
    }

    /// Starts all, and returns when each has the first metadata.
    OperatedQuorum founded() throws Exception {
        start(IDS);
        write("founded");
        awaitEverywhere("founded");
        return this;
    }

    // ---- Processes.

    void start(Collection<Integer> ids) throws IOException {
        for (int id : ids) {
            if (!members.containsKey(id)) {
                start(id, IDS);
            }
        }
    }

    /// @param listed the ids in its `controller.quorum.voters`
    void start(int id, List<Integer> listed) throws IOException {
        members.put(id, launch(id, id, listed.stream().map(this::voter).toList(), faults));
    }

    /// Starts a second process of that voter on its backup, at an address of its own. The caller closes it.
    ///
    /// @param listsItself whether its own list of voters has the new address
    Member startClone(int id, boolean listsItself, FaultHandler itsFaults) throws IOException {
        copy(root.resolve("backup" + id), directory(SPARE));
        ports.put(InMemoryRaftNetwork.host(SPARE), InMemoryRaftNetwork.port());
        List<Voter> voters = IDS.stream()
                .map(listed -> listed == id && listsItself ? voterOn(id, SPARE) : voter(listed))
                .toList();
        return launch(id, SPARE, voters, itsFaults);
    }

    /// Starts it with the first three controllers as bootstrap servers. It follows only as a voter.
    void startDynamic(int id) throws IOException {
        members.put(id, launch(id, id, List.of(), faults));
    }

    void convertToDynamic() throws Exception {
        for (int id : IDS) {
            stop(List.of(id));
            startDynamic(id);
            write("converted-" + id);
            awaitEverywhere("converted-" + id);
        }
    }

    /// @param voters empty for a dynamic quorum
    private Member launch(int id, int machine, List<Voter> voters, FaultHandler itsFaults) throws IOException {
        Voter self = voterOn(id, machine);
        QuorumDirectory opened = QuorumDirectory.open(directory(machine), id, CLUSTER, random);
        directoryIds.put(machine, opened.directoryId());
        boolean fixed = !voters.isEmpty();
        List<PeerAddress> bootstrap = IDS.stream()
                .filter(other -> !fixed && other != id)
                .map(other -> new PeerAddress(voter(other).host(), voter(other).port()))
                .toList();
        var hazards = new Hazards();
        RaftTransport transport = transport(machine);
        Admission admission = Admission.start(
                new AdmissionSettings(
                        id,
                        directory(machine),
                        new PeerAddress(self.host(), self.port()),
                        voters,
                        bootstrap,
                        fixed,
                        0,
                        ""),
                transport,
                TIME,
                hazards,
                itsFaults);
        var config = new RatisQuorumConfig(
                opened.raftDirectory(),
                CLUSTER,
                voters.stream()
                        .filter(voter -> voter.nodeId() == id)
                        .findFirst()
                        .orElse(new Voter(id, opened.voterDirectoryId(), self.host(), self.port())),
                voters,
                ELECTION_TIMEOUT_MS,
                2 * ELECTION_TIMEOUT_MS,
                20 << 20,
                3_600_000,
                raftSettings,
                fixed);
        var member = new Member(
                id,
                opened,
                new RatisQuorum(config, opened, transport, TIME, QuorumMetrics.NONE, itsFaults, admission, hazards),
                hazards);
        network.attach(machine, member.quorum.requests());
        member.quorum.start(member);
        return member;
    }

    void stop(Collection<Integer> ids) {
        ids.forEach(network::detach);
        for (int id : ids) {
            Member member = members.remove(id);
            if (member != null) {
                member.quorum.close();
            }
        }
    }

    Member member(int id) {
        return Objects.requireNonNull(members.get(id), "not running");
    }

    List<Member> running() {
        return List.copyOf(members.values());
    }

    boolean runs(int id) {
        return members.containsKey(id);
    }

    // ---- Changing the voters.

    /// As the leader has them.
    List<Voter> voters() throws InterruptedException {
        return awaitLeader().quorum.state().voters();
    }

    Voter asNewVoter(int id) {
        return new Voter(
                id,
                directoryIds.getOrDefault(id, Uuid.ZERO),
                voter(id).host(),
                voter(id).port());
    }

    void add(int id) throws InterruptedException {
        VoterChanges.apply(
                Errors.DUPLICATE_VOTER, () -> awaitLeader().quorum.addVoter(asNewVoter(id), PATIENCE.toMillis()));
    }

    void remove(int id) throws InterruptedException {
        Voter voter =
                voters().stream().filter(it -> it.nodeId() == id).findFirst().orElseThrow();
        VoterChanges.apply(
                Errors.VOTER_NOT_FOUND,
                () -> awaitLeader().quorum.removeVoter(id, voter.directoryId(), PATIENCE.toMillis()));
    }

    /// That controller handles its next append, but the leader gets no response.
    void loseNextAppendResponse(int id) {
        losesNextResponse.add(InMemoryRaftNetwork.host(id));
    }

    // ---- Addresses.

    /// These voters listen elsewhere from now on. The others learn it from their settings, at their next start.
    void move(Collection<Integer> ids) {
        ids.forEach(id -> ports.merge(InMemoryRaftNetwork.host(id), 1, Integer::sum));
    }

    private Voter voter(int id) {
        return voterOn(id, id);
    }

    private Voter voterOn(int id, int machine) {
        String host = InMemoryRaftNetwork.host(machine);
        return new Voter(id, Uuid.ZERO, host, ports.getOrDefault(host, InMemoryRaftNetwork.port()));
    }

    /// Entries are repeated sooner than on a real network, and a slow controller never counts as absent.
    private static long timeoutMs(RaftMessage kind, long requestedMs) {
        return switch (kind) {
            case APPEND -> APPEND_TIMEOUT_MS;
            case STATUS -> PATIENCE.toMillis();
            default -> requestedMs;
        };
    }

    /// Minds ports.
    private RaftTransport transport(int id) {
        RaftTransport memory = network.from(id);
        return new RaftTransport() {
            @Override
            public CompletableFuture<ByteBuffer> send(
                    String host, int port, RaftMessage kind, ByteBuffer request, long timeoutMs) {
                if (kind == RaftMessage.APPEND && losesNextResponse.remove(host)) {
                    return memory.send(host, port, kind, request, PATIENCE.toMillis())
                            .thenCompose(_ -> CompletableFuture.failedFuture(new TimeoutException()));
                }
                return Objects.equals(ports.get(host), port)
                        ? memory.send(host, port, kind, request, timeoutMs(kind, timeoutMs))
                        : CompletableFuture.failedFuture(new ConnectException("nobody listens at port " + port));
            }

            @Override
            public void reset(String host, int port) {
                memory.reset(host, port);
            }

            @Override
            public CompletableFuture<Boolean> listens(String host, int port, long timeoutMs) {
                return memory.listens(host, port, timeoutMs);
            }
        };
    }

    // ---- Disks, of voters that are stopped.

    Path directory(int id) {
        return root.resolve("n" + id);
    }

    QuorumDirectory open(int id) throws IOException {
        return QuorumDirectory.open(directory(id), id, CLUSTER, random);
    }

    void wipe(Collection<Integer> ids) throws IOException {
        for (int id : ids) {
            FileUtils.deleteFully(directory(id));
        }
    }

    void backUp(int id) throws IOException {
        copy(directory(id), root.resolve("backup" + id));
    }

    void restore(int id) throws IOException {
        copy(root.resolve("backup" + id), directory(id));
    }

    private static void copy(Path from, Path to) throws IOException {
        FileUtils.deleteFully(to);
        if (Files.exists(from)) {
            try (Stream<Path> files = Files.walk(from)) {
                for (Path file : files.toList()) {
                    Files.copy(file, to.resolve(from.relativize(file)));
                }
            }
        }
    }

    /// Whether any file below this folder has the key. The voter may be running.
    static boolean holds(Path folder, String key) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(key)) {
                    return true;
                }
            }
            return false;
        } catch (NoSuchFileException | UncheckedIOException e) {
            // A file was renamed meanwhile, or there is no such folder.
            return Files.exists(folder) && holds(folder, key);
        }
    }

    // ---- Writing.

    Optional<Member> leader() {
        return members.values().stream().filter(Member::leads).findFirst();
    }

    Member awaitLeader() throws InterruptedException {
        Optional<Member> leader = leader();
        while (leader.isEmpty()) {
            await("a leader", () -> leader().isPresent());
            leader = leader();
        }
        return leader.get();
    }

    /// Until it is acknowledged.
    void write(String key) throws InterruptedException {
        Await.whileTrue(() -> !tryWrite(awaitLeader(), key, PATIENCE));
    }

    /// @return whether it was acknowledged in time
    boolean tryWrite(Member leader, String key, Duration timeout) throws InterruptedException {
        var batch = MetadataBatch.newBuilder()
                .setEpoch(leader.readyIn)
                .setControllerId(leader.id)
                .setCreatedMs(TIME.milliseconds());
        MetadataImage image = leader.quorum.applied().image();
        if (image.isEmpty()) {
            batch.addAllRecords(Bootstrap.records(CLUSTER, ControllerSettings.DEFAULTS, random));
            if (level != MoldauVersion.LEVEL_0) {
                batch.addRecords(MetadataRecords.of(FeatureLevelRecord.newBuilder()
                        .setName(MoldauVersion.FEATURE)
                        .setLevel(level.level())
                        .build()));
            }
        }
        if (leader.activatedIn != batch.getEpoch()) {
            leader.activatedIn = batch.getEpoch();
            batch.addRecords(MetadataHistory.activationAfter(image, random));
        }
        MetadataRecord record = MetadataRecords.of(ConfigRecord.newBuilder()
                .setResourceType(ConfigResource.Type.BROKER.code())
                .setName(key)
                .setValue("value")
                .build());
        try {
            leader.quorum.append(batch.addRecords(record).build()).get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        }
    }

    void awaitEverywhere(String key) throws InterruptedException {
        await(key + " on all that run", () -> running().stream().allMatch(one -> one.has(key) && one.isReady()));
    }

    void await(String what, BooleanSupplier condition) throws InterruptedException {
        if (!within(PATIENCE, condition)) {
            throw new AssertionError("Waited in vain for " + what + ": " + this);
        }
    }

    static boolean within(Duration time, BooleanSupplier condition) throws InterruptedException {
        return Await.within(time, condition::getAsBoolean);
    }

    @Override
    public String toString() {
        return running().stream()
                        .map(one -> one.id + ": " + one.quorum.describe() + " " + one.hazards.all())
                        .toList()
                + " " + faults.faults();
    }

    @Override
    public void close() {
        stop(MACHINES);
    }
}
