package io.moldau.broker.coordinator.group.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.group.streams.StickyTaskAssignor.Member;
import io.moldau.testing.Seeds;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class StickyTaskAssignorTest {

    private static Member fresh(String processId) {
        return new Member(processId, Tasks.NONE, Map.of());
    }

    private static SortedMap<String, TopicPlan.Part> parts(int stateless, int stateful) {
        return new TreeMap<>(
                Map.of("0", new TopicPlan.Part(stateless, false), "1", new TopicPlan.Part(stateful, true)));
    }

    @Test
    void nobodyGetsNothing() {
        assertThat(StickyTaskAssignor.assign(Map.of(), parts(3, 3), 1)).isEmpty();
    }

    @Test
    void standbyTasksAreCopiesOfStateElsewhere() {
        var assigned = StickyTaskAssignor.assign(Map.of("a", fresh("p"), "b", fresh("q")), parts(2, 2), 1);
        assertThat(assigned.values()).allSatisfy(tasks -> {
            assertThat(tasks.active()).hasSize(2);
            assertThat(tasks.standby())
                    .hasSize(1)
                    .allMatch(task -> task.subtopology().equals("1"));
            assertThat(tasks.standby()).doesNotContainAnyElementsOf(tasks.active());
        });
    }

    @Test
    void aSingleProcessHasNoRoomForCopies() {
        var assigned = StickyTaskAssignor.assign(Map.of("a", fresh("p"), "b", fresh("p")), parts(0, 4), 1);
        assertThat(assigned.values()).allMatch(tasks -> tasks.standby().isEmpty());
    }

    /// The state is on its disk, whatever it is called now.
    @Test
    void whoComesBackUnderAnotherIdHasItsTasksBack() {
        var task = new TaskId("1", 1);
        var assigned = StickyTaskAssignor.assign(
                Map.of("a", fresh("p"), "b", new Member("q", Tasks.NONE, Map.of(task, 100L))), parts(0, 2), 0);
        assertThat(assigned.get("b"))
                .isNotNull()
                .satisfies(tasks -> assertThat(tasks.active()).containsExactly(task));
    }

    @Seeds(count = 300)
    void everyTaskRunsOnceAndMembersHaveEquallyMany(long seed) {
        var random = new SplittableRandom(seed);
        var parts = parts(random.nextInt(12), 1 + random.nextInt(12));
        int standby = random.nextInt(3);
        int processes = 1 + random.nextInt(4);
        var members = new HashMap<String, Member>();
        for (int i = 0; i < processes; i++) {
            members.put("m" + i, fresh("p" + i));
        }
        for (int round = 0; round < 5; round++) {
            var assigned = StickyTaskAssignor.assign(members, parts, standby);
            check(assigned, members, parts, standby);
            var again = StickyTaskAssignor.assign(known(members, assigned), parts, standby);
            assertThat(again)
                    .allSatisfy((id, tasks) -> assertThat(tasks.active())
                            .as("the same members go on with what they run")
                            .isEqualTo(Objects.requireNonNull(assigned.get(id)).active()));
            members.clear();
            members.putAll(known(assigned));
            if (members.size() > 1 && random.nextBoolean()) {
                members.remove(members.keySet().iterator().next());
            } else {
                members.put("new" + round, fresh("new" + round));
            }
        }
    }

    private static Map<String, Member> known(Map<String, Member> members, Map<String, Tasks> assigned) {
        var known = new HashMap<String, Member>();
        members.forEach((id, member) ->
                known.put(id, new Member(member.processId(), assigned.getOrDefault(id, Tasks.NONE), Map.of())));
        return known;
    }

    /// Each in a process of its own, called as the member.
    private static Map<String, Member> known(Map<String, Tasks> assigned) {
        var known = new HashMap<String, Member>();
        assigned.forEach((id, tasks) -> known.put(id, new Member(id, tasks, Map.of())));
        return known;
    }

    private static void check(
            Map<String, Tasks> assigned,
            Map<String, Member> members,
            SortedMap<String, TopicPlan.Part> parts,
            int standby) {
        var active = new TreeSet<TaskId>();
        var copies = new HashMap<TaskId, Integer>();
        int most = 0;
        int fewest = Integer.MAX_VALUE;
        for (var tasks : assigned.values()) {
            for (var task : tasks.active()) {
                assertThat(active.add(task)).as("%s runs once", task).isTrue();
            }
            var twice = new HashSet<>(tasks.active());
            twice.retainAll(tasks.standby());
            assertThat(twice).isEmpty();
            tasks.standby().forEach(task -> copies.merge(task, 1, Integer::sum));
            most = Math.max(most, tasks.active().size());
            fewest = Math.min(fewest, tasks.active().size());
        }
        assertThat(assigned.keySet()).isEqualTo(members.keySet());
        assertThat(active)
                .hasSize(parts.values().stream().mapToInt(TopicPlan.Part::tasks).sum());
        assertThat(most - fewest).as("%s", assigned).isLessThanOrEqualTo(1);
        int room = Math.min(standby, members.size() - 1);
        for (int partition = 0;
                partition < Objects.requireNonNull(parts.get("1")).tasks();
                partition++) {
            assertThat(copies.getOrDefault(new TaskId("1", partition), 0)).isEqualTo(room);
        }
    }
}
