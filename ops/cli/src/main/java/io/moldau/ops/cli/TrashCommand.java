package io.moldau.ops.cli;

import io.moldau.common.time.Durations;
import io.moldau.metadata.controller.op.TrashCalls;
import io.moldau.metadata.message.ListTrashRequest;
import io.moldau.metadata.message.ListTrashResponse;
import io.moldau.metadata.message.PurgeTopicsRequest;
import io.moldau.metadata.message.TrashEntry;
import io.moldau.metadata.message.UndeleteTopicRequest;
import io.moldau.metadata.message.UndeleteTopicResponse;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.ops.report.TextTable;
import io.moldau.ops.report.Words;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The commands of `moldau topics` for deleted topics.
final class TrashCommand {
    private TrashCommand() {}

    private static ListTrashResponse list(Cluster cluster) {
        return cluster.operate(TrashCalls.LIST, ListTrashRequest.getDefaultInstance());
    }

    private static String id(TrashEntry entry) {
        return MetadataRecords.uuid(entry.getTopicId()).toString();
    }

    /// The entries with this id, else those with this name.
    private static List<TrashEntry> find(ListTrashResponse trash, String topic) {
        List<TrashEntry> byId = trash.getTopicsList().stream()
                .filter(entry -> id(entry).equals(topic))
                .toList();
        List<TrashEntry> found = !byId.isEmpty()
                ? byId
                : trash.getTopicsList().stream()
                        .filter(entry -> entry.getName().equals(topic))
                        .toList();
        if (found.isEmpty()) {
            throw new ToolException(
                    "No topic '" + topic + "' is in the trash.",
                    trash.getKeepMs() == 0
                            ? "The trash is off: moldau.topic.trash.ms is 0."
                            : "'moldau topics trash' lists what can be undeleted.");
        }
        return found;
    }

    private static Map<String, Object> json(TrashEntry entry) {
        Map<String, Object> value = new LinkedHashMap<>();
        value.put("name", entry.getName());
        value.put("id", id(entry));
        value.put("partitions", entry.getPartitions());
        value.put("deletedMs", entry.getDeletedMs());
        return value;
    }

    /// `moldau topics trash`
    @Command(
            name = "trash",
            description = {
                "Lists the deleted topics that can be undeleted, oldest first.",
                "",
                "They are kept for moldau.topic.trash.ms, and purged earlier when a disk or the memory is short."
            },
            footer = {"", "Examples:", "  moldau topics trash", "  moldau topics trash --json"})
    static final class Listing extends ClusterCommand {
        Listing(ToolContext context) {
            super(context);
        }

        @Override
        int run(Cluster cluster) {
            ListTrashResponse trash = list(cluster);
            var table = new TextTable("TOPIC", "ID", "PARTITIONS", "DELETED", "KEPT UNTIL");
            for (TrashEntry entry : trash.getTopicsList()) {
                table.row(
                        entry.getName(),
                        id(entry),
                        entry.getPartitions(),
                        Words.instant(entry.getDeletedMs()),
                        Words.instant(Durations.afterMs(entry.getDeletedMs(), trash.getKeepMs())));
            }
            Map<String, Object> value = new LinkedHashMap<>();
            value.put(
                    "topics",
                    trash.getTopicsList().stream().map(TrashCommand::json).toList());
            value.put("keepMs", trash.getKeepMs());
            String empty =
                    trash.getKeepMs() == 0 ? "The trash is off: moldau.topic.trash.ms is 0." : "The trash is empty.";
            print(value, trash.getTopicsCount() == 0 ? empty : table.toString());
            return DONE;
        }
    }

    /// `moldau topics undelete`
    @Command(
            name = "undelete",
            description = "Brings a deleted topic back with its id, records, settings and group offsets.",
            footer = {
                "",
                "Examples:",
                "  moldau topics undelete orders",
                "  moldau topics undelete orders --as orders-old"
            })
    static final class Undelete extends ClusterCommand {
        @Parameters(paramLabel = "TOPIC", description = "Its name, or its id if several in the trash have that name.")
        private String topic = "";

        @Option(names = "--as", paramLabel = "NAME", description = "The name that it gets (default: the one it had).")
        private @Nullable String name;

        Undelete(ToolContext context) {
            super(context);
        }

        @Override
        int run(Cluster cluster) {
            List<TrashEntry> found = find(list(cluster), topic);
            if (found.size() > 1) {
                throw new ToolException(
                        found.size() + " topics in the trash were called '" + topic + "'.",
                        "Give the id of one; 'moldau topics trash' lists them.");
            }
            TrashEntry entry = found.getFirst();
            String wanted = name == null ? entry.getName() : name;
            UndeleteTopicResponse response = cluster.operate(
                    TrashCalls.UNDELETE,
                    UndeleteTopicRequest.newBuilder()
                            .setTopicId(entry.getTopicId())
                            .setName(wanted)
                            .build());
            Map<String, Object> value = json(entry);
            value.put("name", wanted);
            value.put("leaderlessPartitions", response.getLeaderlessPartitions());
            value.put("partitionsWithLostReplicas", response.getShrunkPartitions());
            print(value, text(wanted, entry, response));
            if (!wanted.equals(entry.getName())) {
                context()
                        .note("The topic has kept its id. Restart clients that have used it as " + entry.getName()
                                + " before they use the new name.");
            }
            return DONE;
        }

        private static String text(String name, TrashEntry entry, UndeleteTopicResponse response) {
            List<String> lines = new ArrayList<>();
            lines.add("Undeleted " + name + " with " + Words.count(entry.getPartitions(), "partition") + ".");
            if (response.getLeaderlessPartitions() > 0) {
                lines.add("Without a leader until replicas return or have compared their logs: "
                        + Words.count(response.getLeaderlessPartitions(), "partition") + ".");
            }
            if (response.getShrunkPartitions() > 0) {
                lines.add("With a replica on a broker or disk that is gone: "
                        + Words.count(response.getShrunkPartitions(), "partition")
                        + ". If that was the only replica, its records are lost. See 'moldau topics describe " + name
                        + "'.");
            }
            return String.join("\n", lines);
        }
    }

    /// `moldau topics purge`
    @Command(
            name = "purge",
            description = "Removes deleted topics from the trash for good, and frees their disk space.",
            footer = {"", "Examples:", "  moldau topics purge orders", "  moldau topics purge --all"})
    static final class Purge extends ClusterCommand {
        @Parameters(
                paramLabel = "TOPIC",
                arity = "0..*",
                description = "Ids, or names: a name stands for every topic in the trash that had it.")
        private List<String> topics = List.of();

        @Option(names = "--all", description = "Empty the trash.")
        private boolean all;

        Purge(ToolContext context) {
            super(context);
        }

        @Override
        void check() {
            if (all != topics.isEmpty()) {
                throw new ToolException("It is not clear what to purge.", "Give either topics or --all.");
            }
        }

        @Override
        int run(Cluster cluster) {
            ListTrashResponse trash = list(cluster);
            List<TrashEntry> wanted = all
                    ? trash.getTopicsList()
                    : topics.stream()
                            .flatMap(topic -> find(trash, topic).stream())
                            .distinct()
                            .toList();
            var request = PurgeTopicsRequest.newBuilder();
            wanted.forEach(entry -> request.addTopicIds(entry.getTopicId()));
            var purgedIds = Set.copyOf(
                    cluster.operate(TrashCalls.PURGE, request.build()).getPurgedList());
            List<TrashEntry> purged = wanted.stream()
                    .filter(entry -> purgedIds.contains(entry.getTopicId()))
                    .toList();
            print(
                    Map.of("purged", purged.stream().map(TrashCommand::json).toList()),
                    purged.isEmpty()
                            ? "Nothing to purge."
                            : purged.stream()
                                    .map(TrashEntry::getName)
                                    .collect(Collectors.joining(", ", "Purged: ", ".")));
            return DONE;
        }
    }
}
