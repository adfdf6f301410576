package io.moldau.broker.events;

import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.image.TopicsDelta;
import io.moldau.metadata.partition.PartitionRegistration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// The events of one change of topics. Partitions that change in the same way share a line. Pure.
final class PartitionEvents {

    private static final int NAMED_PARTITIONS = 10;

    private record Transition(String title, String from, String to) {}

    private static final class Partitions {
        private final List<String> first = new ArrayList<>();
        private int count;
        private int leaderEpoch;
    }

    private final Map<Transition, Partitions> transitions = new LinkedHashMap<>();

    private PartitionEvents() {}

    static void describe(TopicsDelta delta, Consumer<Event> out) {
        for (TopicImage topic : delta.deletedTopics()) {
            out.accept(topic("Topic deleted", topic));
        }
        var events = new PartitionEvents();
        delta.changedPartitions().forEach((id, numbers) -> {
            TopicImage before = delta.base().topic(id);
            TopicImage after = Objects.requireNonNull(delta.image().topic(id));
            if (before == null) {
                PartitionRegistration first = after.partition(0);
                out.accept(topic("Topic created", after)
                        .with(
                                "replicationFactor",
                                first == null ? null : first.replicas().size()));
            } else {
                if (after.partitions().size() > before.partitions().size()) {
                    out.accept(new Event("Partitions added", after.name())
                            .with("topic", after.name())
                            .with("from", before.partitions().size())
                            .with("to", after.partitions().size()));
                }
                events.compare(before, after, numbers);
            }
        });
        events.transitions.forEach((transition, partitions) -> out.accept(event(transition, partitions)));
    }

    private static Event topic(String title, TopicImage topic) {
        return new Event(title, topic.name())
                .with("topic", topic.name())
                .with("id", topic.id())
                .with("partitions", topic.partitions().size());
    }

    private void compare(TopicImage oldTopic, TopicImage topic, Set<Integer> numbers) {
        for (int number : numbers) {
            PartitionRegistration before = oldTopic.partition(number);
            PartitionRegistration after = topic.partition(number);
            if (before == null || after == null) {
                continue;
            }
            String name = topic.name() + "-" + number;
            if (before.leader() != after.leader()) {
                add(new Transition("Leader changed", leader(before), leader(after)), name, after);
            }
            if (!before.isr().equals(after.isr())) {
                add(new Transition("ISR changed", ids(sorted(before.isr())), ids(sorted(after.isr()))), name, after);
            }
            if (!before.replicas().equals(after.replicas())) {
                add(new Transition("Replicas changed", ids(before.replicas()), ids(after.replicas())), name, after);
            }
        }
    }

    private void add(Transition transition, String name, PartitionRegistration partition) {
        if (transition.from().equals(transition.to())) {
            return;
        }
        Partitions partitions = transitions.computeIfAbsent(transition, _ -> new Partitions());
        if (partitions.count++ < NAMED_PARTITIONS) {
            partitions.first.add(name);
        }
        partitions.leaderEpoch = partition.leaderEpoch();
    }

    private static Event event(Transition transition, Partitions partitions) {
        boolean single = partitions.count == 1;
        String names = String.join(",", partitions.first) + (partitions.count > NAMED_PARTITIONS ? ",..." : "");
        return new Event(transition.title(), single ? names : "")
                .with("from", transition.from())
                .with("to", transition.to())
                .with("count", partitions.count)
                .with("partitions", names)
                .with("leaderEpoch", single ? partitions.leaderEpoch : null);
    }

    private static String leader(PartitionRegistration partition) {
        return partition.hasLeader() ? Integer.toString(partition.leader()) : "none";
    }

    private static List<Integer> sorted(List<Integer> ids) {
        return ids.stream().sorted().toList();
    }

    private static String ids(List<Integer> ids) {
        return ids.isEmpty() ? "none" : ids.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
