package io.moldau.metadata.balance;

import io.moldau.common.MoldauVersion;
import io.moldau.common.Uuid;
import io.moldau.metadata.balance.BalancePlanner.Scope;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.image.BrokerMode;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.message.LoadReportRequest;
import io.moldau.metadata.message.TopicLoad;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.FeatureLevelRecord;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.PartitionRecord;
import io.moldau.metadata.record.RegisterBrokerRecord;
import io.moldau.metadata.record.TopicRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Brokers and partitions with sizes and write rates, from which the planner's input is built.
public final class LoadedCluster {

    public static final long MIB = 1 << 20;
    public static final long GIB = 1 << 30;
    public static final long NOW_MS = 1_000_000_000_000L;

    private final MetadataDelta delta = new MetadataDelta(TestImages.empty());
    private final Map<PartitionKey, Load> loads = new HashMap<>();
    private final Map<Integer, Long> disks = new HashMap<>();
    private final Map<String, TopicIds> topics = new HashMap<>();
    private boolean movesLeaders = true;

    public record Load(long bytes, long bytesPerSecond) {}

    private record TopicIds(Uuid id, AtomicInteger next) {}

    public LoadedCluster() {
        delta.replay(MetadataRecords.of(FeatureLevelRecord.newBuilder()
                .setName(MoldauVersion.FEATURE)
                .setLevel(MoldauVersion.LATEST.level())
                .build()));
        delta.replay(MetadataRecords.balanceDefault());
    }

    /// With brokers 0 to count - 1.
    public static LoadedCluster of(int brokers) {
        var cluster = new LoadedCluster();
        for (int id = 0; id < brokers; id++) {
            cluster.broker(id, null, false);
        }
        return cluster;
    }

    public LoadedCluster broker(int id, @Nullable String rack, boolean fenced) {
        RegisterBrokerRecord.Builder broker = TestImages.broker(id, fenced).toRecord().toBuilder();
        return replay(MetadataRecords.of((rack == null ? broker : broker.setRack(rack)).build()));
    }

    public LoadedCluster disk(int id, long bytes) {
        disks.put(id, bytes);
        return this;
    }

    public LoadedCluster drain(int id) {
        return replay(BrokerMode.DEFAULT.withState(BrokerMode.State.DRAINING).toRecord(id));
    }

    public LoadedCluster withoutLeaderBalance() {
        movesLeaders = false;
        return this;
    }

    public LoadedCluster replay(MetadataRecord record) {
        delta.replay(record);
        return this;
    }

    /// Adds so many partitions to the topic. The replicas on brokers that are up are in sync.
    public LoadedCluster partitions(String topic, int count, long bytes, long bytesPerSecond, Integer... replicas) {
        for (int i = 0; i < count; i++) {
            partition(topic, new Load(bytes, bytesPerSecond), List.of(replicas), UnaryOperator.identity());
        }
        return this;
    }

    public PartitionKey partition(
            String topic, Load load, List<Integer> replicas, UnaryOperator<PartitionRecord.Builder> change) {
        TopicIds ids = topics.computeIfAbsent(topic, _ -> {
            var id = new Uuid(7, 100 + topics.size());
            replay(MetadataRecords.of(TopicRecord.newBuilder()
                    .setName(topic)
                    .setTopicId(MetadataRecords.id(id))
                    .build()));
            return new TopicIds(id, new AtomicInteger());
        });
        var key = new PartitionKey(ids.id(), ids.next().getAndIncrement());
        List<Integer> isr =
                replicas.stream().filter(image().cluster()::isActive).toList();
        loads.put(key, load);
        replay(MetadataRecords.of(change.apply(PartitionRecord.newBuilder()
                        .setTopicId(MetadataRecords.id(ids.id()))
                        .setPartitionId(key.partition())
                        .addAllReplicas(replicas)
                        .addAllIsr(isr)
                        .setLeader(isr.isEmpty() ? -1 : isr.getFirst()))
                .build()));
        return key;
    }

    public MetadataImage image() {
        return delta.current();
    }

    public Load load(PartitionKey key) {
        return Objects.requireNonNull(loads.get(key));
    }

    public PartitionRegistration partition(PartitionKey key) {
        return Objects.requireNonNull(key.in(image()));
    }

    public void forEach(BiConsumer<PartitionKey, PartitionRegistration> action) {
        for (TopicImage topic : image().topics().topics()) {
            topic.partitions().forEach((number, it) -> action.accept(new PartitionKey(topic.id(), number), it));
        }
    }

    public PlanInput input() {
        var reports = new TreeMap<Integer, LoadReportRequest.Builder>();
        image().cluster().brokers().forEach(broker -> {
            long disk = disks.getOrDefault(broker.id(), 1L << 50);
            reports.put(
                    broker.id(),
                    LoadReportRequest.newBuilder()
                            .setBrokerId(broker.id())
                            .setDiskTotalBytes(disk)
                            .setDiskFreeBytes(disk));
        });
        forEach((key, partition) -> partition.originalReplicas().forEach(id -> {
            LoadReportRequest.Builder report = Objects.requireNonNull(reports.get(id));
            report.setDiskFreeBytes(report.getDiskFreeBytes() - load(key).bytes())
                    .addTopics(topicLoad(key, load(key).bytes(), load(key).bytesPerSecond()));
        }));
        var built = new TreeMap<Integer, LoadReportRequest>();
        reports.forEach((id, report) -> built.put(id, report.build()));
        return new PlanInput(
                image(), built, BalanceSettings.DEFAULTS.in(image()), NOW_MS, movesLeaders, Set.of(), Set.of());
    }

    public static TopicLoad topicLoad(PartitionKey key, long bytes, long bytesPerSecond) {
        return TopicLoad.newBuilder()
                .setTopicId(MetadataRecords.id(key.topicId()))
                .addPartitions(key.partition())
                .addBytes(bytes)
                .addBytesPerSecond(bytesPerSecond)
                .build();
    }

    public BalancePlan plan() {
        return BalancePlanner.plan(input(), Scope.ALL);
    }

    /// As if every move had ended, and so long ago that none of the partitions has to rest.
    public BalancePlan carryOut(BalancePlan plan) {
        for (Move move : plan.moves()) {
            int leader = partition(move.key()).leader();
            replay(MetadataRecords.of(PartitionRecord.newBuilder()
                    .setTopicId(MetadataRecords.id(move.key().topicId()))
                    .setPartitionId(move.key().partition())
                    .addAllReplicas(move.to())
                    .addAllIsr(move.to())
                    .setLeader(
                            !movesLeaders && move.to().contains(leader)
                                    ? leader
                                    : move.to().getFirst())
                    .build()));
        }
        return plan;
    }

    /// By broker id, when the running reassignments have ended.
    public long[] bytes() {
        long[] bytes = new long[image().cluster().brokers().size()];
        forEach((key, partition) ->
                partition.targetReplicas().forEach(id -> bytes[id] += load(key).bytes()));
        return bytes;
    }

    /// The preferred leaders, by broker id.
    public long[] leaders() {
        long[] leaders = new long[image().cluster().brokers().size()];
        forEach((_, partition) -> leaders[partition.preferredReplica()]++);
        return leaders;
    }
}
