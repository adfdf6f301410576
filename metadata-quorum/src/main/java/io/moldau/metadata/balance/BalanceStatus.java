package io.moldau.metadata.balance;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.metadata.image.BrokerMode;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.message.BalanceStatusRequest;
import io.moldau.metadata.message.BalanceStatusResponse;
import io.moldau.metadata.message.BrokerLoad;
import io.moldau.metadata.message.DrainBlocker;
import io.moldau.metadata.message.DrainStatusResponse;
import io.moldau.metadata.message.LoadReportRequest;
import io.moldau.metadata.message.MoveStatus;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.PlacedRecord.Cause;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Builds the responses to operators' questions. Each visits every partition.
public final class BalanceStatus {

    private static final int DEFAULT_MOVES = 100;
    private static final int MAX_MOVES = 5_000;
    private static final int PARTITIONS_NAMED = 5;

    private final BalanceSnapshot snapshot;
    private final PlanInput input;
    private final MetadataImage image;
    private final PartitionLoads loads;
    private final Map<Integer, Map<PartitionKey, Long>> copies = new HashMap<>();

    public BalanceStatus(BalanceSnapshot snapshot) {
        this.snapshot = snapshot;
        this.input = snapshot.input();
        this.image = input.image();
        this.loads = new PartitionLoads(image, input.reports().values());
        input.reports().forEach((id, report) -> copies.put(id, LoadReports.copies(report)));
    }

    public BalanceStatusResponse ofCluster(BalanceStatusRequest request) {
        int most = request.getMaxMoves() <= 0 ? DEFAULT_MOVES : Math.min(request.getMaxMoves(), MAX_MOVES);
        BalancePlan plan =
                request.getFreshPlan() ? BalancePlanner.plan(input, BalancePlanner.Scope.ALL) : snapshot.plan();
        var response = BalanceStatusResponse.newBuilder()
                .setMode(input.settings().modeOrAdvise().label())
                .setState(state())
                .setPausedReason(Objects.requireNonNullElse(snapshot.pause(), ""))
                .setPlannedCount(plan.moves().size())
                .setPlannedBytes(plan.moves().stream().mapToLong(Move::bytes).sum())
                .addAllPlannedMoves(plan.moves().stream()
                        .limit(most)
                        .map(BalanceStatus::planned)
                        .toList())
                .addAllBlockers(grouped(plan.blockers()))
                .setThrottleBytesPerSecond(snapshot.copyBytesPerSecond())
                .setMaxBytesPerSecond(input.settings().maxBytesPerSecond())
                .setCompletedCount(snapshot.totals().completed())
                .setCompletedBytes(snapshot.totals().completedBytes())
                .setCancelledCount(snapshot.totals().cancelled());
        var brokers = new TreeMap<Integer, BrokerLoad.Builder>();
        image.cluster().brokers().forEach(broker -> brokers.put(broker.id(), broker(broker)));
        for (TopicImage topic : image.topics().topics()) {
            topic.partitions().forEach((number, partition) -> {
                count(topic, number, partition, brokers);
                if (partition.placed().isHeld(input.nowMs(), input.settings().manualHoldMs())) {
                    response.setHeldPartitions(response.getHeldPartitions() + 1);
                }
                if (partition.isReassigning()) {
                    MoveStatus move = running(topic, number, partition);
                    response.setRunningCount(response.getRunningCount() + 1)
                            .setRunningBytesLeft(
                                    response.getRunningBytesLeft() + move.getBytes() - move.getCopiedBytes());
                    if (response.getRunningCount() <= most) {
                        response.addRunningMoves(move);
                    }
                }
            });
        }
        brokers.values().forEach(response::addBrokers);
        return response.build();
    }

    private String state() {
        BalanceMode mode = input.settings().modeOrAdvise();
        List<Move> planned = snapshot.plan().moves();
        if (!snapshot.reasons().isEmpty() || planned.stream().anyMatch(move -> move.cause() == Cause.DRAIN)) {
            return "moving";
        }
        if (mode == BalanceMode.OFF) {
            return "off";
        }
        if (snapshot.pause() != null) {
            return "paused";
        }
        if (!planned.isEmpty()) {
            return mode.acts() ? "moving" : "advising";
        }
        return snapshot.planning() ? "planning" : "balanced";
    }

    private BrokerLoad.Builder broker(BrokerRegistration broker) {
        BrokerMode mode = image.cluster().mode(broker.id());
        LoadReportRequest report = input.reports().getOrDefault(broker.id(), LoadReportRequest.getDefaultInstance());
        return BrokerLoad.newBuilder()
                .setBrokerId(broker.id())
                .setRack(Objects.requireNonNullElse(broker.rack(), ""))
                .setState(state(broker, mode))
                .setSlow(mode.slow())
                .setReporting(input.reports().containsKey(broker.id()))
                .setDiskTotalBytes(report.getDiskTotalBytes())
                .setDiskFreeBytes(report.getDiskFreeBytes())
                .setDiskLatencyMicros(report.getDiskLatencyMicros())
                .setProduceLatencyMicros(report.getProduceLatencyMicros());
    }

    private static String state(BrokerRegistration broker, BrokerMode mode) {
        if (!broker.isActive()) {
            return broker.fenced() ? "fenced" : "stopping";
        }
        if (mode.inMaintenance()) {
            return "maintenance";
        }
        return !mode.takesReplicas() ? "draining" : mode.hasLostDirectory() ? "lost_directory" : "active";
    }

    private void count(
            TopicImage topic, int number, PartitionRegistration partition, Map<Integer, BrokerLoad.Builder> brokers) {
        long bytes = loads.bytes(topic.id(), number);
        long rate = loads.bytesPerSecond(topic.id(), number);
        for (int id : partition.replicas()) {
            BrokerLoad.Builder broker = brokers.get(id);
            if (broker == null) {
                continue;
            }
            boolean copying = partition.addingReplicas().contains(id);
            broker.setReplicas(broker.getReplicas() + 1)
                    .setBytes(broker.getBytes() + (copying ? copied(id, topic, number) : bytes))
                    .setWriteBytesPerSecond(broker.getWriteBytesPerSecond() + rate);
            if (partition.leader() == id) {
                broker.setLeaders(broker.getLeaders() + 1)
                        .setLeaderBytesPerSecond(broker.getLeaderBytesPerSecond() + rate);
            }
        }
    }

    private long copied(int brokerId, TopicImage topic, int number) {
        long copied = copies.getOrDefault(brokerId, Map.of()).getOrDefault(new PartitionKey(topic.id(), number), 0L);
        return Math.min(copied, loads.bytes(topic.id(), number));
    }

    private MoveStatus running(TopicImage topic, int number, PartitionRegistration partition) {
        boolean own = partition.isBalancing();
        String reason = own
                ? snapshot.reasons().getOrDefault(new PartitionKey(topic.id(), number), "")
                : "a manual reassignment";
        String waiting = partition.targetReplicas().stream()
                .filter(id -> !image.cluster().isActive(id))
                .findFirst()
                .map(id -> "; waits for broker " + id + ", which is down")
                .orElse("");
        return MoveStatus.newBuilder()
                .setTopic(topic.name())
                .setPartition(number)
                .addAllFrom(partition.originalReplicas())
                .addAllTo(partition.targetReplicas())
                .setGoal(label(own ? partition.placed().cause() : Cause.MANUAL))
                .setReason(reason + waiting)
                .setBytes(loads.bytes(topic.id(), number)
                        * partition.addingReplicas().size())
                .setCopiedBytes(partition.addingReplicas().stream()
                        .mapToLong(id -> copied(id, topic, number))
                        .sum())
                .setStartedMs(own ? partition.placed().timeMs() : 0)
                .build();
    }

    private static MoveStatus planned(Move move) {
        return MoveStatus.newBuilder()
                .setTopic(move.topic())
                .setPartition(move.key().partition())
                .addAllFrom(move.from())
                .addAllTo(move.to())
                .setGoal(label(move.cause()))
                .setReason(move.reason())
                .setBytes(move.bytes())
                .build();
    }

    private static String label(Cause cause) {
        return cause.name().toLowerCase(Locale.ROOT);
    }

    private static List<DrainBlocker> grouped(List<Blocker> blockers) {
        var groups = new LinkedHashMap<Blocker, DrainBlocker.Builder>();
        for (Blocker blocker : blockers) {
            DrainBlocker.Builder group = groups.computeIfAbsent(
                    new Blocker(blocker.brokerId(), "", blocker.kind()),
                    _ -> DrainBlocker.newBuilder()
                            .setBrokerId(blocker.brokerId())
                            .setKind(blocker.kind().label())
                            .setReason(blocker.kind().reason()));
            group.setReplicas(group.getReplicas() + 1);
            if (group.getPartitionsCount() < PARTITIONS_NAMED) {
                group.addPartitions(blocker.partition());
            }
        }
        return groups.values().stream().map(DrainBlocker.Builder::build).toList();
    }

    public DrainStatusResponse ofDrain(int brokerId) {
        var blockers = new LinkedHashMap<String, Blocker>();
        BalancePlanner.plan(input.withDraining(brokerId), BalancePlanner.Scope.DRAINS).blockers().stream()
                .filter(blocker -> blocker.brokerId() == brokerId)
                .forEach(blocker -> blockers.put(blocker.partition(), blocker));
        var response = DrainStatusResponse.newBuilder()
                .setDraining(image.cluster().mode(brokerId).state() == BrokerMode.State.DRAINING)
                .setThrottleBytesPerSecond(snapshot.copyBytesPerSecond());
        for (TopicImage topic : image.topics().topics()) {
            topic.partitions().forEach((number, partition) -> {
                if (!partition.replicas().contains(brokerId)) {
                    return;
                }
                Blocker.Kind delay = delay(partition, brokerId);
                if (delay != null) {
                    blockers.computeIfAbsent(topic.name() + "-" + number, name -> new Blocker(brokerId, name, delay));
                }
                long left = loads.bytes(topic.id(), number);
                if (partition.removingReplicas().contains(brokerId)) {
                    MoveStatus move = running(topic, number, partition);
                    left -= move.getCopiedBytes()
                            / Math.max(1, partition.addingReplicas().size());
                    response.setRunningCount(response.getRunningCount() + 1);
                    if (response.getRunningCount() <= DEFAULT_MOVES) {
                        response.addRunningMoves(move);
                    }
                }
                response.setReplicas(response.getReplicas() + 1)
                        .setLeaders(response.getLeaders() + (partition.leader() == brokerId ? 1 : 0))
                        .setBytesLeft(response.getBytesLeft() + left);
            });
        }
        if (response.getReplicas() == 0
                && image.cluster().broker(brokerId) == null
                && image.cluster().mode(brokerId).takesReplicas()) {
            throw new ApiException(
                    Errors.BROKER_ID_NOT_REGISTERED,
                    "Broker " + brokerId + " is not registered. The brokers are "
                            + image.cluster().brokerMap().keySet() + ".");
        }
        return response.addAllBlockers(grouped(List.copyOf(blockers.values())))
                .setBlockedReplicas(blockers.size())
                .build();
    }

    /// What holds up a replica that has, or would get, a move. The planner counts running moves as done.
    private Blocker.@Nullable Kind delay(PartitionRegistration partition, int brokerId) {
        if (!partition.removingReplicas().contains(brokerId)) {
            return image.isRecoveryUnfinished() ? Blocker.Kind.RECOVERY : null;
        }
        if (!image.cluster().isActive(partition.leader())) {
            return Blocker.Kind.OFFLINE;
        }
        return partition.targetReplicas().stream().anyMatch(id -> DrainGoal.isOffline(image.cluster(), partition, id))
                ? Blocker.Kind.REPLICA_OFFLINE
                : null;
    }
}
