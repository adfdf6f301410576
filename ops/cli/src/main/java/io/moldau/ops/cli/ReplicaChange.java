package io.moldau.ops.cli;

import io.moldau.common.TopicPartition;
import io.moldau.ops.report.Picture.Broker;
import io.moldau.ops.report.Picture.Partition;
import io.moldau.ops.report.Picture.Topic;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Changes the replication factor of topics.
final class ReplicaChange {

    /// The broker that is asked may be a little behind the controller.
    private static final int CONFIRM_TRIES = 20;

    private ReplicaChange() {}

    /// Starts the reassignments, and returns their targets.
    static Map<TopicPartition, List<Integer>> start(Cluster cluster, Collection<String> names, int replicas) {
        Map<Integer, ?> leaving = cluster.modes().entrySet().stream()
                .filter(mode -> !mode.getValue().takesReplicas())
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
        List<Broker> brokers = cluster.brokers().stream()
                .filter(broker -> !broker.fenced() && !leaving.containsKey(broker.id()))
                .toList();
        if (replicas < 1 || replicas > brokers.size()) {
            throw new ToolException(
                    "A replication factor of " + replicas + " is not possible: " + brokers.size()
                            + " brokers are online" + (leaving.isEmpty() ? "." : " and not draining."),
                    "Use a number from 1 to " + brokers.size() + ", or start more brokers.");
        }
        Map<TopicPartition, List<Integer>> running = cluster.reassignments();
        Map<Integer, Integer> load = new HashMap<>();
        Map<TopicPartition, List<Integer>> targets = new LinkedHashMap<>();
        for (Topic topic : cluster.topics(names)) {
            // A partition that is moving lists its old and its new replicas; it counts as having the new ones.
            List<Partition> partitions = topic.partitions().stream()
                    .map(it -> new Partition(
                            it.id(),
                            it.leader(),
                            running.getOrDefault(new TopicPartition(topic.name(), it.id()), it.replicas()),
                            it.isr(),
                            it.eligible()))
                    .toList();
            Map<TopicPartition, List<Integer>> changes =
                    ReplicaCount.change(topic.name(), partitions, brokers, replicas, load);
            if (!changes.isEmpty()) {
                cluster.reassign(changes);
            }
            targets.putAll(changes);
        }
        return targets;
    }

    /// A reassignment also ends when it is cancelled, so the result is checked.
    static void confirm(Cluster cluster, ToolContext context, Map<TopicPartition, List<Integer>> targets) {
        Set<String> names = targets.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet());
        for (int tries = 1; ; tries++) {
            Map<TopicPartition, List<Integer>> running = cluster.reassignments();
            String wrong = "";
            for (Topic topic : cluster.topics(names)) {
                for (Partition partition : topic.partitions()) {
                    var id = new TopicPartition(topic.name(), partition.id());
                    List<Integer> target = targets.get(id);
                    if (target != null
                            && !running.containsKey(id)
                            && !Set.copyOf(target).equals(Set.copyOf(partition.replicas()))) {
                        wrong = id + " has the replicas " + partition.replicas() + " instead of " + target;
                    }
                }
            }
            if (wrong.isEmpty()) {
                return;
            }
            if (tries == CONFIRM_TRIES) {
                throw new ToolException(
                        wrong + ": its reassignment was cancelled or replaced.",
                        "Run the command again if it is still wanted.");
            }
            context.machine().pause(Duration.ofMillis(250));
        }
    }
}
