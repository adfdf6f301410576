package io.moldau.metadata.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.metadata.partition.LogPosition.EpochEnd;
import io.moldau.testing.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/// Leaders append, replicate and commit at random. Between them, unclean leaders that lack committed records are
/// elected and append nothing. High watermarks are lost at any time. The best log always has every committed record.
class LogRankingPropertyTest {

    private static final int HISTORIES_PER_SEED = 300;
    private static final int LEADERS = 12;

    private static final class Replica {
        /// The epoch of the record at each offset.
        final List<Integer> records = new ArrayList<>();

        int emptyEpoch = -1;
        int highWatermark;

        boolean startsWith(List<Integer> prefix) {
            return Collections.indexOfSubList(records, prefix) == 0;
        }

        void follow(Replica leader, int upTo) {
            int end = upTo;
            while (end < leader.records.size() && startsWith(leader.records.subList(0, end + 1))) {
                end++;
            }
            if (!records.equals(leader.records.subList(0, end))) {
                records.clear();
                records.addAll(leader.records.subList(0, end));
                emptyEpoch = -1;
            }
        }

        LogPosition position(SplittableRandom random) {
            int known = random.nextBoolean() ? highWatermark : random.nextInt(highWatermark + 1);
            var ends = new ArrayList<EpochEnd>();
            for (int end = records.size(); end > 0 && (ends.isEmpty() || end > known); ) {
                int epoch = records.get(end - 1);
                ends.addFirst(new EpochEnd(epoch, end));
                end = records.indexOf(epoch);
            }
            int lastEpoch = Math.max(emptyEpoch, records.isEmpty() ? -1 : records.getLast());
            return new LogPosition(lastEpoch, records.size(), known, ends);
        }
    }

    @Seeds(count = 12)
    void theBestLogHasEveryCommittedRecord(long seed) {
        var random = new SplittableRandom(seed);
        for (int i = 0; i < HISTORIES_PER_SEED; i++) {
            List<Replica> replicas =
                    Stream.generate(Replica::new).limit(random.nextInt(2, 6)).toList();
            var committed = new ArrayList<Integer>();
            for (int epoch = 0; epoch < LEADERS; epoch++) {
                Replica leader = replicas.get(random.nextInt(replicas.size()));
                if (leader.startsWith(committed)) {
                    lead(leader, epoch, replicas, committed, random);
                } else if (Collections.indexOfSubList(committed, leader.records) == 0) {
                    leader.emptyEpoch = epoch;
                    leader.highWatermark = leader.records.size();
                }
                Map<Integer, LogPosition> positions = new HashMap<>();
                replicas.forEach(it -> positions.put(positions.size(), it.position(random)));

                assertThat(LogRanking.best(positions, _ -> true))
                        .as("committed %s, reported %s", committed, positions)
                        .isNotEmpty()
                        .allMatch(id -> replicas.get(id).startsWith(committed));
            }
        }
    }

    private static void lead(
            Replica leader, int epoch, List<Replica> replicas, List<Integer> committed, SplittableRandom random) {
        if (leader.highWatermark < leader.records.size()) {
            leader.emptyEpoch = epoch;
        }
        leader.records.addAll(Collections.nCopies(random.nextBoolean() ? 0 : random.nextInt(1, 4), epoch));
        if (random.nextBoolean()) {
            committed.clear();
            committed.addAll(leader.records);
            leader.highWatermark = committed.size();
        }
        for (Replica follower : replicas) {
            if (follower != leader && random.nextInt(3) == 0) {
                follower.follow(leader, random.nextInt(leader.records.size() + 1));
                follower.highWatermark = Math.min(leader.highWatermark, follower.records.size());
            }
        }
    }
}
