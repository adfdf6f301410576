package io.moldau.broker.coordinator.group.assignor;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Uuid;
import io.moldau.testing.Seeds;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SimpleAssignorTest {

    private final SimpleAssignor simple = new SimpleAssignor();
    private final org.apache.kafka.coordinator.group.assignor.SimpleAssignor reference =
            new org.apache.kafka.coordinator.group.assignor.SimpleAssignor();

    private static Map<Uuid, Set<Integer>> all(AssignorCase it) {
        return it.topics().stream()
                .collect(Collectors.toMap(
                        topic -> topic,
                        topic -> IntStream.range(0, it.partitionCount(topic))
                                .boxed()
                                .collect(Collectors.toSet())));
    }

    @Test
    void membersShareWhatThereIsTooLittleOf() {
        var it = new AssignorCase(List.of());
        var topic = it.topic(2);
        for (int member = 0; member < 5; member++) {
            it.join(Set.of(topic));
        }
        var assignment = simple.assign(it.spec(), all(it));
        assertThat(AssignorCase.loads(assignment)).containsExactly(1, 1, 1, 1, 2);
        assertThat(readers(assignment).values()).containsExactlyInAnyOrder(3L, 3L);
    }

    @Test
    void nobodyReadsWhatHasNoState() {
        var it = new AssignorCase(List.of());
        var topic = it.topic(4);
        var one = it.join(Set.of(topic));
        it.adopt(Map.of(one, Map.of(topic, Set.of(0, 3))));
        assertThat(simple.assign(it.spec(), Map.of())).isEqualTo(Map.of(one, Map.of()));
        assertThat(simple.assign(it.spec(), Map.of(topic, Set.of(2, 3))))
                .isEqualTo(Map.of(one, Map.of(topic, Set.of(2, 3))));
    }

    @Test
    void whoJoinsTakesNoMoreThanItsShare() {
        var it = new AssignorCase(List.of());
        var topic = it.topic(6);
        var one = it.join(Set.of(topic));
        it.join(Set.of(topic));
        it.adopt(simple.assign(it.spec(), all(it)));
        it.join(Set.of(topic));
        var assignment = simple.assign(it.spec(), all(it));
        assertThat(AssignorCase.loads(assignment)).containsExactly(2, 2, 2);
        assertThat(it.moved(assignment)).isEqualTo(2);
        assertThat(assignment).containsKey(one);
    }

    private record Place(Uuid topic, int partition) {}

    private static Map<Place, Long> readers(Map<String, Map<Uuid, Set<Integer>>> assignment) {
        return assignment.values().stream()
                .flatMap(topics -> topics.entrySet().stream())
                .flatMap(topic -> topic.getValue().stream().map(partition -> new Place(topic.getKey(), partition)))
                .collect(Collectors.groupingBy(place -> place, Collectors.counting()));
    }

    /// Everything is read, by members that may.
    @Seeds(count = 200)
    void asTheReference(long seed) {
        var random = new SplittableRandom(seed);
        boolean alike = random.nextBoolean();
        var it = AssignorCase.random(random, 4, 12, 9, alike, false);
        for (int round = 0; round < 8; round++) {
            var ours = simple.assign(it.spec(), all(it));
            assertThat(ours).as("same for the same input").isEqualTo(simple.assign(it.spec(), all(it)));
            assertThat(ours.keySet()).isEqualTo(it.members().keySet());
            var subscribed = new TreeSet<Uuid>();
            it.members().forEach((id, member) -> {
                subscribed.addAll(member.topics());
                assertThat(member.topics())
                        .containsAll(ours.getOrDefault(id, Map.of()).keySet());
            });
            var expected = new HashSet<Place>();
            subscribed.forEach(topic -> IntStream.range(0, it.partitionCount(topic))
                    .forEach(partition -> expected.add(new Place(topic, partition))));
            assertThat(readers(ours).keySet()).isEqualTo(expected);
            var theirs = it.ask(reference);
            theirs.forEach((id, topics) ->
                    topics.keySet().retainAll(it.members().get(id) == null ? Set.of() : subscriptions(it, id)));
            boolean pooled = alike && subscribed.size() > 1;
            assertThat(pooled ? loads(ours) : ours).isEqualTo(pooled ? loads(theirs) : theirs);
            it.adopt(ours);
            it.change(random, alike);
        }
    }

    /// Of how many partitions each member has. Which they are depends in the reference on where its hash tables put
    /// the topics' ids, as soon as partitions of several topics are shared together.
    private static Map<String, Integer> loads(Map<String, Map<Uuid, Set<Integer>>> assignment) {
        return assignment.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey,
                        member -> member.getValue().values().stream()
                                .mapToInt(Set::size)
                                .sum()));
    }

    private static Set<Uuid> subscriptions(AssignorCase it, String member) {
        var known = it.members().get(member);
        return known == null ? Set.of() : known.topics();
    }
}
