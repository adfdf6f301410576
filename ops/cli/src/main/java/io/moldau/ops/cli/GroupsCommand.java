package io.moldau.ops.cli;

import io.moldau.common.TopicPartition;
import io.moldau.ops.cli.Cluster.GroupName;
import io.moldau.ops.report.GroupReport;
import io.moldau.ops.report.GroupReport.Group;
import io.moldau.ops.report.Picture.Partition;
import io.moldau.ops.report.Picture.Topic;
import io.moldau.ops.report.TextTable;
import io.moldau.ops.report.Words;
import io.moldau.ops.text.PlainText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `moldau groups`: who reads what, and how far each group is.
@Command(
        name = "groups",
        description = "Lists, describes and deletes groups of every type, and resets their offsets.",
        footer = {
            "",
            "Examples:",
            "  moldau groups list",
            "  moldau groups describe billing",
            "  moldau groups reset-offsets billing --topic orders --to-earliest",
            "  moldau groups reset-offsets billing --all-topics --to-time -2h --execute",
            "  moldau groups delete billing"
        })
final class GroupsCommand {

    /// `moldau groups list`
    @Command(
            name = "list",
            description = "Lists groups with their state.",
            footer = {"", "Examples:", "  moldau groups list", "  moldau groups list --json"})
    static final class Listing extends ClusterCommand {

        Listing(ToolContext context) {
            super(context);
        }

        @Override
        int run(Cluster cluster) {
            List<GroupName> groups = cluster.groups();
            var table = new TextTable("GROUP", "TYPE", "PROTOCOL", "STATE");
            List<Map<String, Object>> json = new ArrayList<>();
            for (GroupName group : groups) {
                table.row(group.id(), group.type(), group.protocol(), group.state());
                Map<String, Object> one = new LinkedHashMap<>();
                one.put("group", group.id());
                one.put("type", group.type());
                one.put("protocol", group.protocol());
                one.put("state", group.state());
                json.add(one);
            }
            print(Map.of("groups", json), groups.isEmpty() ? "There are no groups." : table.toString());
            return DONE;
        }
    }

    /// `moldau groups describe`
    @Command(
            name = "describe",
            description = {
                "Shows the members of groups, and their offsets and lag in every partition.",
                "",
                "LAG counts the records between the committed offset and the end; it is unknown for an offline partition."
                        + " Transaction markers and aborted records are left out if the principal may READ the topic, for a lag of"
                        + " up to 10,000 and within its first 256 KiB.",
                "For a share group, COMMITTED is the start offset: its first record that is not acknowledged."
            },
            footer = {"", "Examples:", "  moldau groups describe billing", "  moldau groups describe billing --members"
            })
    static final class Describe extends ClusterCommand {

        @Parameters(paramLabel = "GROUP", arity = "1..*", description = "Groups.")
        private List<String> ids = List.of();

        @Option(names = "--members", description = "A line for each member instead of each partition.")
        private boolean members;

        Describe(ToolContext context) {
            super(context);
        }

        @Override
        int run(Cluster cluster) {
            List<GroupReport> reports = new ArrayList<>();
            List<ToolException> failures = new ArrayList<>();
            for (String id : ids) {
                try {
                    reports.add(report(cluster, id));
                } catch (ToolException e) {
                    failures.add(e);
                }
            }
            if (!reports.isEmpty()) {
                print(reports);
            }
            if (!failures.isEmpty()) {
                throw new ToolException(
                        failures.stream()
                                .map(ToolException::getMessage)
                                .distinct()
                                .collect(Collectors.joining(" ")),
                        failures.getFirst().remedy());
            }
            return DONE;
        }

        private void print(List<GroupReport> reports) {
            print(
                    Map.of("groups", reports.stream().map(GroupReport::json).toList()),
                    reports.stream()
                            .map(report -> members ? report.membersText() : report.text())
                            .collect(Collectors.joining("\n\n")));
        }
    }

    static GroupReport report(Cluster cluster, String id) {
        return report(cluster, cluster.group(id));
    }

    static GroupReport report(Cluster cluster, Group group) {
        Map<TopicPartition, Long> ends = ends(cluster, GroupReport.partitions(group));
        return GroupReport.of(group, ends, cluster.unread(group.committed(), ends));
    }

    private static Map<TopicPartition, Long> ends(Cluster cluster, Set<TopicPartition> partitions) {
        return partitions.isEmpty() ? Map.of() : cluster.offsets(each(partitions, OffsetSpec.latest()));
    }

    private static Map<TopicPartition, OffsetSpec> each(Set<TopicPartition> partitions, OffsetSpec spec) {
        return partitions.stream().collect(Collectors.toMap(partition -> partition, _ -> spec));
    }

    /// `moldau groups delete`
    @Command(
            name = "delete",
            description = "Deletes groups without members, with the offsets they committed.",
            footer = {"", "Examples:", "  moldau groups delete billing"})
    static final class Delete extends ClusterCommand {

        @Parameters(paramLabel = "GROUP", arity = "1..*", description = "Groups.")
        private List<String> ids = List.of();

        Delete(ToolContext context) {
            super(context);
        }

        @Override
        int run(Cluster cluster) {
            ids.forEach(cluster::deleteGroup);
            print(Map.of("deleted", ids), "Deleted: " + PlainText.line(String.join(", ", ids)) + ".");
            return DONE;
        }
    }

    /// Where a group is to stand; one of them.
    private static final class Target {

        @Option(names = "--to-earliest", description = "To the earliest offset.")
        private boolean earliest;

        @Option(names = "--to-latest", description = "To the end offset.")
        private boolean latest;

        @Option(names = "--to-offset", paramLabel = "N", description = "To this offset, or the nearest existing one.")
        private @Nullable Long offset;

        @Option(
                names = "--to-time",
                paramLabel = "TIME",
                description = {
                    "To the first record from this time on: milliseconds since 1970, 2026-11-30T14:00:00Z, or"
                            + " -15m for 15 minutes ago."
                })
        private @Nullable String time;

        @Option(
                names = "--shift-by",
                paramLabel = "N",
                description = "Forward by this many records; a negative number goes back.")
        private @Nullable Long shift;
    }

    /// `moldau groups reset-offsets`
    @Command(
            name = "reset-offsets",
            description = {
                "Resets a group's offsets. Without --execute it only shows what would be done.",
                "",
                "The group must have no members: their next commit would undo it."
            },
            footer = {
                "",
                "Examples:",
                "  moldau groups reset-offsets billing --topic orders --to-earliest",
                "  moldau groups reset-offsets billing --topic orders:0,3 --to-offset 1200 --execute",
                "  moldau groups reset-offsets billing --all-topics --to-time 2026-11-30T06:00:00Z --execute"
            })
    static final class Reset extends ClusterCommand {

        @Parameters(paramLabel = "GROUP", description = "The group.")
        private String id = "";

        @Option(
                names = {"-t", "--topic"},
                paramLabel = "TOPIC[:N,N]",
                description = "A topic, or some of its partitions; may be repeated.")
        private List<String> topics = List.of();

        @Option(names = "--all-topics", description = "Every partition in which the group has a committed offset.")
        private boolean allTopics;

        @ArgGroup(multiplicity = "1")
        private Target target = new Target();

        @Option(names = "--execute", description = "Do it.")
        private boolean execute;

        Reset(ToolContext context) {
            super(context);
        }

        @Override
        void check() {
            if (allTopics != topics.isEmpty()) {
                throw new ToolException(
                        "Which partitions of group " + id + " are meant is not clear.",
                        "Give --topic TOPIC, or --all-topics, and not both.");
            }
        }

        @Override
        int run(Cluster cluster) {
            Group group = cluster.group(id);
            if (execute && !group.members().isEmpty()) {
                throw new ToolException(
                        "Group " + id + " has " + Words.count(group.members().size(), "member")
                                + "; the offsets of an active group cannot be reset.",
                        "Stop its consumers first; 'moldau groups describe " + id + " --members' shows who they are.");
            }
            Set<TopicPartition> partitions = allTopics ? group.committed().keySet() : chosen(cluster);
            if (partitions.isEmpty()) {
                throw new ToolException("Group " + id + " has committed no offsets.", "Name the topics with --topic.");
            }
            List<OffsetMove> moves = OffsetMove.plan(
                    group.committed(),
                    cluster.offsets(each(partitions, OffsetSpec.earliest())),
                    ends(cluster, partitions),
                    wanted(cluster, group, partitions));
            List<TopicPartition> unknown = partitions.stream()
                    .filter(partition ->
                            moves.stream().noneMatch(move -> move.partition().equals(partition)))
                    .toList();
            if (!unknown.isEmpty()) {
                throw new ToolException(
                        "The start and end offsets of these partitions are unknown: " + unknown + ".",
                        "'moldau explain partition " + unknown.getFirst() + "' says why.");
            }
            if (execute) {
                cluster.commit(id, moves.stream().collect(Collectors.toMap(OffsetMove::partition, OffsetMove::to)));
            }
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("group", id);
            json.put("executed", execute);
            json.put("offsets", moves.stream().map(OffsetMove::json).toList());
            print(
                    json,
                    OffsetMove.table(moves) + "\n\n"
                            + (execute
                                    ? "The offsets of group " + id + " were reset."
                                    : "Nothing was changed; add --execute to apply it."));
            return DONE;
        }

        private Map<TopicPartition, Long> wanted(Cluster cluster, Group group, Set<TopicPartition> partitions) {
            if (target.earliest) {
                return cluster.offsets(each(partitions, OffsetSpec.earliest()));
            }
            Map<TopicPartition, Long> ends = ends(cluster, partitions);
            String time = target.time;
            if (time != null) {
                long timestamp = Given.timestamp(time, context().time().milliseconds());
                Map<TopicPartition, Long> found = cluster.offsets(each(partitions, OffsetSpec.forTimestamp(timestamp)));
                Map<TopicPartition, Long> wanted = new HashMap<>(ends);
                // Where every record is older, the end.
                found.forEach((partition, offset) -> {
                    if (offset >= 0) {
                        wanted.put(partition, offset);
                    }
                });
                return wanted;
            }
            Long offset = target.offset;
            if (offset != null) {
                return partitions.stream().collect(Collectors.toMap(partition -> partition, _ -> offset));
            }
            Long shift = target.shift;
            if (shift != null) {
                return partitions.stream()
                        .collect(Collectors.toMap(
                                partition -> partition,
                                partition -> shift
                                        + group.committed().getOrDefault(partition, ends.getOrDefault(partition, 0L))));
            }
            return ends;
        }

        private Set<TopicPartition> chosen(Cluster cluster) {
            Set<TopicPartition> chosen = new LinkedHashSet<>();
            for (String text : topics) {
                int colon = text.lastIndexOf(':');
                String name = colon < 0 ? text : text.substring(0, colon);
                Topic topic = cluster.topics(List.of(name)).getFirst();
                Set<String> numbers = new LinkedHashSet<>(
                        colon < 0
                                ? List.of()
                                : List.of(text.substring(colon + 1).split(",", -1)));
                List<Partition> meant = topic.partitions().stream()
                        .filter(partition -> numbers.isEmpty() || numbers.contains(Integer.toString(partition.id())))
                        .toList();
                if (meant.size() < numbers.size()) {
                    throw new ToolException(
                            "Topic " + name + " does not have all of the partitions " + text.substring(colon + 1) + ".",
                            "It has 0 to " + (topic.partitions().size() - 1) + ".");
                }
                meant.forEach(partition -> chosen.add(new TopicPartition(name, partition.id())));
            }
            return chosen;
        }
    }
}
