package io.moldau.ops.cli;

import io.moldau.common.TopicPartition;
import io.moldau.ops.report.TextTable;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.OffsetSpec;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `moldau tier`: what tiered storage holds.
@Command(
        name = "tier",
        description = "Shows what tiered storage holds.",
        footer = {"", "Examples:", "  moldau tier status orders"})
final class TierCommand {
    @Command(
            name = "status",
            description = {
                "Shows which offsets of a topic are in the object store, and which are on the leaders' disks.",
                "",
                "The store has START up to TIER END, and the leader LOCAL START up to END. NOT UPLOADED includes the active segment. An offset is -1 if there is none, or no leader."
            },
            footer = {"", "Examples:", "  moldau tier status orders", "  moldau tier status orders --json"})
    static final class Status extends ClusterCommand {
        private record Row(
                int partition,
                long startOffset,
                long tierEndOffset,
                long localStartOffset,
                long endOffset,
                long notUploaded) {}

        @Parameters(paramLabel = "TOPIC", description = "The topic.")
        private String name = "";

        Status(ToolContext context) {
            super(context);
        }

        @Override
        int run(Cluster cluster) {
            int count = cluster.topics(List.of(name)).getFirst().partitions().size();
            List<TopicPartition> all = IntStream.range(0, count)
                    .mapToObj(id -> new TopicPartition(name, id))
                    .toList();
            var starts = offsets(cluster, all, OffsetSpec.earliest());
            var locals = offsets(cluster, all, OffsetSpec.earliestLocal());
            var lastTiered = offsets(cluster, all, OffsetSpec.latestTiered());
            var ends = offsets(cluster, all, OffsetSpec.latest());
            List<Row> rows = all.stream()
                    .map(it -> {
                        long start = starts.getOrDefault(it, -1L);
                        long last = lastTiered.getOrDefault(it, -1L);
                        long tierEnd = last < 0 ? -1 : last + 1;
                        long end = ends.getOrDefault(it, -1L);
                        return new Row(
                                it.partition(),
                                start,
                                tierEnd,
                                locals.getOrDefault(it, -1L),
                                end,
                                Math.max(0, end - Math.max(start, tierEnd)));
                    })
                    .toList();
            var table = new TextTable("PARTITION", "START", "TIER END", "LOCAL START", "END", "NOT UPLOADED");
            rows.forEach(it -> table.row(
                    it.partition(),
                    it.startOffset(),
                    it.tierEndOffset(),
                    it.localStartOffset(),
                    it.endOffset(),
                    it.notUploaded()));
            print(Map.of("topic", name, "partitions", rows), table.toString());
            return DONE;
        }

        private static Map<TopicPartition, Long> offsets(
                Cluster cluster, List<TopicPartition> partitions, OffsetSpec spec) {
            return cluster.offsets(partitions.stream().collect(Collectors.toMap(it -> it, _ -> spec)));
        }
    }
}
