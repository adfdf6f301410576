package io.moldau.broker.coordinator.group.streams;

import io.moldau.broker.coordinator.group.generated.StreamsGroupTopologyValue;
import io.moldau.broker.coordinator.group.generated.StreamsGroupTopologyValue.CopartitionGroup;
import io.moldau.broker.coordinator.group.generated.StreamsGroupTopologyValue.Subtopology;
import io.moldau.broker.coordinator.group.generated.StreamsGroupTopologyValue.TopicConfig;
import io.moldau.broker.coordinator.group.generated.StreamsGroupTopologyValue.TopicInfo;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.wire.message.StreamsGroupHeartbeatRequestData;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the members of a streams group run: parts that read topics, write others and keep state, each part in as many
/// tasks as its input has partitions.
///
/// @param subtopologies the parts by their names, as the record has them; not to be changed
public record StreamsTopology(int epoch, SortedMap<String, Subtopology> subtopologies) {

    public static StreamsTopology of(StreamsGroupTopologyValue value) {
        var subtopologies = new TreeMap<String, Subtopology>();
        value.subtopologies().forEach(part -> subtopologies.put(part.subtopologyId(), part));
        return new StreamsTopology(value.epoch(), subtopologies);
    }

    public StreamsGroupTopologyValue value() {
        return new StreamsGroupTopologyValue().setEpoch(epoch).setSubtopologies(List.copyOf(subtopologies.values()));
    }

    // ---- out of a heartbeat ----

    /// @throws ApiException INVALID_REQUEST or STREAMS_INVALID_TOPOLOGY
    public static StreamsTopology of(StreamsGroupHeartbeatRequestData.Topology said) {
        if (said.epoch() < 0) {
            throw new ApiException(
                    Errors.STREAMS_INVALID_TOPOLOGY_EPOCH, "There is no topology epoch " + said.epoch() + ".");
        }
        var subtopologies = new TreeMap<String, Subtopology>();
        for (var part : said.subtopologies()) {
            if (!part.sourceTopicRegex().isEmpty()) {
                throw new ApiException(
                        Errors.INVALID_REQUEST, "Source topics must be named: regular expressions are not supported.");
            }
            var subtopology = subtopology(part);
            requireSound(subtopology);
            if (subtopologies.put(part.subtopologyId(), subtopology) != null) {
                throw invalid("Two subtopologies are called " + part.subtopologyId() + ".");
            }
        }
        return new StreamsTopology(said.epoch(), subtopologies);
    }

    private static Subtopology subtopology(StreamsGroupHeartbeatRequestData.Subtopology said) {
        return new Subtopology()
                .setSubtopologyId(said.subtopologyId())
                .setSourceTopics(List.copyOf(said.sourceTopics()))
                .setStateChangelogTopics(topics(said.stateChangelogTopics()))
                .setRepartitionSinkTopics(List.copyOf(said.repartitionSinkTopics()))
                .setRepartitionSourceTopics(topics(said.repartitionSourceTopics()))
                .setCopartitionGroups(said.copartitionGroups().stream()
                        .map(group -> new CopartitionGroup()
                                .setSourceTopics(List.copyOf(group.sourceTopics()))
                                .setSourceTopicRegex(List.copyOf(group.sourceTopicRegex()))
                                .setRepartitionSourceTopics(List.copyOf(group.repartitionSourceTopics())))
                        .toList());
    }

    private static List<TopicInfo> topics(List<StreamsGroupHeartbeatRequestData.TopicInfo> said) {
        return said.stream()
                .map(topic -> new TopicInfo()
                        .setName(topic.name())
                        .setPartitions(topic.partitions())
                        .setReplicationFactor(topic.replicationFactor())
                        .setTopicConfigs(topic.topicConfigs().stream()
                                .map(config ->
                                        new TopicConfig().setKey(config.key()).setValue(config.value()))
                                .toList()))
                .toList();
    }

    private static void requireSound(Subtopology part) {
        for (var topic : part.stateChangelogTopics()) {
            if (topic.partitions() != 0) {
                throw invalid(
                        "Changelog topic " + topic.name() + " gets as many partitions as its subtopology has tasks;"
                                + " the request asks for " + topic.partitions() + ".");
            }
        }
        for (var topic : part.repartitionSourceTopics()) {
            if (topic.partitions() < 0) {
                throw invalid(
                        "Repartition topic " + topic.name() + " cannot have " + topic.partitions() + " partitions.");
            }
        }
        if (part.sourceTopics().isEmpty() && part.repartitionSourceTopics().isEmpty()) {
            throw invalid("Subtopology " + part.subtopologyId() + " reads no topic.");
        }
        for (var group : part.copartitionGroups()) {
            if (!areWithin(group.sourceTopics(), part.sourceTopics())
                    || !areWithin(group.repartitionSourceTopics(), part.repartitionSourceTopics())) {
                throw invalid("A copartition group of subtopology " + part.subtopologyId()
                        + " names topics that the subtopology does not have.");
            }
        }
    }

    private static boolean areWithin(List<Short> places, Collection<?> topics) {
        return places.stream().allMatch(place -> place >= 0 && place < topics.size());
    }

    static ApiException invalid(String message) {
        return new ApiException(Errors.STREAMS_INVALID_TOPOLOGY, message);
    }

    // ---- questions ----

    /// Every topic that its tasks need.
    public Set<String> requiredTopics() {
        var topics = new TreeSet<String>();
        for (var part : subtopologies.values()) {
            inputs(part).forEach(topics::add);
            part.stateChangelogTopics().forEach(topic -> topics.add(topic.name()));
        }
        return topics;
    }

    /// The topics that the part reads.
    public static Stream<String> inputs(Subtopology part) {
        return Stream.concat(
                part.sourceTopics().stream(),
                part.repartitionSourceTopics().stream().map(TopicInfo::name));
    }

    /// The part that reads the topic, or null if none does.
    public @Nullable String reader(String topic) {
        for (var part : subtopologies.values()) {
            if (inputs(part).anyMatch(topic::equals)) {
                return part.subtopologyId();
            }
        }
        return null;
    }
}
