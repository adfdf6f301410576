package io.moldau.metadata.quorum.ratis;

import static io.moldau.metadata.quorum.ratis.OperatedQuorum.A_WHILE;
import static io.moldau.metadata.quorum.ratis.OperatedQuorum.IDS;
import static io.moldau.metadata.quorum.ratis.OperatedQuorum.holds;
import static io.moldau.metadata.quorum.ratis.OperatedQuorum.within;

import io.moldau.metadata.quorum.admission.AdmissionFiles;
import io.moldau.metadata.quorum.admission.OperatorOrder;
import io.moldau.metadata.quorum.ratis.OperatedQuorum.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;

/// Faults of an operator, drawn by a seed, against an [OperatedQuorum]. The seed fixes the faults, not the timing.
///
/// The rules that it checks:
///  * no acknowledged change leaves a disk, unless the operator removes it;
///  * nothing is acknowledged that only the leader has fsynced;
///  * no leader lacks an acknowledged change that is on some disk. After a restore that cannot be prevented; then the
///    voter that has the change must report a hazard or keep a copy;
///  * in the end every controller serves, or says why not.
///
/// Public, and asked through types of the JDK, because [PlantedQuorumBug] loads it a second time.
public final class OperatorDay implements Callable<Optional<String>> {

    private static final int STEPS = 5;

    private enum Fault {
        ABSENT,
        RETURN,
        WIPE,
        WIPE_SEVERAL,
        RESTORE,
        DISK_HANGS,
        MOVE
    }

    private static final class Violation extends Exception {
        private static final long serialVersionUID = 1;

        Violation(String message) {
            super(message);
        }
    }

    private final OperatedQuorum quorum;
    private final Random random;
    private final List<String> story = new ArrayList<>();
    private final List<String> acknowledged = new ArrayList<>();
    /// The acknowledged changes that each disk had at the last look.
    private final Map<Integer, Set<String>> onDisk = new HashMap<>();

    private boolean restored;
    private int writes;

    public OperatorDay(Path root, long seed) {
        this.quorum = new OperatedQuorum(root);
        this.random = new Random(new SplittableRandom(seed).nextLong());
    }

    /// The rule that was broken, and how; empty if none was.
    @Override
    public Optional<String> call() throws Exception {
        try (quorum) {
            quorum.founded();
            acknowledged.add("founded");
            backUp(IDS);
            tryWrite();
            for (int step = 0; step < STEPS; step++) {
                apply(Fault.values()[random.nextInt(Fault.values().length)]);
                tryWrite();
                checkDisks();
            }
            recover();
            return Optional.empty();
        } catch (Violation e) {
            return Optional.of(e.getMessage() + ", after " + story);
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + ", after " + story, e);
        }
    }

    private void apply(Fault fault) throws Exception {
        // Drawn whatever the fault, so that timing never changes what a seed draws next.
        List<Integer> drawn = new ArrayList<>(IDS);
        Collections.shuffle(drawn, random);
        boolean more = random.nextBoolean();
        List<Integer> one = drawn.subList(0, 1);
        List<Integer> two = drawn.subList(0, 2);
        story.add(fault + (more ? "+" : "") + drawn);
        switch (fault) {
            case ABSENT -> quorum.stop(one);
            case RETURN -> {
                if (more) {
                    backUp(one);
                }
                quorum.start(IDS);
            }
            case WIPE -> wipe(one, more ? two : one);
            case WIPE_SEVERAL -> wipe(two, more ? drawn : two);
            case RESTORE -> restore(more ? two : one);
            case DISK_HANGS -> hangFollower(drawn, more);
            case MOVE -> {
                quorum.stop(IDS);
                quorum.move(more ? drawn : one);
                quorum.start(IDS);
            }
        }
    }

    private void backUp(List<Integer> ids) throws IOException {
        quorum.stop(ids);
        for (int id : ids) {
            quorum.backUp(id);
        }
        quorum.start(ids);
    }

    /// @param stopped these go down; those of them that are not wiped stay away
    private void wipe(List<Integer> ids, List<Integer> stopped) throws Exception {
        quorum.stop(stopped);
        checkDisks();
        quorum.wipe(ids);
        ids.forEach(onDisk::remove);
        checkDisks();
        quorum.start(IDS.stream()
                .filter(id -> ids.contains(id) || !stopped.contains(id))
                .toList());
    }

    private void restore(List<Integer> ids) throws Exception {
        quorum.stop(ids);
        checkDisks();
        for (int id : ids) {
            quorum.restore(id);
            onDisk.remove(id);
        }
        restored = true;
        quorum.start(ids);
    }

    /// @param alone the other follower is stopped
    private void hangFollower(List<Integer> drawn, boolean alone) throws Exception {
        Member leader = quorum.leader().orElse(null);
        if (leader == null) {
            return;
        }
        String newest = acknowledged.isEmpty() ? "" : acknowledged.getLast();
        List<Member> followers = quorum.running().stream()
                .filter(member -> member.id != leader.id)
                .sorted(Comparator.comparingInt(member -> drawn.indexOf(member.id)))
                .toList();
        if (followers.isEmpty() || !within(A_WHILE, () -> followers.getFirst().has(newest))) {
            return;
        }
        SickDisk disk = SickDisk.under(followers.getFirst().log());
        if (alone) {
            quorum.stop(followers.stream().skip(1).map(member -> member.id).toList());
        }
        disk.hang();
        try {
            if (tryWrite() && disk.isHanging() && quorum.running().size() == 2) {
                throw new Violation("a change was acknowledged that only the leader has fsynced");
            }
        } finally {
            disk.resume();
        }
    }

    private boolean tryWrite() throws Exception {
        String key = "change-" + writes++ + ".";
        within(A_WHILE, () -> quorum.leader().isPresent());
        Member leader = quorum.leader().orElse(null);
        if (leader == null || !quorum.tryWrite(leader, key, A_WHILE)) {
            return false;
        }
        Optional<String> missing =
                acknowledged.stream().filter(old -> !leader.has(old)).findFirst();
        if (missing.isPresent() && !restored) {
            throw new Violation("voter " + leader.id + " leads without the acknowledged " + missing.get());
        }
        acknowledged.add(key);
        return true;
    }

    /// Also forgets the changes that the operator has removed from every disk.
    private void checkDisks() throws IOException, Violation {
        for (int id : IDS) {
            Set<String> before = onDisk.computeIfAbsent(id, _ -> new HashSet<>());
            for (String key : acknowledged) {
                // Twice: entries are copied to a new file before they are truncated, which one look can miss.
                boolean seenAtOnce = holds(quorum.directory(id), key);
                if (seenAtOnce || holds(quorum.directory(id), key)) {
                    before.add(key);
                } else if (before.contains(key)) {
                    throw new Violation("voter " + id + " has destroyed the acknowledged " + key);
                }
            }
        }
        acknowledged.removeIf(key -> onDisk.values().stream().noneMatch(keys -> keys.contains(key)));
    }

    /// Starts all, and does what the messages say if a majority has lost its logs.
    private void recover() throws Exception {
        story.add("all start");
        quorum.start(IDS);
        awaitServingOrExplained();
        var recovering = new ArrayList<Integer>();
        for (int id : IDS) {
            if (new AdmissionFiles(quorum.directory(id)).isRecovering()) {
                recovering.add(id);
            }
        }
        if (recovering.size() > 1) {
            story.add("resume " + recovering);
            for (int id : recovering) {
                OperatorOrder.RESUME.leaveIn(quorum.directory(id));
            }
        }
        if (!restored) {
            quorum.awaitLeader();
            quorum.await("all to be ready", () -> quorum.running().stream().allMatch(Member::isReady));
        }
        tryWrite();
        checkDisks();
        checkNothingIsSilentlyMissing();
        if (!quorum.faults.faults().isEmpty()) {
            throw new Violation("a controller has failed: " + quorum.faults.faults());
        }
    }

    private void awaitServingOrExplained() throws InterruptedException {
        quorum.await(
                "each controller to serve or to say why not",
                () -> quorum.running().stream()
                        .allMatch(member -> member.hazards.blocksReadiness()
                                || (member.isReady() && quorum.leader().isPresent())));
    }

    private void checkNothingIsSilentlyMissing() throws Exception {
        for (String key : acknowledged) {
            List<Integer> holders = IDS.stream()
                    .filter(id -> onDisk.getOrDefault(id, Set.of()).contains(key))
                    .toList();
            boolean accountedFor = within(
                    OperatedQuorum.PATIENCE,
                    () -> quorum.leader().filter(leader -> leader.has(key)).isPresent()
                            || (restored && holders.stream().anyMatch(id -> reportsOrKeepsCopy(id, key))));
            if (!accountedFor) {
                throw new Violation(key + " is on the disks of " + holders + ", is not served, and nobody says so");
            }
        }
    }

    private boolean reportsOrKeepsCopy(int id, String key) {
        try {
            return quorum.member(id).hazards.blocksReadiness()
                    || holds(quorum.directory(id).resolve(TruncatedEntries.FOLDER), key);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
