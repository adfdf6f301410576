package io.moldau.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import io.moldau.common.FaultHandler;
import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.metadata.balance.LoadedCluster;
import io.moldau.metadata.balance.LoadedCluster.Load;
import io.moldau.metadata.balance.PartitionKey;
import io.moldau.metadata.controller.op.AlterPartition;
import io.moldau.metadata.controller.op.BalanceCalls;
import io.moldau.metadata.controller.op.BrokerHeartbeat;
import io.moldau.metadata.controller.op.ChangeBroker;
import io.moldau.metadata.controller.op.RegisterBroker;
import io.moldau.metadata.controller.op.TrashCalls;
import io.moldau.metadata.event.ManualEventLoop;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.FeaturesImage;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.message.AlterPartitionRequest;
import io.moldau.metadata.message.AlterPartitionRequest.IsrMember;
import io.moldau.metadata.message.AlterPartitionRequest.PartitionIsr;
import io.moldau.metadata.message.AlterPartitionRequest.TopicIsr;
import io.moldau.metadata.message.BalanceStatusRequest;
import io.moldau.metadata.message.BalanceStatusResponse;
import io.moldau.metadata.message.BrokerHeartbeatRequest;
import io.moldau.metadata.message.ChangeBrokerRequest;
import io.moldau.metadata.message.DrainStatusRequest;
import io.moldau.metadata.message.DrainStatusResponse;
import io.moldau.metadata.message.LoadReportRequest;
import io.moldau.metadata.message.RegisterBrokerRequest;
import io.moldau.metadata.message.RunEvidence;
import io.moldau.metadata.message.UndeleteTopicRequest;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.quorum.SimulatedQuorum;
import io.moldau.metadata.record.FeatureRange;
import io.moldau.metadata.record.MetadataBatch;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.RecoveryRecord;
import io.moldau.testing.MockTime;
import io.moldau.wire.message.AssignReplicasToDirsRequestData;
import io.moldau.wire.message.CreateTopicsRequestData;
import io.moldau.wire.message.CreateTopicsRequestData.CreatableTopic;
import io.moldau.wire.message.IncrementalAlterConfigsRequestData;
import io.moldau.wire.message.IncrementalAlterConfigsResponseData;
import io.moldau.wire.protocol.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Three controllers on a simulated quorum, and models of brokers: they send heartbeats and load reports, copy
/// replicas at the rate that they are allowed, and add those that have caught up to the ISR.
final class BalancedCluster {

    static final int MIN_IN_SYNC = 2;
    private static final int STEP_MS = 500;

    private final SplittableRandom random;
    /// The monotonic clock overflows while the first moves run.
    private final MockTime time = new MockTime(1_700_000_000_000L, Long.MAX_VALUE - TimeUnit.SECONDS.toNanos(30));

    private final FaultHandler.Recording faults = new FaultHandler.Recording();
    private final SimulatedQuorum.Group group;
    private final List<QuorumController> controllers = new ArrayList<>();
    private final List<ManualEventLoop> loops = new ArrayList<>();
    private final Map<Integer, Broker> brokers = new TreeMap<>();
    private final Map<String, Load> loads = new HashMap<>();
    private final Set<PartitionKey> wereReplicated = new HashSet<>();
    private long copiedBytes;
    private int unreachable = -1;

    static final class Broker {
        final int id;
        final Map<PartitionKey, Long> copies = new HashMap<>();
        long epoch;
        boolean up = true;
        boolean reports = true;
        boolean copiesNothing;
        long diskBytes;
        long diskMicros = 1_000;
        long produceMicros = 2_000;
        long allowance = 1;
        long nextReportMs;

        Broker(int id) {
            this.id = id;
        }
    }

    BalancedCluster(long seed, int brokerCount) {
        this(seed, brokerCount, MoldauVersion.LATEST);
    }

    BalancedCluster(long seed, int brokerCount, MoldauVersion level) {
        random = new SplittableRandom(seed);
        group = new SimulatedQuorum.Group(3, random.split());
        var settings = new ControllerSettings(
                1,
                1,
                true,
                false,
                MIN_IN_SYNC,
                false,
                9_000,
                0,
                new ControllerSettings.LeaderBalance(true, 300_000),
                null,
                Map.of(
                        FeaturesImage.METADATA_VERSION, (short) 33,
                        FeaturesImage.ELIGIBLE_LEADER_REPLICAS, (short) 1,
                        MoldauVersion.FEATURE, level.level()),
                ControllerSettings.MutationWindow.DEFAULTS);
        for (int id = 0; id < 3; id++) {
            var loop = new ManualEventLoop(time);
            var controller = new QuorumController(
                    100 + id,
                    TestImages.CLUSTER,
                    settings,
                    group.member(id),
                    loop,
                    time,
                    random.split(),
                    ConfigValidator.acceptAll(),
                    TopicConfigDescriber.none(),
                    ControllerMetrics.NONE,
                    faults);
            group.member(id).start(controller);
            controllers.add(controller);
            loops.add(loop);
        }
        group.elect(0);
        settle();
        IntStream.range(0, brokerCount).forEach(this::addBroker);
    }

    MetadataImage image() {
        return group.member(group.leader()).applied().image();
    }

    Broker broker(int id) {
        return Objects.requireNonNull(brokers.get(id));
    }

    long copiedBytes() {
        return copiedBytes;
    }

    void addBroker(int id) {
        register(TestImages.registration(id, new Uuid(9, id)).toBuilder());
    }

    /// The broker stops, and starts again on an empty mount point.
    void restartWithoutVolume(int id) {
        broker(id).up = false;
        runUntil("fenced", 30, () -> !image().cluster().isUnfenced(id));
        var mountPoint = new Uuid(61, id);
        register(TestImages.registration(id, new Uuid(10, id)).toBuilder()
                .setLogDirs(0, MetadataRecords.id(mountPoint)));
        var directory = new AssignReplicasToDirsRequestData.DirectoryData().setId(mountPoint);
        forEach((key, _) -> directory
                .topics()
                .add(new AssignReplicasToDirsRequestData.TopicData()
                        .setTopicId(key.topicId())
                        .setPartitions(List.of(new AssignReplicasToDirsRequestData.PartitionData()
                                .setPartitionIndex(key.partition())))));
        forward(new AssignReplicasToDirsRequestData()
                .setBrokerId(id)
                .setBrokerEpoch(broker(id).epoch)
                .setDirectories(List.of(directory)));
    }

    /// The broker was killed, and its next process sends one registration.
    ///
    /// @return whether the controller has accepted it
    boolean tryRegisterAfterKill(int id) {
        var run = RunEvidence.newBuilder()
                .setBrokerEpoch(broker(id).epoch)
                .setSameBoot(true)
                .setSameFiles(true);
        try {
            register(TestImages.registration(id, new Uuid(10, id)).toBuilder().setPreviousRun(run));
            return true;
        } catch (CompletionException e) {
            assertThat(e).hasMessageContaining("have returned or are fenced");
            return false;
        }
    }

    private void register(RegisterBrokerRequest.Builder registration) {
        int id = registration.getBrokerId();
        var broker = new Broker(id);
        RegisterBrokerRequest request = registration
                .addFeatures(FeatureRange.newBuilder()
                        .setName(MoldauVersion.FEATURE)
                        .setMaxLevel(MoldauVersion.LATEST.level()))
                .build();
        broker.epoch = call(RegisterBroker.CALL, request).getBrokerEpoch();
        brokers.put(id, broker);
        heartbeat(broker);
        settle();
    }

    void createTopic(String name, int partitions, int factor, long bytes, long bytesPerSecond) {
        createTopic(
                new CreatableTopic().setName(name).setNumPartitions(partitions).setReplicationFactor((short) factor),
                new Load(bytes, bytesPerSecond));
    }

    void createTopic(CreatableTopic topic, Load load) {
        loads.put(topic.name(), load);
        forward(new CreateTopicsRequestData().setTopics(List.of(topic)));
        assertThat(image().topics().topic(topic.name())).isNotNull();
    }

    /// Returns the error, or null.
    @Nullable
    String set(String broker, String key, String value) {
        var resource = new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(ConfigResource.Type.BROKER.code())
                .setResourceName(broker);
        resource.configs()
                .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                        .setName(key)
                        .setValue(value));
        var request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        return ((IncrementalAlterConfigsResponseData) forward(request))
                .responses()
                .getFirst()
                .errorMessage();
    }

    void change(int brokerId, ChangeBrokerRequest.Action action) {
        call(
                ChangeBroker.CALL,
                ChangeBrokerRequest.newBuilder()
                        .setBrokerId(brokerId)
                        .setAction(action)
                        .build());
    }

    void undelete(Uuid topicId, String name) {
        call(
                TrashCalls.UNDELETE,
                UndeleteTopicRequest.newBuilder()
                        .setTopicId(MetadataRecords.id(topicId))
                        .setName(name)
                        .build());
    }

    BalanceStatusResponse status() {
        return call(BalanceCalls.STATUS, BalanceStatusRequest.getDefaultInstance());
    }

    DrainStatusResponse drainStatus(int brokerId) {
        return call(
                BalanceCalls.DRAIN_STATUS,
                DrainStatusRequest.newBuilder().setBrokerId(brokerId).build());
    }

    /// Time passes if the controller waits for heartbeats.
    Message forward(Message request) {
        var response = active().forward(context(), request);
        settle();
        runUntil("a response", 20, response::isDone);
        return response.join();
    }

    private <Q extends MessageLite, R extends MessageLite> R call(NodeCall<Q, R> call, Q request) {
        var response = active().call(context(), call, request);
        settle();
        assertThat(response).isDone();
        return response.join();
    }

    private QuorumController active() {
        return controllers.get(group.leader());
    }

    private ControllerContext context() {
        return new ControllerContext("User:test", "", (short) 7, time.nanoseconds() + TimeUnit.SECONDS.toNanos(30));
    }

    /// Another controller takes over at a random point of the next step's work.
    void failOver() {
        act();
        for (int i = random.nextInt(40); i > 0; i--) {
            var _ = random.nextInt(3) == 0
                    ? group.step()
                    : loops.get(group.leader()).step();
        }
        group.elect((group.leader() + 1 + random.nextInt(2)) % 3);
        settle();
    }

    /// The active controller does not apply records that it has not written, so another one takes over.
    void setRecoveryUnfinished(boolean unfinished) {
        var record = MetadataRecord.newBuilder()
                .setRecovery(RecoveryRecord.newBuilder().setUnfinished(unfinished));
        var _ = group.member(group.leader())
                .append(MetadataBatch.newBuilder()
                        .setEpoch(group.term())
                        .addRecords(record)
                        .build());
        group.runAll();
        group.elect((group.leader() + 1) % 3);
        settle();
    }

    /// From now on no heartbeat reaches the controller that is active now.
    void blockActiveController() {
        unreachable = group.leader();
    }

    void blockActiveControllerForVotersToo() {
        blockActiveController();
        group.member(unreachable).setReachedByVoter(false);
    }

    int activeController() {
        return group.leader();
    }

    void run(int seconds) {
        for (int i = 0; i < seconds * 1000 / STEP_MS; i++) {
            act();
            settle();
            check();
        }
    }

    /// Returns the seconds that it took.
    int runUntil(String what, int atMostSeconds, BooleanSupplier condition) {
        int seconds = 0;
        for (; !condition.getAsBoolean(); seconds++) {
            assertThat(seconds)
                    .as(() -> "seconds until " + what + ": " + status())
                    .isLessThan(atMostSeconds);
            run(1);
        }
        return seconds;
    }

    private void settle() {
        boolean busy = true;
        while (busy) {
            busy = group.step();
            for (ManualEventLoop loop : loops) {
                busy |= loop.step();
            }
        }
    }

    void forEach(BiConsumer<PartitionKey, PartitionRegistration> action) {
        for (TopicImage topic : image().topics().topics()) {
            topic.partitions().forEach((number, it) -> action.accept(new PartitionKey(topic.id(), number), it));
        }
    }

    int count(Predicate<PartitionRegistration> wanted) {
        var count = new AtomicInteger();
        forEach((_, partition) -> count.addAndGet(wanted.test(partition) ? 1 : 0));
        return count.get();
    }

    /// While all brokers are up and reach every controller, only a move could shrink an ISR or change the number of
    /// replicas.
    private void check() {
        assertThat(faults.faults()).isEmpty();
        boolean allUp = unreachable < 0 && brokers.values().stream().allMatch(broker -> broker.up);
        forEach((key, partition) -> {
            boolean replicated =
                    partition.isr().size() >= partition.originalReplicas().size();
            if (partition.isBalancing()
                    && partition.addingReplicas().size()
                            != partition.removingReplicas().size()) {
                throw new AssertionError("a move changes the replication factor: " + partition);
            }
            if (allUp && !replicated && wereReplicated.contains(key)) {
                throw new AssertionError("the ISR has shrunk: " + partition);
            }
            var _ = replicated ? wereReplicated.add(key) : wereReplicated.remove(key);
        });
    }

    private void act() {
        time.advanceMillis(STEP_MS);
        for (Broker broker : brokers.values()) {
            if (broker.up) {
                heartbeat(broker);
                copy(broker);
                report(broker);
            }
        }
        forEach(this::expandIsr);
    }

    private void heartbeat(Broker broker) {
        if (group.leader() == unreachable) {
            return;
        }
        var _ = active().call(
                        context(),
                        BrokerHeartbeat.CALL,
                        BrokerHeartbeatRequest.newBuilder()
                                .setBrokerId(broker.id)
                                .setBrokerEpoch(broker.epoch)
                                .setCurrentMetadataIndex(group.committedIndex())
                                .build());
    }

    private Load load(PartitionKey key) {
        return Objects.requireNonNull(loads.get(
                Objects.requireNonNull(image().topics().topic(key.topicId())).name()));
    }

    private void copy(Broker broker) {
        var adding = new ArrayList<PartitionKey>();
        forEach((key, partition) -> {
            if (partition.addingReplicas().contains(broker.id)) {
                adding.add(key);
            }
        });
        broker.copies.keySet().retainAll(new HashSet<>(adding));
        long budget = broker.copiesNothing ? 0 : broker.allowance * STEP_MS / 1000;
        for (PartitionKey key : adding) {
            long bytes = Math.min(budget, load(key).bytes() - broker.copies.getOrDefault(key, 0L));
            broker.copies.merge(key, bytes, Long::sum);
            budget -= bytes;
            copiedBytes += bytes;
        }
    }

    private void report(Broker broker) {
        if (!broker.reports || time.milliseconds() < broker.nextReportMs) {
            return;
        }
        var report = LoadReportRequest.newBuilder()
                .setBrokerId(broker.id)
                .setBrokerEpoch(broker.epoch)
                .setDiskLatencyMicros(broker.diskMicros)
                .setProduceLatencyMicros(broker.produceMicros);
        forEach((key, partition) -> {
            if (partition.originalReplicas().contains(broker.id)) {
                report.addTopics(LoadedCluster.topicLoad(
                        key, load(key).bytes(), load(key).bytesPerSecond()));
            }
        });
        long used = report.getTopicsList().stream()
                .mapToLong(topic -> topic.getBytes(0))
                .sum();
        report.setDiskTotalBytes(broker.diskBytes).setDiskFreeBytes(Math.max(0, broker.diskBytes - used));
        broker.copies.forEach((key, bytes) -> report.addCopies(LoadedCluster.topicLoad(key, bytes, 0)));
        var _ = active().call(context(), BalanceCalls.LOAD_REPORT, report.build())
                .thenAccept(response -> {
                    broker.allowance = response.getCopyBytesPerSecond();
                    broker.nextReportMs = time.milliseconds() + response.getNextReportMs();
                });
    }

    private void expandIsr(PartitionKey key, PartitionRegistration partition) {
        if (partition.isr().size() == partition.replicas().size()
                || !partition.hasLeader()
                || !broker(partition.leader()).up) {
            return;
        }
        var isr = PartitionIsr.newBuilder()
                .setPartitionId(key.partition())
                .setLeaderEpoch(partition.leaderEpoch())
                .setPartitionEpoch(partition.partitionEpoch());
        for (int id : partition.replicas()) {
            boolean complete = !partition.addingReplicas().contains(id)
                    || broker(id).copies.getOrDefault(key, -1L) == load(key).bytes();
            if (partition.isr().contains(id) || (broker(id).up && complete)) {
                isr.addNewIsr(IsrMember.newBuilder().setBrokerId(id).setBrokerEpoch(broker(id).epoch));
            }
        }
        if (isr.getNewIsrCount() > partition.isr().size()) {
            var _ = active().call(
                            context(),
                            AlterPartition.CALL,
                            AlterPartitionRequest.newBuilder()
                                    .setBrokerId(partition.leader())
                                    .setBrokerEpoch(broker(partition.leader()).epoch)
                                    .addTopics(TopicIsr.newBuilder()
                                            .setTopicId(MetadataRecords.id(key.topicId()))
                                            .addPartitions(isr))
                                    .build());
        }
    }
}
