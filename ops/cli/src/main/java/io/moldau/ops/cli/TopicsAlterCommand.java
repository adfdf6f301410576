package io.moldau.ops.cli;

import io.moldau.common.TopicPartition;
import io.moldau.ops.report.Picture.Topic;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `moldau topics alter`
@Command(
        name = "alter",
        description = {
            "Changes a topic: more partitions, another number of replicas, settings.",
            "",
            "Replicas are copied in the background; --wait and 'moldau balance status' show the progress."
        },
        footer = {
            "",
            "Examples:",
            "  moldau topics alter orders -p 12",
            "  moldau topics alter orders -r 3",
            "  moldau topics alter --all --replication-factor 3 --wait",
            "  moldau topics alter orders -c retention.ms=3600000 --unset cleanup.policy"
        })
final class TopicsAlterCommand extends ClusterCommand {

    @Parameters(paramLabel = "TOPIC", arity = "0..1", description = "Its name.")
    private @Nullable String name;

    @Option(names = "--all", description = "Change the replication factor of every topic, internal ones too.")
    private boolean all;

    @Mixin
    private final TopicsCommand.Shape shape = new TopicsCommand.Shape();

    @Option(names = "--unset", paramLabel = "KEY", description = "A setting to remove; may be repeated.")
    private List<String> unset = List.of();

    @Option(names = "--wait", description = "Wait until the new replicas are in sync, with progress.")
    private boolean wait;

    TopicsAlterCommand(ToolContext context) {
        super(context);
    }

    @Override
    void check() {
        boolean others = shape.partitions != null || !shape.configs.isEmpty() || !unset.isEmpty();
        if (all == (name != null)) {
            throw new ToolException("It is not clear which topics to change.", "Name one topic, or give --all.");
        }
        if (all && (others || shape.replicationFactor == null)) {
            throw new ToolException(
                    "--all changes only the replication factor.", "Give --replication-factor N and no other change.");
        }
        if (!others && shape.replicationFactor == null) {
            throw new ToolException(
                    "No change was given for topic " + name + ".", "Add -p, -r, -c KEY=VALUE or --unset KEY.");
        }
    }

    @Override
    int run(Cluster cluster) {
        Map<String, Object> json = new LinkedHashMap<>();
        List<String> lines = new ArrayList<>();
        String one = name;
        List<String> names = one == null ? List.copyOf(cluster.topicNames()) : List.of(one);
        if (one == null) {
            json.put("topics", names);
        } else {
            Topic topic = cluster.topics(names).getFirst();
            json.put("topic", one);
            addPartitions(cluster, topic, json, lines);
            changeSettings(cluster, one, json, lines);
        }
        Integer replicas = shape.replicationFactor;
        if (replicas != null) {
            changeReplicas(cluster, names, replicas, json, lines);
        }
        print(json, String.join("\n", lines));
        return DONE;
    }

    private void addPartitions(Cluster cluster, Topic topic, Map<String, Object> json, List<String> lines) {
        Integer total = shape.partitions;
        if (total == null) {
            return;
        }
        int now = topic.partitions().size();
        if (total < now) {
            throw new ToolException(
                    "Topic " + topic.name() + " has " + now + " partitions; " + total + " would reduce the count.",
                    "Partitions can only be added. Create another topic to have fewer.");
        }
        if (total > now) {
            cluster.addPartitions(topic.name(), total);
        }
        json.put("partitions", total);
        lines.add("Topic " + topic.name() + " has " + total + " partitions"
                + (total > now ? ", it had " + now + "." : " already."));
    }

    private void changeSettings(Cluster cluster, String topic, Map<String, Object> json, List<String> lines) {
        Map<String, Optional<String>> changes = new TreeMap<>();
        shape.configs.forEach((key, value) -> changes.put(key, Optional.of(value)));
        unset.forEach(key -> changes.put(key, Optional.empty()));
        if (!changes.isEmpty()) {
            cluster.alterConfigs(new ConfigResource(ConfigResource.Type.TOPIC, topic), changes);
            json.put("configs", List.copyOf(changes.keySet()));
            lines.add("Changed: " + String.join(", ", changes.keySet()) + ".");
        }
    }

    private void changeReplicas(
            Cluster cluster, List<String> names, int replicas, Map<String, Object> json, List<String> lines) {
        Map<TopicPartition, List<Integer>> moves = ReplicaChange.start(cluster, names, replicas);
        json.put("replicationFactor", replicas);
        json.put("reassigned", moves.size());
        // An earlier run of this command may have started some.
        Map<TopicPartition, List<Integer>> running = new LinkedHashMap<>(cluster.reassignments());
        running.keySet().removeIf(partition -> !names.contains(partition.topic()));
        running.putAll(moves);
        if (running.isEmpty()) {
            lines.add("Every partition has " + replicas + " replicas already.");
        } else if (wait) {
            new ReassignmentProgress(cluster, context()).await(running);
            ReplicaChange.confirm(cluster, context(), running);
            lines.add("Every partition has " + replicas + " replicas.");
        } else {
            lines.add(running.size() + " partitions change to " + replicas + " replicas.");
        }
        if (all) {
            lines.add("New topics still follow default.replication.factor, and acks=all follows min.insync.replicas.");
        }
    }
}
