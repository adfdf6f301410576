package io.moldau.ops.admin;

import io.moldau.broker.NodeView;
import io.moldau.broker.request.Rights;
import io.moldau.common.TopicPartition;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.ResourceType;
import io.moldau.metadata.image.TopicImage;
import io.moldau.ops.report.Diagnosis;
import io.moldau.ops.report.Explanation;
import io.moldau.ops.report.Finding;
import io.moldau.ops.report.GroupReport;
import io.moldau.ops.report.Picture;
import io.moldau.ops.report.QuorumReport;
import io.moldau.ops.state.ClusterGroups;
import io.moldau.ops.state.ClusterPicture;
import io.moldau.ops.state.LeaderReads;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Answers what is wrong and why, by the explanations that `moldau explain` and `moldau doctor` give. Thread-safe; the
/// whole cluster is looked at by one request at a time, and not within two seconds of the last time.
final class WhyAnswers {

    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// A group that has stood where it stands for less says nothing.
    private static final long STILL_SECONDS = 3;

    private final NodeView node;
    private final Observation observation;
    private final GroupAnswers groups;
    private final ClusterPicture pictures;
    private final LeaderReads leaders;
    private final ReplicaAnswers replicas;

    private Answers.@Nullable Findings last;
    private long lastNanos;

    WhyAnswers(
            NodeView node, Observation observation, GroupAnswers groups, ClusterPicture pictures, LeaderReads leaders) {
        this.node = node;
        this.observation = observation;
        this.groups = groups;
        this.pictures = pictures;
        this.leaders = leaders;
        this.replicas = new ReplicaAnswers(node);
    }

    /// Everything that is wrong with the cluster.
    synchronized Answers.Findings cluster() {
        Answers.Findings fresh = last;
        if (fresh != null && node.time().nanoseconds() - lastNanos < FRESH_NANOS) {
            return fresh;
        }
        QuorumReport quorum = observation.quorumReport();
        Picture picture = pictures.take(topic -> true, leader(quorum));
        List<Finding> findings = new ArrayList<>(Diagnosis.quorum(quorum));
        observation
                .hazards()
                .forEach(hazard ->
                        findings.add(hazard.finding("Node " + node.config().nodeId())));
        findings.addAll(Diagnosis.brokers(picture));
        findings.addAll(Diagnosis.partitions(picture));
        ClusterGroups.Report report = groups.report();
        findings.addAll(Diagnosis.groups(report.groups().stream()
                .filter(ClusterGroups.Entry::described)
                .map(ClusterGroups.Entry::report)
                .toList()));
        for (int silent : report.silent()) {
            findings.add(Finding.warning(
                    "Broker " + silent + " did not list the groups that it coordinates.",
                    "Check that its advertised address can be reached from here, and that the process is not stuck."));
        }
        Answers.Findings answer = answer("cluster", Diagnosis.concluded(picture, findings));
        last = answer;
        lastNanos = node.time().nanoseconds();
        return answer;
    }

    private static int leader(@Nullable QuorumReport quorum) {
        return quorum == null ? Picture.UNKNOWN : quorum.leaderId();
    }

    private Picture picture(Predicate<String> topics) {
        return pictures.take(topics, leader(observation.quorumReport()));
    }

    Answers.Findings partition(TopicImage topic, int id) {
        Picture picture = picture(topic.name()::equals);
        var partition = new TopicPartition(topic.name(), id);
        List<Finding> findings = new ArrayList<>();
        findings.add(Explanation.partition(picture, partition, Set.of(topic.name())));
        findings.addAll(replicas.findings(partition));
        return answer("partition " + partition, findings);
    }

    /// What only this node knows of a partition, by its own replica.
    Answers.Findings replica(TopicImage topic, int id) {
        var partition = new TopicPartition(topic.name(), id);
        return answer("partition " + partition + " on node " + node.config().nodeId(), replicas.findings(partition));
    }

    Answers.Findings broker(int id) {
        return answer("broker " + id, Explanation.broker(picture(topic -> true), id));
    }

    Answers.Findings group(String id, Rights rights) {
        Finding nobody = Explanation.coordinator(picture("__consumer_offsets"::equals), id);
        if (nobody != null) {
            return answer("group " + id, List.of(nobody));
        }
        ClusterGroups.Report report = groups.report();
        ClusterGroups.Entry entry = report.find(id);
        if (entry == null && !report.gap().isEmpty()) {
            return answer("group " + id, List.of(Explanation.undescribed(id, report.gap() + ".")));
        }
        if (entry == null) {
            List<String> others = report.groups().stream()
                    .map(it -> it.group().id())
                    .filter(GroupAnswers.listedFor(rights))
                    .toList();
            return answer("group " + id, List.of(Explanation.noGroup(id, others)));
        }
        if (!entry.described()) {
            return answer("group " + id, List.of(Explanation.undescribed(id, "its coordinator did not return them.")));
        }
        List<GroupReport.Position> all = entry.report().positions();
        List<GroupReport.Position> shown = all.stream()
                .filter(it -> rights.may(
                        AclOperation.DESCRIBE,
                        ResourceType.TOPIC,
                        it.partition().topic()))
                .toList();
        var now = new GroupReport(entry.group(), shown);
        Set<String> topics = new TreeSet<>();
        now.positions().forEach(position -> topics.add(position.partition().topic()));
        Map<TopicPartition, Long> still = new HashMap<>(entry.still());
        still.values().removeIf(seconds -> seconds < STILL_SECONDS);
        Map<TopicPartition, Long> starts = leaders.starts(
                now.positions().stream().map(GroupReport.Position::partition).collect(Collectors.toSet()));
        List<Finding> findings = new ArrayList<>(Explanation.group(picture(topics::contains), now, starts, still));
        if (shown.size() < all.size()) {
            findings.add(Finding.note(
                    "These findings leave out the group's topics that you may not describe.",
                    "An administrator can grant DESCRIBE on them with an ACL."));
        }
        return answer("group " + id, findings);
    }

    private Answers.Findings answer(String subject, List<Finding> findings) {
        List<Finding> worstFirst = findings.stream()
                .sorted((one, other) -> other.severity().compareTo(one.severity()))
                .toList();
        return new Answers.Findings(
                subject,
                Finding.worst(findings).name().toLowerCase(Locale.ROOT),
                node.time().milliseconds(),
                worstFirst.stream().map(Finding::json).toList());
    }
}
