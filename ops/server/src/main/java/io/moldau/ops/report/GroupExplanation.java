package io.moldau.ops.report;

import io.moldau.common.TopicPartition;
import io.moldau.ops.report.GroupReport.Group;
import io.moldau.ops.report.GroupReport.Member;
import io.moldau.ops.report.GroupReport.Position;
import io.moldau.ops.report.Picture.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Why a group of any type makes progress or does not. Functions.
final class GroupExplanation {

    private static final int MOST_NAMED = 5;

    private GroupExplanation() {}

    /// @param starts the log start offsets, as far as they are known
    /// @param still for how many seconds the group has not moved, for the partitions in which it has not
    static List<Finding> of(
            Picture picture, GroupReport now, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> still) {
        Group group = now.group();
        String name = "Group " + group.id();
        List<Finding> findings = new ArrayList<>();
        Finding state = state(now, name);
        if (state != null) {
            findings.add(state);
        }
        // While partitions change hands, it means nothing that one has no member.
        boolean settled = state == null;
        for (Position position : now.positions()) {
            Finding finding = offsets(picture, now, position, starts);
            if (finding == null && settled) {
                finding = progress(now, position, still.get(position.partition()));
            }
            if (finding != null) {
                findings.add(finding);
            }
        }
        List<Member> idle = group.members().stream()
                .filter(member -> member.assigned().isEmpty())
                .toList();
        if (!idle.isEmpty() && settled && group.readsPartitions()) {
            findings.add(Finding.note(
                    idle.size() + " of " + Words.count(group.members().size(), "member")
                            + (idle.size() == 1 ? " has" : " have")
                            + " no partition: "
                            + idle.stream().map(Member::id).limit(MOST_NAMED).collect(Collectors.joining(", ")) + ".",
                    "The group has more members than partitions, or they subscribe to topics that do not exist."));
        }
        if (findings.isEmpty()) {
            findings.add(Finding.ok(
                    name + " is healthy: " + Words.count(group.members().size(), "member")
                            + (group.readsPartitions()
                                    ? ", lag " + now.lag() + "."
                                    : " of " + group.kind() + ". Such a group assigns work, not partitions.")));
        }
        return findings;
    }

    /// Null for a stable group with members.
    private static @Nullable Finding state(GroupReport now, String name) {
        Group group = now.group();
        if (group.state().endsWith("Rebalance")) {
            return Finding.warning(
                    name + " is rebalancing (" + group.state() + "): it waits for every member to rejoin.",
                    "If this lasts, a member does not poll within max.poll.interval.ms, or members keep joining and"
                            + " leaving: check the clients' logs.");
        }
        if (group.state().equals("Assigning") || group.state().equals("Reconciling")) {
            return Finding.note(
                    name + " is rebalancing (" + group.state()
                            + "); members keep reading the partitions that do not move.",
                    "If this lasts, a member does not release its partitions: check the clients' logs.");
        }
        if (group.state().equals("NotReady")) {
            return Finding.warning(
                    name + " is not ready: source topics of its topology are missing or have the wrong partition"
                            + " count, or its internal topics are not created yet.",
                    "Create the source topics; the application's log names them.");
        }
        if (!group.members().isEmpty()) {
            return null;
        }
        if (!group.readsPartitions()) {
            return Finding.ok(name + " of " + group.kind() + " has no members.");
        }
        if (now.lag() == 0 && now.positions().stream().anyMatch(position -> position.lag() < 0)) {
            return Finding.note(name + " has no members, and its lag is unknown in some partitions.", "");
        }
        if (now.lag() == 0) {
            return Finding.ok(name + " has no members, and nothing is left to read.");
        }
        String unread = Words.count(now.lag(), "record") + " to read.";
        return group.storesOffsetsOnly()
                ? Finding.note(
                        name + " only stores offsets: it has no members, and " + unread,
                        "Consumers that assign partitions themselves, such as Flink's, commit without joining. If the"
                                + " offsets should move, check the application with group.id=" + group.id() + ".")
                : Finding.note(
                        name + " is idle: it has no members, and " + unread,
                        "To read them, start its consumers with group.id=" + group.id() + ".");
    }

    /// What is wrong with the partition, or with the group's offset in it.
    private static @Nullable Finding offsets(
            Picture picture, GroupReport now, Position position, Map<TopicPartition, Long> starts) {
        TopicPartition partition = position.partition();
        Topic topic = picture.topics().get(partition.topic());
        if (topic == null) {
            return Finding.warning(
                    "The group has an offset for " + partition + ", but the topic no longer exists.",
                    "The offset expires after offsets.retention.minutes.");
        }
        if (topic.partitions().size() <= partition.partition()) {
            // A task of a streams group spans source topics, of which one may have fewer partitions.
            return position.committed() < 0 ? null : unreadable(picture, partition);
        }
        if (topic.partitions().get(partition.partition()).offline()) {
            return unreadable(picture, partition);
        }
        long start = starts.getOrDefault(partition, -1L);
        if (position.committed() >= 0 && start > position.committed()) {
            return Finding.warning(
                    "The group's offset " + position.committed() + " in " + partition
                            + " is below the log start offset, "
                            + start + ": " + Words.count(start - position.committed(), "record")
                            + " were deleted before it read them.",
                    "Consume faster, or keep records longer (retention.ms, retention.bytes of topic "
                            + partition.topic() + "). The consumers' auto.offset.reset decides where they resume.");
        }
        if (position.end() >= 0 && position.committed() > position.end()) {
            return Finding.problem(
                    "The group's offset " + position.committed() + " in " + partition + " is past the end, "
                            + position.end() + ": the topic was recreated, or lost records.",
                    "Stop the consumers and run 'moldau groups reset-offsets "
                            + now.group().id() + " --topic " + partition.topic() + " --to-latest --execute'.");
        }
        return null;
    }

    private static Finding unreadable(Picture picture, TopicPartition partition) {
        return Finding.problem(partition + " cannot be read.", "")
                .because(List.of(Explanation.partition(
                        picture, partition, picture.topics().keySet())));
    }

    /// @param seconds for how long the offset has not moved; null if it has
    private static @Nullable Finding progress(GroupReport now, Position position, @Nullable Long seconds) {
        if (position.lag() <= 0) {
            return null;
        }
        TopicPartition partition = position.partition();
        String unread = Words.count(position.lag(), "record") + " to read";
        if (position.member().equals("-")) {
            return Finding.problem(
                    partition + " is assigned to no member, though the group has " + unread + " there.",
                    "Check that the members subscribe to topic " + partition.topic() + ".");
        }
        if (seconds == null) {
            return null;
        }
        String record = "the record at offset " + position.committed() + ": 'moldau consume " + partition.topic()
                + " -p " + partition.partition() + " -o " + position.committed() + " -n 1' shows it.";
        if (now.group().type().equals("share")) {
            return Finding.warning(
                    "The group's start offset has not moved in " + partition + " for " + seconds + " s, with " + unread
                            + ".",
                    "In a work queue, records may wait for a due time or a retry: 'moldau queue status "
                            + now.group().id() + "' counts them, and 'moldau doctor' reports if they hold up others."
                            + " Otherwise its members do not poll, or have not acknowledged " + record);
        }
        String host = now.group().members().stream()
                .filter(member -> member.id().equals(position.member()))
                .map(member -> member.clientId() + " at " + member.host())
                .findFirst()
                .orElse("unknown");
        return Finding.warning(
                "Member " + position.member() + " (" + host + ") has not moved in " + partition + " for " + seconds
                        + " s, with " + unread + ".",
                "It may commit rarely (auto.commit.interval.ms; watch for longer), process slowly, or fail at "
                        + record);
    }
}
