package io.moldau.ops.cli;

import io.moldau.common.TopicPartition;
import io.moldau.ops.report.Picture.Broker;
import io.moldau.ops.report.Words;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Waits for reassignments to end, and shows how far they are.
record ReassignmentProgress(Cluster cluster, ToolContext context) {

    private static final Duration STEP = Duration.ofMillis(500);

    /// Reading the sizes of all logs is too much work for each step.
    private static final int STEPS_PER_NOTE = 4;

    /// @param targets the replicas that each partition is to have
    void await(Map<TopicPartition, List<Integer>> targets) {
        String shown = "";
        for (int step = 0; ; step++) {
            Map<TopicPartition, List<Integer>> running = new HashMap<>(cluster.reassignments());
            running.keySet().retainAll(targets.keySet());
            if (running.isEmpty()) {
                return;
            }
            running.forEach((partition, target) -> {
                if (!target.equals(targets.get(partition))) {
                    throw new ToolException(
                            "The reassignment of " + partition + " was replaced by one to brokers " + target + ".",
                            "Run the command again if yours is still wanted.");
                }
            });
            if (step % STEPS_PER_NOTE == 1) {
                String note = (targets.size() - running.size()) + " of " + targets.size() + " partitions done"
                        + details(running);
                if (!note.equals(shown)) {
                    context.note(note);
                    shown = note;
                }
            }
            context.machine().pause(STEP);
        }
    }

    private String details(Map<TopicPartition, List<Integer>> running) {
        Set<Integer> down = new TreeSet<>();
        running.values().forEach(down::addAll);
        Map<Integer, Map<TopicPartition, Long>> sizes = new HashMap<>();
        Map<TopicPartition, Long> largest = new HashMap<>();
        for (Broker broker : cluster.brokers()) {
            if (!broker.fenced()) {
                down.remove(broker.id());
                Map<TopicPartition, Long> own = new HashMap<>();
                cluster.logDirs(broker.id()).forEach(dir -> own.putAll(dir.sizes()));
                own.forEach((partition, size) -> largest.merge(partition, size, Math::max));
                sizes.put(broker.id(), own);
            }
        }
        long left = 0;
        for (var move : running.entrySet()) {
            for (int broker : move.getValue()) {
                left += largest.getOrDefault(move.getKey(), 0L)
                        - sizes.getOrDefault(broker, Map.of()).getOrDefault(move.getKey(), 0L);
            }
        }
        return ", " + Words.bytes(left) + " to copy" + (down.isEmpty() ? "" : "; waiting for offline brokers " + down);
    }
}
