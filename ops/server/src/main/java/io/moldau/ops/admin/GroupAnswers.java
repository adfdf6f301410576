package io.moldau.ops.admin;

import io.moldau.broker.request.Rights;
import io.moldau.common.TopicPartition;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.ResourceType;
import io.moldau.ops.report.GroupReport;
import io.moldau.ops.state.ClusterGroups;
import io.moldau.ops.state.GroupLags;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Answers questions about groups. Thread-safe.
final class GroupAnswers {

    private static final ClusterGroups.Report NONE = new ClusterGroups.Report(0, List.of(), 0, 0, List.of());

    private final @Nullable ClusterGroups groups;

    /// @param groups null on a node that is no broker
    GroupAnswers(@Nullable ClusterGroups groups) {
        this.groups = groups;
    }

    ClusterGroups.Report report() {
        return groups == null ? NONE : groups.report();
    }

    /// By topic, the groups that read it and that the caller may describe.
    Map<String, List<Answers.Reader>> readers(Rights rights) {
        Map<String, List<Answers.Reader>> readers = new HashMap<>();
        for (ClusterGroups.Entry entry : report().groups()) {
            GroupReport.Group group = entry.group();
            if (rights.may(AclOperation.DESCRIBE, ResourceType.GROUP, group.id())) {
                Map<String, Long> lags = new HashMap<>();
                group.members().forEach(member -> member.assigned().forEach(it -> lags.put(it.topic(), 0L)));
                entry.lags().lags().forEach(lag -> lags.merge(lag.topic(), Math.max(0, lag.records()), Long::sum));
                lags.forEach((topic, lag) -> readers.computeIfAbsent(topic, _ -> new ArrayList<>())
                        .add(new Answers.Reader(
                                group.id(),
                                group.kind(),
                                group.state(),
                                group.members().size(),
                                lag)));
            }
        }
        return readers;
    }

    /// The ids of the groups that the caller may list.
    static Predicate<String> listedFor(Rights rights) {
        return rights.mayCluster(AclOperation.DESCRIBE)
                ? _ -> true
                : group -> rights.may(AclOperation.DESCRIBE, ResourceType.GROUP, group);
    }

    /// @param shown which of them whoever asks may see
    Answers.Groups list(Predicate<String> shown) {
        ClusterGroups.Report report = report();
        return new Answers.Groups(
                report.atMs(),
                report.groups().stream()
                        .filter(entry -> shown.test(entry.group().id()))
                        .map(GroupAnswers::summary)
                        .toList(),
                report.leftOff(),
                report.loadingShards(),
                report.silent());
    }

    private static Answers.GroupSummary summary(ClusterGroups.Entry entry) {
        GroupReport.Group group = entry.group();
        return new Answers.GroupSummary(
                group.id(),
                group.type(),
                group.state(),
                entry.lags().protocolType(),
                group.coordinator(),
                group.members().size(),
                entry.lags().lags().size(),
                lagRecords(entry.lags().lags()),
                lagSeconds(entry.lags().lags()),
                group.kind(),
                group.readsPartitions(),
                entry.described());
    }

    private static long lagRecords(List<GroupLags.Lag> lags) {
        return lags.stream().mapToLong(lag -> Math.max(0, lag.records())).sum();
    }

    /// The oldest unread record's age; null as long as one partition's is not known.
    private static @Nullable Double lagSeconds(List<GroupLags.Lag> lags) {
        return lags.stream().allMatch(lag -> lag.seconds() >= 0)
                ? lags.stream().mapToDouble(GroupLags.Lag::seconds).max().orElse(0)
                : null;
    }

    static ClusterGroups.Entry existing(ClusterGroups.Report report, String id) {
        ClusterGroups.Entry entry = report.find(id);
        if (entry == null) {
            throw new Refusal(
                    404,
                    report.gap().isEmpty()
                            ? "there is no group " + id
                            : "group " + id + " was not found, but " + report.gap());
        }
        return entry;
    }

    /// With the offsets and the lag in the topics that the caller may describe.
    Answers.Group one(String id, Rights rights) {
        ClusterGroups.Report report = report();
        ClusterGroups.Entry entry = existing(report, id);
        GroupReport.Group group = entry.group();
        Map<TopicPartition, String> members = GroupReport.owners(group);
        List<GroupLags.Lag> lags = entry.lags().lags().stream()
                .filter(lag -> rights.may(AclOperation.DESCRIBE, ResourceType.TOPIC, lag.topic()))
                .toList();
        return new Answers.Group(
                group.id(),
                group.type(),
                group.state(),
                entry.lags().protocolType(),
                group.assignor(),
                group.coordinator(),
                report.atMs(),
                lagRecords(lags),
                lagSeconds(lags),
                group.members().stream()
                        .map(member -> new Answers.GroupMember(
                                member.id(),
                                member.clientId(),
                                member.host(),
                                member.assigned().size()))
                        .toList(),
                lags.stream()
                        .sorted(Comparator.comparing(GroupLags.Lag::topic).thenComparing(GroupLags.Lag::partition))
                        .map(lag -> partition(lag, entry, members))
                        .toList(),
                group.kind(),
                group.readsPartitions(),
                entry.described());
    }

    private static Answers.GroupPartition partition(
            GroupLags.Lag lag, ClusterGroups.Entry entry, Map<TopicPartition, String> members) {
        var partition = new TopicPartition(lag.topic(), lag.partition());
        return new Answers.GroupPartition(
                lag.topic(),
                lag.partition(),
                lag.offset(),
                lag.committedMs() < 0 ? null : lag.committedMs(),
                lag.isKnown() ? lag.endOffset() : null,
                lag.isKnown() ? lag.records() : null,
                lag.seconds() >= 0 ? lag.seconds() : null,
                entry.still().getOrDefault(partition, 0L),
                members.get(partition));
    }
}
