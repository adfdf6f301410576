package io.moldau.broker.coordinator.group.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.coordinator.group.generated.StreamsGroupTopologyValue;
import io.moldau.broker.coordinator.group.generated.StreamsGroupTopologyValue.CopartitionGroup;
import io.moldau.broker.coordinator.group.generated.StreamsGroupTopologyValue.Subtopology;
import io.moldau.broker.coordinator.group.generated.StreamsGroupTopologyValue.TopicConfig;
import io.moldau.broker.coordinator.group.generated.StreamsGroupTopologyValue.TopicInfo;
import io.moldau.common.ApiException;
import io.moldau.wire.message.CreateTopicsRequestData.CreatableTopic;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// What a topology comes to, by the topics there are. The texts are those that the reference sends.
class TopicPlannerTest {

    private static Subtopology part(String id, String... sources) {
        return new Subtopology().setSubtopologyId(id).setSourceTopics(List.of(sources));
    }

    private static TopicInfo topic(String name, int partitions) {
        return new TopicInfo().setName(name).setPartitions(partitions);
    }

    private static TopicPlan plan(Map<String, Integer> existing, Subtopology... parts) {
        return TopicPlanner.plan(
                StreamsTopology.of(new StreamsGroupTopologyValue().setSubtopologies(List.of(parts))),
                name -> existing.getOrDefault(name, 0));
    }

    private static TopicPlan.Problem problem(TopicPlan plan) {
        return Objects.requireNonNull(plan.problem());
    }

    /// Words are counted: by their own key, so through a repartition topic, and with a changelog.
    private static Subtopology[] wordCount() {
        return new Subtopology[] {
            part("0", "lines").setRepartitionSinkTopics(List.of("words")),
            part("1")
                    .setRepartitionSourceTopics(List.of(topic("words", 0)))
                    .setStateChangelogTopics(List.of(topic("counts", 0)
                            .setReplicationFactor((short) 3)
                            .setTopicConfigs(List.of(
                                    new TopicConfig().setKey("cleanup.policy").setValue("compact")))))
        };
    }

    @Test
    void internalTopicsAreAsWideAsWhatFeedsThem() {
        var plan = plan(Map.of("lines", 4), wordCount());
        assertThat(plan.missing())
                .extracting(CreatableTopic::name, CreatableTopic::numPartitions, CreatableTopic::replicationFactor)
                .containsExactly(
                        org.assertj.core.api.Assertions.tuple("counts", 4, (short) 3),
                        org.assertj.core.api.Assertions.tuple("words", 4, (short) -1));
        assertThat(plan.missing().getFirst().configs()).singleElement().satisfies(config -> {
            assertThat(config.name()).isEqualTo("cleanup.policy");
            assertThat(config.value()).isEqualTo("compact");
        });
        assertThat(problem(plan))
                .isEqualTo(new TopicPlan.Problem(
                        StreamsStatus.MISSING_INTERNAL_TOPICS, "Internal topics are missing: counts, words"));
    }

    @Test
    void withAllTopicsThereAreTasks() {
        var plan = plan(Map.of("lines", 4, "words", 4, "counts", 4), wordCount());
        assertThat(plan.isReady()).isTrue();
        assertThat(plan.parts()).isEqualTo(Map.of("0", new TopicPlan.Part(4, false), "1", new TopicPlan.Part(4, true)));
    }

    @Test
    void missingSourcesAreNamed() {
        assertThat(problem(plan(Map.of(), part("0", "e", "d", "c", "b"), part("1", "a"))))
                .isEqualTo(new TopicPlan.Problem(
                        StreamsStatus.MISSING_SOURCE_TOPICS,
                        "Source topics are missing; create them: a, b, c and 2 more"));
    }

    @Test
    void anInternalTopicOfAnotherWidthIsWrong() {
        assertThat(problem(plan(Map.of("lines", 4, "words", 4, "counts", 3), wordCount())))
                .isEqualTo(new TopicPlan.Problem(
                        StreamsStatus.INCORRECTLY_PARTITIONED_TOPICS,
                        "Topic counts has 3 partitions, and the topology needs 4: reset the application, or restore the"
                                + " number."));
    }

    private static Subtopology join(TopicInfo repartitioned, String... sources) {
        return part("0", sources)
                .setRepartitionSourceTopics(List.of(repartitioned))
                .setCopartitionGroups(List.of(new CopartitionGroup()
                        .setSourceTopics(sources.length == 2 ? List.of((short) 0, (short) 1) : List.of((short) 0))
                        .setRepartitionSourceTopics(List.of((short) 0))));
    }

    private static final Subtopology FEEDER = part("1", "wide").setRepartitionSinkTopics(List.of("re"));

    @Test
    void aJoinedRepartitionTopicIsAsWideAsItsPartner() {
        var plan = plan(Map.of("a", 2, "wide", 9), join(topic("re", 0), "a"), FEEDER);
        assertThat(plan.internalPartitions()).isEqualTo(Map.of("re", 2));
    }

    @Test
    void joinedSourcesMustBeEquallyWide() {
        assertThat(problem(plan(Map.of("a", 2, "b", 3, "wide", 9), join(topic("re", 0), "a", "b"), FEEDER)))
                .isEqualTo(new TopicPlan.Problem(
                        StreamsStatus.INCORRECTLY_PARTITIONED_TOPICS,
                        "Co-partitioned topics must have the same number of partitions, and these do not: {a=2, b=3}"));
    }

    @Test
    void aNumberThatTheApplicationSaysMustFitToo() {
        assertThat(problem(plan(Map.of("a", 2, "wide", 9), join(topic("re", 5), "a"), FEEDER)))
                .isEqualTo(new TopicPlan.Problem(
                        StreamsStatus.INCORRECTLY_PARTITIONED_TOPICS,
                        "Repartition topic re is to have 5 partitions, and the topics it is joined with have 2."));
    }

    @Test
    void topologiesThatNoTopicsCouldServeAreRefused() {
        var loop = part("0").setRepartitionSourceTopics(List.of(topic("a", 0))).setRepartitionSinkTopics(List.of("a"));
        assertThatThrownBy(() -> plan(Map.of(), loop))
                .isInstanceOf(ApiException.class)
                .hasMessageContaining("in a cycle");
        var unfed = part("0").setRepartitionSourceTopics(List.of(topic("a", 0)));
        assertThatThrownBy(() -> plan(Map.of(), unfed))
                .isInstanceOf(ApiException.class)
                .hasMessageContaining("Nothing in the topology writes to its repartition topic");
    }
}
