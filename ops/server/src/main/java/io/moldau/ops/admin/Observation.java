package io.moldau.ops.admin;

import io.moldau.broker.NodeView;
import io.moldau.broker.config.ClusterKeys;
import io.moldau.common.Errors;
import io.moldau.common.hazard.Hazards;
import io.moldau.log.dir.LogRecovery;
import io.moldau.log.space.DirectorySpace;
import io.moldau.metadata.controller.ControllerContext;
import io.moldau.metadata.image.BrokerMode;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.quorum.MetadataQuorum;
import io.moldau.ops.report.HazardReport;
import io.moldau.ops.report.QuorumReport;
import io.moldau.ops.state.Leaders;
import io.moldau.ops.state.SafeToStop;
import io.moldau.wire.message.DescribeQuorumRequestData;
import io.moldau.wire.message.DescribeQuorumResponseData;
import io.moldau.wire.message.DescribeQuorumResponseData.ReplicaState;
import io.moldau.wire.protocol.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Answers questions about the cluster and this node from what the node knows. Every method may take as long as the
/// active controller takes to answer, and no longer than two seconds.
final class Observation {

    private static final long ANSWER_MS = 2_000;

    private final NodeView node;

    private final Hazards hazards;
    private final String version;

    Observation(NodeView node, Hazards hazards, String version) {
        this.hazards = hazards;
        this.node = node;

        this.version = version;
    }

    List<HazardReport> hazards() {
        return HazardReport.of(hazards);
    }

    Answers.Ready ready() {
        List<HazardReport> raised = hazards();
        List<String> reasons = new ArrayList<>();
        if (node.stopping().getAsBoolean()) {
            reasons.add("the node is stopping");
        } else if (!node.serving().getAsBoolean() && raised.stream().noneMatch(HazardReport::blocksReadiness)) {
            reasons.add(whyNotServing());
        }
        NodeView.Broker broker = node.broker();
        if (broker != null && node.isRecovering()) {
            LogRecovery.Progress progress = broker.logs().recovery().progress();
            reasons.add("recovering: " + progress.logsLeft() + " of " + progress.logs()
                    + " logs remain to be recovered after an unclean shutdown, " + progress.bytesLeft() + " of "
                    + progress.bytes()
                    + " bytes; all others are online");
        }
        // A node that only refuses records serves readers and groups, and is the one where space is to be made: nobody
        // is helped by taking it away.
        List<String> limits = node.spaces().get().stream()
                .map(DirectorySpace::trouble)
                .flatMap(Stream::ofNullable)
                .toList();
        return Answers.Ready.of(reasons, limits, raised);
    }

    private String whyNotServing() {
        MetadataQuorum quorum = node.quorum().get();
        Optional<String> pending = quorum == null || !quorum.hasJoined() ? Optional.empty() : quorum.pendingVote();
        if (node.broker() == null || (quorum != null && !quorum.hasStartEnded())) {
            return pending.orElse("the controller has not joined its quorum");
        }
        return "the broker is fenced: it has not caught up with the metadata, or has lost its controller";
    }

    Answers.Safe safeToStop() {
        int id = node.config().nodeId();
        boolean voter = node.config().isController();
        SafeToStop.Quorum quorum = voter ? quorumForStop() : null;
        MetadataImage image = node.image().get();
        SafeToStop.Verdict verdict = SafeToStop.verdict(id, voter, image, quorum, node.minInsyncReplicas());
        return new StopPermission(node)
                .decide(new Answers.Safe(
                        verdict.safe(),
                        verdict.reasons(),
                        verdict.blockedPartitions(),
                        verdict.quorumBlocked(),
                        "",
                        false,
                        !verdict.safe()
                                && SafeToStop.waitingHelps(id, voter, image, quorum, node.minInsyncReplicas())));
    }

    /// Null if no leader responds.
    private SafeToStop.@Nullable Quorum quorumForStop() {
        DescribeQuorumResponseData.PartitionData described = describeQuorum();
        int electionTimeoutMs = node.config().get(ClusterKeys.CONTROLLER_QUORUM_ELECTION_TIMEOUT_MS);
        return described == null ? null : SafeToStop.Quorum.of(described, electionTimeoutMs);
    }

    private DescribeQuorumResponseData.@Nullable PartitionData describeQuorum() {
        var request = new DescribeQuorumRequestData()
                .setTopics(List.of(new DescribeQuorumRequestData.TopicData()
                        .setTopicName("__cluster_metadata")
                        .setPartitions(List.of(new DescribeQuorumRequestData.PartitionData().setPartitionIndex(0)))));
        var context = new ControllerContext(
                "User:ANONYMOUS",
                "",
                request.highestSupportedVersion(),
                node.time().nanoseconds() + TimeUnit.MILLISECONDS.toNanos(ANSWER_MS));
        try {
            Message answer = node.controller()
                    .forward(context, request)
                    .orTimeout(ANSWER_MS, TimeUnit.MILLISECONDS)
                    .join();
            if (answer instanceof DescribeQuorumResponseData described
                    && described.errorCode() == Errors.NONE.code()
                    && !described.topics().isEmpty()) {
                var partition = described.topics().getFirst().partitions().getFirst();
                return partition.errorCode() == Errors.NONE.code() ? partition : null;
            }
            return null;
        } catch (CompletionException e) {
            // Nobody leads, or nobody can be reached: that is the answer.
            return null;
        }
    }

    Answers.Cluster cluster() {
        MetadataImage image = node.image().get();
        int partitions = 0;
        int offline = 0;
        int underReplicated = 0;
        for (TopicImage topic : image.topics().topics()) {
            partitions += topic.partitions().size();
            offline += Leaders.offline(image.cluster(), topic);
            underReplicated += underReplicated(topic);
        }
        int fenced = (int) image.cluster().brokers().stream()
                .filter(BrokerRegistration::fenced)
                .count();
        int active = node.activeController().getAsInt();
        return new Answers.Cluster(
                node.clusterId(),
                version,
                node.config().nodeId(),
                node.config().roles().stream()
                        .map(role -> role.name().toLowerCase(Locale.ROOT))
                        .sorted()
                        .toList(),
                active < 0 ? null : active,
                image.offset(),
                image.cluster().brokers().size(),
                fenced,
                image.topics().topics().size(),
                partitions,
                offline,
                underReplicated);
    }

    static int underReplicated(TopicImage topic) {
        return (int) topic.partitions().values().stream()
                .filter(Observation::isUnderReplicated)
                .count();
    }

    static boolean isUnderReplicated(PartitionRegistration partition) {
        return partition.isr().size()
                < partition.replicas().size() - partition.addingReplicas().size();
    }

    Answers.Brokers brokers() {
        MetadataImage image = node.image().get();
        Map<Integer, int[]> counts = new HashMap<>();
        for (TopicImage topic : image.topics().topics()) {
            for (PartitionRegistration partition : topic.partitions().values()) {
                partition.replicas().forEach(replica -> counts.computeIfAbsent(replica, id -> new int[3])[0]++);
                int leader = Leaders.serving(image.cluster(), partition);
                if (leader >= 0) {
                    counts.computeIfAbsent(leader, id -> new int[3])[1]++;
                }
                counts.computeIfAbsent(partition.preferredReplica(), id -> new int[3])[2]++;
            }
        }
        return new Answers.Brokers(image.cluster().brokers().stream()
                .map(broker -> broker(
                        broker,
                        image.cluster().mode(broker.id()),
                        broker.id() == node.config().nodeId(),
                        counts.getOrDefault(broker.id(), new int[3])))
                .toList());
    }

    private static Answers.Broker broker(BrokerRegistration broker, BrokerMode mode, boolean here, int[] counts) {
        String state = broker.fenced() ? "fenced" : broker.inControlledShutdown() ? "leaving" : "active";
        return new Answers.Broker(
                broker.id(),
                here,
                broker.epoch(),
                broker.rack(),
                state,
                broker.listeners().stream()
                        .map(it -> new Answers.Listener(it.listenerName(), it.host(), it.port()))
                        .toList(),
                counts[0],
                counts[1],
                counts[2],
                mode.flags());
    }

    TopicImage existing(String name) {
        TopicImage topic = node.image().get().topics().topic(name);
        if (topic == null) {
            throw new Refusal(404, "there is no topic " + name);
        }
        return topic;
    }

    /// Null if no leader answers.
    Answers.@Nullable QuorumAnswer quorum() {
        DescribeQuorumResponseData.PartitionData described = describeQuorum();
        if (described == null) {
            return null;
        }
        long end = described.currentVoters().stream()
                .filter(voter -> voter.replicaId() == described.leaderId())
                .mapToLong(ReplicaState::logEndOffset)
                .findFirst()
                .orElse(-1);
        return new Answers.QuorumAnswer(
                described.leaderId() < 0 ? null : described.leaderId(),
                described.leaderEpoch(),
                described.highWatermark(),
                described.currentVoters().stream()
                        .map(voter -> voter(voter, end))
                        .toList(),
                described.observers().stream().map(voter -> voter(voter, end)).toList());
    }

    /// The same for explanations; null if no leader answers.
    @Nullable
    QuorumReport quorumReport() {
        DescribeQuorumResponseData.PartitionData described = describeQuorum();
        return described == null
                ? null
                : QuorumReport.of(
                        node.clusterId(),
                        new QuorumReport.Quorum(
                                described.leaderId(),
                                described.leaderEpoch(),
                                described.highWatermark(),
                                described.currentVoters().stream()
                                        .map(Observation::replica)
                                        .toList(),
                                described.observers().stream()
                                        .map(Observation::replica)
                                        .toList(),
                                Map.of()),
                        Map.of(),
                        node.time().milliseconds());
    }

    private static QuorumReport.Replica replica(ReplicaState state) {
        return new QuorumReport.Replica(
                state.replicaId(),
                state.replicaDirectoryId(),
                state.logEndOffset(),
                known(state.lastFetchTimestamp()),
                known(state.lastCaughtUpTimestamp()));
    }

    private static OptionalLong known(long ms) {
        return ms < 0 ? OptionalLong.empty() : OptionalLong.of(ms);
    }

    private static Answers.Voter voter(ReplicaState voter, long leaderEnd) {
        long end = voter.logEndOffset();
        return new Answers.Voter(
                voter.replicaId(),
                end < 0 ? null : end,
                end < 0 || leaderEnd < 0 ? null : Math.max(0, leaderEnd - end),
                voter.lastFetchTimestamp() < 0 ? null : voter.lastFetchTimestamp(),
                voter.lastCaughtUpTimestamp() < 0 ? null : voter.lastCaughtUpTimestamp());
    }
}
