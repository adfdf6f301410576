package io.moldau.ops.admin;

import io.moldau.broker.NodeView;
import io.moldau.broker.request.Rights;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.hazard.Hazards;
import io.moldau.ops.metrics.LiveRates;
import io.moldau.ops.state.BrokerCalls;
import io.moldau.ops.state.ClusterGroups;
import io.moldau.ops.state.ClusterPicture;
import io.moldau.ops.state.LeaderReads;
import io.moldau.ops.state.PartitionUsage;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// What the admin listener answers once there is a node; `openapi.json` describes it. Thread-safe.
final class Api {

    static final String LIVE = "/live";
    static final String READY = "/ready";
    static final String METRICS = "/metrics";
    static final String DESCRIPTION = "/api/openapi.json";

    private static final String SAFE_TO_STOP = "/safe-to-stop";
    private static final Set<String> OPEN = Set.of(LIVE, READY, SAFE_TO_STOP, METRICS, DESCRIPTION);

    private static final Pattern FOR_COMMANDS =
            Pattern.compile("/api/v1/(cluster|topics/[^/]+/partitions/[^/]+/replica/why)");

    private static final int USUAL_TOPICS = 1_000;
    private static final int MOST_TOPICS = 10_000;
    private static final int USUAL_PARTITIONS = 200;
    private static final int MOST_PARTITIONS = 2_000;

    /// The answer is a no: status 503, so that those who only look at the status know.
    record Not(Object answer) {}

    private final Routes routes = new Routes();

    /// @param calls how the node asks others
    Api(NodeView node, BrokerCalls calls, LiveRates rates, Hazards hazards, String version) {
        NodeView.Broker broker = node.broker();
        var leaders = new LeaderReads(node, calls);
        var observation = new Observation(node, hazards, version);
        var groups = new GroupAnswers(broker == null ? null : new ClusterGroups(node, broker, calls));
        var why = new WhyAnswers(node, observation, groups, new ClusterPicture(node, calls), leaders);
        var queues = new QueueAnswers(node, calls, groups);
        var configs = new ConfigAnswers(node);
        var usage = new PartitionUsage(node, calls, leaders);
        var topics = new TopicAnswers(node, usage, groups);
        var records = new RecordAnswers(node, leaders, usage);
        routes.add(READY, Need.NOTHING, asked -> {
                    Answers.Ready ready = observation.ready();
                    return ready.ready() ? ready : new Not(ready);
                })
                .add(SAFE_TO_STOP, Need.NOTHING, asked -> {
                    Answers.Safe safe = observation.safeToStop();
                    return safe.safeToStop() ? safe : new Not(safe);
                })
                .add("/api/v1/cluster", Need.cluster(AclOperation.DESCRIBE), asked -> observation.cluster())
                .add("/api/v1/findings", Need.cluster(AclOperation.DESCRIBE), asked -> why.cluster())
                .add("/api/v1/rates", Need.cluster(AclOperation.DESCRIBE), asked -> rates.rates())
                .add("/api/v1/quorum", Need.cluster(AclOperation.DESCRIBE), asked -> answered(observation.quorum()))
                .add("/api/v1/backup", Need.cluster(AclOperation.DESCRIBE), asked -> new BackupAnswers(node).status())
                .add("/api/v1/balance", Need.cluster(AclOperation.DESCRIBE), asked -> new BalanceAnswers(node).status())
                .add("/api/v1/brokers", Need.cluster(AclOperation.DESCRIBE), asked -> observation.brokers())
                .add(
                        "/api/v1/brokers/{broker}/configs",
                        Need.cluster(AclOperation.DESCRIBE_CONFIGS),
                        asked -> configs.ofBroker(asked.numberNamed("broker")))
                .add(
                        "/api/v1/brokers/{broker}/why",
                        Need.cluster(AclOperation.DESCRIBE),
                        asked -> why.broker(asked.numberNamed("broker")))
                .add("/api/v1/topics", Need.NOTHING, asked -> {
                    asked.only("name", "limit", "sort", "reverse");
                    String part = asked.text("name");
                    return topics.list(
                            part == null ? "" : part,
                            Objects.requireNonNullElse(asked.text("sort"), "name"),
                            asked.flag("reverse"),
                            asked.number("limit", USUAL_TOPICS, 1, MOST_TOPICS),
                            asked.rights());
                })
                .add("/api/v1/topics/{topic}", Need.topic(AclOperation.DESCRIBE), asked -> {
                    asked.only("from", "limit");
                    return topics.one(
                            observation.existing(asked.named("topic")),
                            asked.number("from", 0, 0, Integer.MAX_VALUE),
                            asked.number("limit", USUAL_PARTITIONS, 1, MOST_PARTITIONS),
                            asked.rights());
                })
                .add(
                        "/api/v1/topics/{topic}/configs",
                        Need.topic(AclOperation.DESCRIBE_CONFIGS),
                        asked -> configs.ofTopic(
                                observation.existing(asked.named("topic")).name()))
                .add(
                        "/api/v1/topics/{topic}/records",
                        Need.topic(AclOperation.READ),
                        asked -> records.latest(observation.existing(asked.named("topic")), asked))
                .add(
                        "/api/v1/topics/{topic}/find",
                        Need.topic(AclOperation.READ),
                        asked -> records.find(observation.existing(asked.named("topic")), asked))
                .add(
                        "/api/v1/topics/{topic}/partitions/{partition}/records",
                        Need.topic(AclOperation.READ),
                        asked -> records.page(observation.existing(asked.named("topic")), asked))
                .add(
                        "/api/v1/topics/{topic}/partitions/{partition}/why",
                        Need.topic(AclOperation.DESCRIBE),
                        asked -> why.partition(
                                observation.existing(asked.named("topic")), asked.numberNamed("partition")))
                .add(
                        "/api/v1/topics/{topic}/partitions/{partition}/replica/why",
                        Need.topic(AclOperation.DESCRIBE),
                        asked ->
                                why.replica(observation.existing(asked.named("topic")), asked.numberNamed("partition")))
                .add("/api/v1/groups", Need.NOTHING, asked -> groups.list(GroupAnswers.listedFor(asked.rights())))
                .add(
                        "/api/v1/groups/{group}",
                        Need.group(AclOperation.DESCRIBE),
                        asked -> groups.one(asked.named("group"), asked.rights()))
                .add(
                        "/api/v1/groups/{group}/why",
                        Need.group(AclOperation.DESCRIBE),
                        asked -> why.group(asked.named("group"), asked.rights()))
                .add(
                        "/api/v1/groups/{group}/queue",
                        Need.group(AclOperation.DESCRIBE),
                        asked -> queues.one(asked.named("group"), asked.rights()));
    }

    private static Object answered(Answers.@Nullable QuorumAnswer quorum) {
        if (quorum == null) {
            throw new Refusal(503, "the metadata quorum has no leader that responds");
        }
        return quorum;
    }

    /// Whether everybody who reaches the port may see it.
    static boolean isOpen(String path) {
        return OPEN.contains(path);
    }

    /// Whether `support-bundle` or `explain partition` reads it. Like the metrics, these have no records or
    /// settings.
    static boolean isForCommands(String rawPath) {
        return FOR_COMMANDS.matcher(rawPath).matches();
    }

    List<String> templates() {
        return routes.templates();
    }

    /// What becomes JSON, or [Not].
    ///
    /// @param rawPath still encoded
    /// @param rawQuery the same; null if there is none
    /// @param rights of whoever asks
    /// @throws Refusal if there is no answer
    Object answer(String rawPath, @Nullable String rawQuery, Rights rights) {
        Routes.Match match = routes.find(rawPath, rawQuery, rights);
        if (match == null) {
            throw new Refusal(404, "there is nothing at " + rawPath + "; " + DESCRIPTION + " lists the routes");
        }
        return match.answer();
    }
}
