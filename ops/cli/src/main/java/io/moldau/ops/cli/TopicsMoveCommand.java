package io.moldau.ops.cli;

import io.moldau.common.TopicPartition;
import io.moldau.ops.report.Picture.Partition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `moldau topics move`: reassigns one partition.
@Command(
        name = "move",
        description = {
            "Moves one partition to other brokers, and waits until it is there.",
            "",
            "The old replicas stay until the new ones are in sync. Ctrl-C ends only the waiting. The balancer leaves the"
                    + " partition alone for a day."
        },
        footer = {
            "",
            "Examples:",
            "  moldau topics move orders 0 --from 1 --to 4",
            "  moldau topics move orders 0 --replicas 4,2,3",
            "  moldau topics move orders 0 --cancel"
        })
final class TopicsMoveCommand extends ClusterCommand {

    @Parameters(index = "0", paramLabel = "TOPIC", description = "Its topic.")
    private String topic = "";

    @Parameters(index = "1", paramLabel = "PARTITION", description = "Its number.")
    private int number;

    @Option(
            names = "--replicas",
            split = ",",
            paramLabel = "BROKER",
            description = "All its new replicas; the first is the preferred leader.")
    private List<Integer> replicas = List.of();

    @Option(names = "--from", paramLabel = "BROKER", description = "The replica to replace.")
    private @Nullable Integer from;

    @Option(names = "--to", paramLabel = "BROKER", description = "The broker that replaces it.")
    private @Nullable Integer to;

    @Option(names = "--cancel", description = "Cancel its running reassignment.")
    private boolean cancel;

    @Option(names = "--no-wait", description = "Return as soon as the move has started.")
    private boolean noWait;

    TopicsMoveCommand(ToolContext context) {
        super(context);
    }

    @Override
    void check() {
        int forms = (replicas.isEmpty() ? 0 : 1) + (cancel ? 1 : 0) + (from == null && to == null ? 0 : 1);
        if (forms != 1 || (from == null) != (to == null)) {
            throw new ToolException(
                    "It is not clear where the partition is to go.",
                    "Give --from with --to, or --replicas, or --cancel.");
        }
    }

    @Override
    int run(Cluster cluster) {
        var partition = new TopicPartition(topic, number);
        List<Integer> current = replicas(cluster);
        if (cancel) {
            cluster.cancelReassignment(partition);
            print(json(true), "The reassignment of " + partition + " is cancelled.");
            return DONE;
        }
        List<Integer> target =
                replicas.isEmpty() ? replaced(cluster.reassignments().getOrDefault(partition, current)) : replicas;
        cluster.reassign(Map.of(partition, target));
        if (!noWait) {
            new ReassignmentProgress(cluster, context()).await(Map.of(partition, target));
            ReplicaChange.confirm(cluster, context(), Map.of(partition, target));
        }
        Map<String, Object> json = json(!noWait);
        json.put("replicas", target);
        print(json, partition + (noWait ? " is moving to brokers " : " is on brokers ") + target + ".");
        return DONE;
    }

    private Map<String, Object> json(boolean done) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("topic", topic);
        json.put("partition", number);
        json.put("done", done);
        return json;
    }

    private List<Integer> replicas(Cluster cluster) {
        List<Partition> partitions = cluster.topics(Set.of(topic)).getFirst().partitions();
        return partitions.stream()
                .filter(partition -> partition.id() == number)
                .findFirst()
                .orElseThrow(() -> new ToolException(
                        "Topic " + topic + " has no partition " + number + ".",
                        "Use a number from 0 to " + (partitions.size() - 1) + "."))
                .replicas();
    }

    private List<Integer> replaced(List<Integer> current) {
        if (!current.contains(from) || current.contains(to)) {
            throw new ToolException(
                    "The replicas of " + topic + "-" + number + " are " + current + ".",
                    "Name one of them with --from, and another broker with --to.");
        }
        List<Integer> target = new ArrayList<>(current);
        target.set(current.indexOf(from), to);
        return target;
    }
}
