package io.moldau.metadata.quorum.ratis;

import static io.moldau.metadata.quorum.ratis.OperatedQuorum.A_WHILE;
import static io.moldau.metadata.quorum.ratis.OperatedQuorum.IDS;
import static io.moldau.metadata.quorum.ratis.OperatedQuorum.MACHINES;
import static io.moldau.metadata.quorum.ratis.OperatedQuorum.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.quorum.Voter;
import io.moldau.metadata.quorum.ratis.OperatedQuorum.Member;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/// Three fixed voters become dynamic, grow and shrink while controllers stop and one loses its disk, drawn by a seed.
/// The seed fixes the steps, not the timing. Any change may be refused or interrupted.
///
/// The rules that it checks:
///  * a term has one leader, and no leader lacks an acknowledged change;
///  * once all run, the quorum works without an operator: every voter has every change, and every other controller
///    knows that it is no voter.
final class MembershipDay {

    private static final int STEPS = 12;
    private static final long CHANGE_TIMEOUT_MS = 3000;

    private enum Step {
        STOP,
        START_ALL,
        RESTART,
        ADD,
        REMOVE,
        /// The leader or the voter concerned stops in the middle of a change.
        INTERRUPTED_ADD,
        INTERRUPTED_REMOVE,
        NEW_DISK
    }

    private final OperatedQuorum quorum;
    private final SplittableRandom random;
    private final List<String> story = new ArrayList<>();
    private final List<String> acknowledged = new ArrayList<>(List.of("founded"));
    private final Map<Integer, Integer> leaders = new HashMap<>();
    private final Set<Integer> stillFixed = new HashSet<>(IDS);
    private boolean lostDisk;

    MembershipDay(OperatedQuorum quorum, long seed) {
        this.quorum = quorum;
        this.random = new SplittableRandom(seed);
    }

    void run() throws Exception {
        try {
            quorum.founded();
            convert();
            for (int step = 0; step < STEPS; step++) {
                apply(Step.values()[random.nextInt(Step.values().length)]);
                tryWrite();
            }
            settle();
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + ", after " + story, e);
        }
    }

    /// In any order and in groups of any size, with attempts to grow in between.
    private void convert() throws Exception {
        List<Integer> left = new ArrayList<>(IDS);
        Collections.shuffle(left, random);
        quorum.startDynamic(4);
        while (!left.isEmpty()) {
            List<Integer> group = List.copyOf(left.subList(0, 1 + random.nextInt(left.size())));
            story.add("convert " + group);
            quorum.stop(group);
            left.removeAll(group);
            stillFixed.removeAll(group);
            startAll();
            quorum.awaitLeader();
            tryWrite();
        }
    }

    private void apply(Step step) throws Exception {
        // Drawn whatever the step, so that timing never changes what a seed draws next.
        int id = MACHINES.get(random.nextInt(MACHINES.size()));
        boolean leaderStops = random.nextBoolean();
        long entries = random.nextInt(3);
        story.add(step + " " + id);
        switch (step) {
            case STOP -> quorum.stop(List.of(id));
            case START_ALL -> startAll();
            case RESTART -> {
                quorum.stop(List.of(id));
                quorum.startDynamic(id);
            }
            case ADD, REMOVE ->
                change(step == Step.ADD, id)
                        .handle((_, refusal) -> story.add(refusal == null ? "done" : "refused"))
                        .join();
            case INTERRUPTED_ADD, INTERRUPTED_REMOVE -> {
                Member leader = quorum.leader().orElse(null);
                if (leader != null) {
                    long end = leader.quorum.describe().highWatermark() + entries;
                    CompletableFuture<Void> change = change(step == Step.INTERRUPTED_ADD, id);
                    within(
                            A_WHILE,
                            () -> change.isDone() || leader.quorum.describe().highWatermark() >= end);
                    quorum.stop(List.of(leaderStops ? leader.id : id));
                }
            }
            case NEW_DISK -> newDisk(id);
        }
    }

    private CompletableFuture<Void> change(boolean add, int id) {
        Member leader = quorum.leader().orElse(null);
        if (leader == null) {
            return CompletableFuture.failedFuture(new IllegalStateException("no leader"));
        }
        if (add) {
            return leader.quorum.addVoter(quorum.asNewVoter(id), CHANGE_TIMEOUT_MS);
        }
        List<Voter> voters = leader.quorum.state().voters();
        Optional<Voter> voter = voters.stream().filter(it -> it.nodeId() == id).findFirst();
        // With fewer than three, the lost disk would be a lost majority.
        return voter.isEmpty() || voters.size() <= IDS.size()
                ? CompletableFuture.failedFuture(new IllegalStateException("not to be removed"))
                : leader.quorum.removeVoter(id, voter.get().directoryId(), CHANGE_TIMEOUT_MS);
    }

    private void newDisk(int id) throws Exception {
        if (!lostDisk) {
            lostDisk = true;
            quorum.stop(List.of(id));
            quorum.wipe(List.of(id));
            quorum.startDynamic(id);
        }
    }

    private void startAll() throws Exception {
        for (int id : MACHINES) {
            if (!quorum.runs(id) && !stillFixed.contains(id)) {
                quorum.startDynamic(id);
            }
        }
    }

    private void tryWrite() throws Exception {
        String key = "change-" + story.size() + ".";
        within(A_WHILE, () -> quorum.leader().isPresent());
        Member leader = quorum.leader().orElse(null);
        if (leader != null && quorum.tryWrite(leader, key, A_WHILE)) {
            assertThat(acknowledged).as("changes at leader %d", leader.id).allMatch(leader::has);
            acknowledged.add(key);
            var state = leader.quorum.state();
            if (state.leading()) {
                assertThat(leaders.computeIfAbsent(state.epoch(), _ -> leader.id))
                        .as("the leader of term %d", state.epoch())
                        .isEqualTo(leader.id);
            }
        }
    }

    private void settle() throws Exception {
        story.add("all start");
        startAll();
        quorum.write("last");
        acknowledged.add("last");
        quorum.await("every controller to know its place", () -> {
            List<Voter> voters = quorum.leader()
                    .map(leader -> leader.quorum.state().voters())
                    .orElse(List.of());
            return !voters.isEmpty()
                    && quorum.running().stream()
                            .allMatch(member -> voters.stream()
                                            .anyMatch(voter -> voter.key().equals(member.key()))
                                    ? member.isReady() && acknowledged.stream().allMatch(member::has)
                                    : member.quorum.isObserver());
        });
    }
}
