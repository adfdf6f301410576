package io.moldau.ops.cli;

import io.moldau.common.TopicPartition;
import io.moldau.ops.report.Picture.Topic;
import io.moldau.ops.report.TextTable;
import io.moldau.ops.report.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `moldau topics delete-records`: moves the log start offsets of a topic forward (KIP-107).
@Command(
        name = "delete-records",
        description = {
            "Deletes the oldest records of a topic. Without --execute it only shows what would be deleted.",
            "",
            "Deletion cannot be undone, and includes records that groups have not read yet. RECORDS counts offsets, so it"
                    + " is an upper bound for compacted and transactional topics. With --execute, the cluster rejects a"
                    + " topic whose cleanup.policy does not include delete."
        },
        footer = {
            "",
            "Examples:",
            "  moldau topics delete-records orders --before-time -7d",
            "  moldau topics delete-records orders -p 3 --before-offset 1200 --execute",
            "  moldau topics delete-records orders --all --execute"
        })
final class DeleteRecordsCommand extends ClusterCommand {

    /// The first record that stays; one of them.
    private static final class Limit {
        @Option(names = "--before-offset", paramLabel = "N", description = "Records below this offset.")
        private @Nullable Long offset;

        @Option(
                names = "--before-time",
                paramLabel = "TIME",
                description =
                        "Records before the first one that is not older: milliseconds since 1970, 2026-11-30T14:00:00Z, or -7d for a week ago. It must not be in the future.")
        private @Nullable String time;

        @Option(names = "--all", description = "All records that exist now.")
        private boolean all;
    }

    /// The offsets from `startOffset` up to `newStartOffset`, exclusive, are deleted.
    private record Deletion(int partition, long startOffset, long newStartOffset, long endOffset, long records) {}

    @Parameters(paramLabel = "TOPIC", description = "The topic.")
    private String name = "";

    @Option(
            names = {"-p", "--partition"},
            paramLabel = "N",
            description = "Only this partition; may be repeated.")
    private List<Integer> only = List.of();

    @ArgGroup(multiplicity = "1")
    private Limit limit = new Limit();

    @Option(names = "--execute", description = "Confirms the deletion.")
    private boolean execute;

    DeleteRecordsCommand(ToolContext context) {
        super(context);
    }

    @Override
    void check() {
        if (limit.offset == null && limit.time == null && !limit.all) {
            throw new ToolException("No records are selected.", "Give --before-offset, --before-time or --all.");
        }
        if (limit.offset != null && limit.offset < 0) {
            throw new ToolException("--before-offset must not be negative.", "Use --all to delete all records.");
        }
        if (limit.time != null) {
            checkTime(limit.time);
        }
    }

    /// Both mistakes would select far more than was meant.
    private void checkTime(String time) {
        if (time.matches("-\\d+M")) {
            throw new ToolException(
                    "--before-time " + time + " could mean minutes or months. Nothing was deleted.",
                    "Write minutes with a lower-case m, and months as days, such as -90d.");
        }
        long nowMs = context().time().milliseconds();
        if (Given.timestamp(time, nowMs) > nowMs) {
            throw new ToolException(
                    "--before-time " + time + " is in the future; it is now " + Words.instant(nowMs)
                            + ". Nothing was deleted.",
                    "A number counts milliseconds, and a time without a zone is UTC. Use --all to delete all records.");
        }
    }

    @Override
    int run(Cluster cluster) {
        List<Deletion> plan =
                plan(cluster, partitions(cluster.topics(List.of(name)).getFirst()));
        long records = plan.stream().mapToLong(Deletion::records).sum();
        var table = new TextTable("PARTITION", "START", "NEW START", "END", "RECORDS");
        plan.forEach(
                it -> table.row(it.partition(), it.startOffset(), it.newStartOffset(), it.endOffset(), it.records()));
        String what = Words.count(records, "record") + " of topic " + name + " at "
                + Bootstrap.asked(options().properties());
        if (execute && records > 0) {
            context().note("deleting " + what);
            cluster.deleteRecords(plan.stream()
                    .filter(it -> it.records() > 0)
                    .collect(Collectors.toMap(
                            it -> new TopicPartition(name, it.partition()), Deletion::newStartOffset)));
        }
        print(
                Map.of("topic", name, "executed", execute, "records", records, "partitions", plan),
                table + "\n\n"
                        + (execute
                                ? "Deleted " + what + "."
                                : "This would delete " + what + " for good. Add --execute to confirm."));
        return DONE;
    }

    private List<TopicPartition> partitions(Topic topic) {
        if (topic.internal()) {
            throw new ToolException(
                    "Topic " + name + " is internal: its records are the state of groups or transactions.",
                    "Use 'moldau groups delete' to remove a group.");
        }
        int count = topic.partitions().size();
        if (only.stream().anyMatch(id -> id < 0 || id >= count)) {
            throw new ToolException(
                    "Topic " + name + " does not have all of the partitions " + only + ".",
                    "It has 0 to " + (count - 1) + ".");
        }
        return IntStream.range(0, count)
                .filter(id -> only.isEmpty() || only.contains(id))
                .mapToObj(id -> new TopicPartition(name, id))
                .toList();
    }

    private List<Deletion> plan(Cluster cluster, List<TopicPartition> partitions) {
        // A leader that cannot rebuild its tier reports no log start, and this command is the remedy for that.
        Map<TopicPartition, Long> starts = cluster.offsets(each(partitions, OffsetSpec.earliest()));
        // Before the look-up by time: a record that arrives in between is then never taken for an old one.
        Map<TopicPartition, Long> ends = offsets(cluster, partitions, OffsetSpec.latest());
        String time = limit.time;
        Map<TopicPartition, Long> byTime = time == null
                ? Map.of()
                : offsets(
                        cluster,
                        partitions,
                        OffsetSpec.forTimestamp(Math.max(
                                0, Given.timestamp(time, context().time().milliseconds()))));
        List<Deletion> plan = new ArrayList<>();
        for (TopicPartition partition : partitions) {
            long start = starts.getOrDefault(partition, 0L);
            long end = Objects.requireNonNull(ends.get(partition));
            Long offset = limit.offset;
            if (offset != null && offset > end) {
                throw new ToolException(
                        "Offset " + offset + " is past the end of " + partition + ", " + end + ". Nothing was deleted.",
                        "Choose partitions with --partition, or use --all to delete all records.");
            }
            long wanted = offset != null ? offset : byTime.getOrDefault(partition, -1L);
            long newStart = Math.max(start, wanted < 0 ? end : Math.min(wanted, end));
            plan.add(new Deletion(partition.partition(), start, newStart, end, newStart - start));
        }
        return plan;
    }

    private static Map<TopicPartition, OffsetSpec> each(List<TopicPartition> partitions, OffsetSpec spec) {
        return partitions.stream().collect(Collectors.toMap(partition -> partition, _ -> spec));
    }

    private static Map<TopicPartition, Long> offsets(
            Cluster cluster, List<TopicPartition> partitions, OffsetSpec spec) {
        Map<TopicPartition, Long> found = cluster.offsets(each(partitions, spec));
        for (TopicPartition partition : partitions) {
            if (!found.containsKey(partition)) {
                throw new ToolException(
                        "The offsets of " + partition + " are unknown. Nothing was deleted.",
                        "'moldau explain partition " + partition + "' shows why; --partition selects others.");
            }
        }
        return found;
    }
}
