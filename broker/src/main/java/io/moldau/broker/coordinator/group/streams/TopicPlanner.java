package io.moldau.broker.coordinator.group.streams;

import io.moldau.broker.coordinator.group.generated.StreamsGroupTopologyValue.CopartitionGroup;
import io.moldau.broker.coordinator.group.generated.StreamsGroupTopologyValue.Subtopology;
import io.moldau.broker.coordinator.group.generated.StreamsGroupTopologyValue.TopicInfo;
import io.moldau.broker.coordinator.group.streams.TopicPlan.Problem;
import io.moldau.common.ApiException;
import io.moldau.wire.message.CreateTopicsRequestData.CreatableTopic;
import io.moldau.wire.message.CreateTopicsRequestData.CreatableTopicConfig;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/// Finds out how many partitions the internal topics of a topology must have, which of them are missing, and whether
/// the others are right. Pure.
///
/// A repartition topic has as many partitions as the widest input of whoever writes it, unless the application says a
/// number or it is joined with topics that have another; a changelog has one for each task.
public final class TopicPlanner {

    private static final int MOST_NAMED = 3;

    /// Parts times partitions: without a bound, one small heartbeat could fill the heap with tasks.
    private static final int MOST_TASKS = 100_000;

    /// Where topics are not as the topology needs them.
    private static final class WrongTopics extends RuntimeException {
        private static final long serialVersionUID = 1L;
        private final transient Problem problem;

        WrongTopics(StreamsStatus status, String detail) {
            super(detail, null, false, false);
            this.problem = new Problem(status, detail);
        }
    }

    private final StreamsTopology topology;
    private final ToIntFunction<String> existing;

    /// How many partitions each internal topic must have, as far as it is decided.
    private final SortedMap<String, Integer> decided = new TreeMap<>();

    private TopicPlanner(StreamsTopology topology, ToIntFunction<String> existing) {
        this.topology = topology;
        this.existing = existing;
    }

    /// @param existing how many partitions a topic has, 0 if there is none
    /// @throws ApiException STREAMS_INVALID_TOPOLOGY if no topics could make the topology work
    public static TopicPlan plan(StreamsTopology topology, ToIntFunction<String> existing) {
        try {
            return new TopicPlanner(topology, existing).plan();
        } catch (WrongTopics wrong) {
            return TopicPlan.impossible(wrong.problem);
        }
    }

    private TopicPlan plan() {
        requireSources();
        decideRepartitionTopics();
        for (var part : parts()) {
            part.copartitionGroups().forEach(group -> copartition(part, group));
        }
        var tasks = new TreeMap<String, TopicPlan.Part>();
        for (var part : parts()) {
            int count = widest(part);
            part.stateChangelogTopics().forEach(topic -> decided.put(topic.name(), count));
            tasks.put(
                    part.subtopologyId(),
                    new TopicPlan.Part(count, !part.stateChangelogTopics().isEmpty()));
        }
        long all = tasks.values().stream().mapToLong(TopicPlan.Part::tasks).sum();
        if (all > MOST_TASKS) {
            throw StreamsTopology.invalid("The topology has " + all + " tasks, and a group may have " + MOST_TASKS
                    + ". Split it into several applications.");
        }
        var missing = missing();
        var problem = missing.isEmpty()
                ? null
                : new Problem(
                        StreamsStatus.MISSING_INTERNAL_TOPICS,
                        "Internal topics are missing: "
                                + some(missing.stream()
                                        .map(CreatableTopic::name)
                                        .toList()));
        return new TopicPlan(tasks, decided, missing, problem);
    }

    private Collection<Subtopology> parts() {
        return topology.subtopologies().values();
    }

    private void requireSources() {
        var missing = new TreeSet<String>();
        for (var part : parts()) {
            part.sourceTopics().stream()
                    .filter(topic -> existing.applyAsInt(topic) == 0)
                    .forEach(missing::add);
        }
        if (!missing.isEmpty()) {
            throw new WrongTopics(
                    StreamsStatus.MISSING_SOURCE_TOPICS, "Source topics are missing; create them: " + some(missing));
        }
    }

    // ---- repartition topics ----

    private void decideRepartitionTopics() {
        for (var topic : repartitionTopics()) {
            if (topic.partitions() != 0) {
                decided.put(topic.name(), topic.partitions());
            }
        }
        // One may feed the next: each round knows more.
        boolean progress = true;
        boolean open = true;
        while (open && progress) {
            progress = false;
            open = false;
            for (var part : parts()) {
                for (var sink : part.repartitionSinkTopics()) {
                    if (decided.containsKey(sink)) {
                        continue;
                    }
                    int partitions = widestKnown(part);
                    if (partitions == 0) {
                        open = true;
                    } else {
                        decided.put(sink, partitions);
                        progress = true;
                    }
                }
            }
        }
        if (open) {
            throw StreamsTopology.invalid(
                    "The partition counts of the repartition topics depend on each other in a cycle. Set"
                            + " the number of partitions for one of them.");
        }
        for (var topic : repartitionTopics()) {
            if (!decided.containsKey(topic.name())) {
                throw StreamsTopology.invalid("Nothing in the topology writes to its repartition topic " + topic.name()
                        + ", so its number of partitions cannot be determined.");
            }
        }
    }

    private List<TopicInfo> repartitionTopics() {
        return parts().stream()
                .flatMap(part -> part.repartitionSourceTopics().stream())
                .toList();
    }

    private int widestKnown(Subtopology part) {
        int widest = 0;
        for (var topic : part.repartitionSourceTopics()) {
            widest = Math.max(widest, decided.getOrDefault(topic.name(), 0));
        }
        for (var topic : part.sourceTopics()) {
            widest = Math.max(widest, existing.applyAsInt(topic));
        }
        return widest;
    }

    // ---- topics that are joined ----

    private void copartition(Subtopology part, CopartitionGroup group) {
        var sources = new TreeMap<String, Integer>();
        for (int place : group.sourceTopics()) {
            var topic = part.sourceTopics().get(place);
            sources.put(topic, partitions(topic));
        }
        var fixed = new TreeMap<String, Integer>();
        var flexible = new TreeMap<String, Integer>();
        for (int place : group.repartitionSourceTopics()) {
            var topic = part.repartitionSourceTopics().get(place);
            (topic.partitions() == 0 ? flexible : fixed).put(topic.name(), partitions(topic.name()));
        }
        // What exists outside of the application counts most, then what it says itself.
        var leading = !sources.isEmpty() ? sources : !fixed.isEmpty() ? fixed : flexible;
        if (leading.isEmpty()) {
            return;
        }
        int partitions =
                leading.values().stream().mapToInt(Integer::intValue).max().orElseThrow();
        if (leading != flexible) {
            requireEqual(leading, partitions);
        }
        fixed.forEach((topic, count) -> {
            if (count != partitions) {
                throw new WrongTopics(
                        StreamsStatus.INCORRECTLY_PARTITIONED_TOPICS,
                        "Repartition topic " + topic + " is to have " + count
                                + " partitions, and the topics it is joined with have " + partitions + ".");
            }
        });
        flexible.keySet().forEach(topic -> decided.put(topic, partitions));
    }

    private static void requireEqual(SortedMap<String, Integer> topics, int partitions) {
        if (topics.values().stream().anyMatch(count -> count != partitions)) {
            throw new WrongTopics(
                    StreamsStatus.INCORRECTLY_PARTITIONED_TOPICS,
                    "Co-partitioned topics must have the same number of partitions, and these do not: " + topics);
        }
    }

    // ---- what there is, and is not ----

    /// As many as there are, or will be.
    private int partitions(String topic) {
        int count = existing.applyAsInt(topic);
        return count == 0 ? decided.getOrDefault(topic, 0) : count;
    }

    private int widest(Subtopology part) {
        return StreamsTopology.inputs(part)
                .mapToInt(this::partitions)
                .max()
                .orElseThrow(() -> StreamsTopology.invalid("Subtopology " + part.subtopologyId() + " reads no topic."));
    }

    private List<CreatableTopic> missing() {
        SortedMap<String, TopicInfo> internal = new TreeMap<>();
        for (var part : parts()) {
            part.repartitionSourceTopics().forEach(topic -> internal.put(topic.name(), topic));
            part.stateChangelogTopics().forEach(topic -> internal.put(topic.name(), topic));
        }
        var missing = new ArrayList<CreatableTopic>();
        for (var topic : internal.values()) {
            int wanted = decided.getOrDefault(topic.name(), 0);
            int found = existing.applyAsInt(topic.name());
            if (found == 0) {
                missing.add(creatable(topic, wanted));
            } else if (found != wanted) {
                throw new WrongTopics(
                        StreamsStatus.INCORRECTLY_PARTITIONED_TOPICS,
                        "Topic " + topic.name() + " has " + found + " partitions, and the topology needs " + wanted
                                + ": reset the application, or restore the number.");
            }
        }
        return missing;
    }

    private static CreatableTopic creatable(TopicInfo topic, int partitions) {
        return new CreatableTopic()
                .setName(topic.name())
                .setNumPartitions(partitions)
                .setReplicationFactor(topic.replicationFactor() == 0 ? -1 : topic.replicationFactor())
                .setConfigs(topic.topicConfigs().stream()
                        .map(config ->
                                new CreatableTopicConfig().setName(config.key()).setValue(config.value()))
                        .toList());
    }

    /// The first few by name, and how many more there are.
    private static String some(Collection<String> topics) {
        var named = topics.stream().limit(MOST_NAMED).collect(Collectors.joining(", "));
        int more = topics.size() - MOST_NAMED;
        return more > 0 ? named + " and " + more + " more" : named;
    }
}
