package io.moldau.log.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.LogFixture;
import io.moldau.log.PartitionLog;
import io.moldau.log.segment.LogSegment;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.log.storage.SimulatedStorage.Unforced;
import io.moldau.testing.MockTime;
import io.moldau.testing.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;

/// A log knows the last sequence of each producer, also when its batches are only in a tier. Otherwise a retry would be
/// appended twice.
class ProducerHistoryTest {

    @Seeds(count = 1000)
    void producersOutliveTruncationsDeletionsAndRestarts(long seed) throws IOException {
        new History(seed).run();
    }

    private static final class History {
        private final MockTime time = new MockTime();
        private final Random random;
        private final SimulatedStorage storage;
        private final LogFixture fixture;

        /// The producer of each offset.
        private final List<Long> producers = new ArrayList<>();

        private final List<String> steps = new ArrayList<>();

        History(long seed) {
            random = new Random(seed);
            storage = new SimulatedStorage(time, new Random(seed));
            fixture = new LogFixture(storage, Path.of("/data"), time);
        }

        void run() throws IOException {
            for (int i = 0; i < 40; i++) {
                steps.add(step(fixture.log()));

                var expected = new TreeMap<Long, Integer>();
                producers.forEach(id -> expected.merge(id, 0, (last, _) -> last + 1));
                var known = new TreeMap<Long, Integer>();
                fixture.log().activeProducers().forEach(it -> known.put(it.producerId(), it.lastSequence()));
                assertThat(known).as("after %s", steps).isEqualTo(expected);
            }
        }

        private String step(PartitionLog log) throws IOException {
            return switch (random.nextInt(21)) {
                case 0, 1, 2, 3 -> {
                    log.roll();
                    yield "roll";
                }
                case 4, 5 -> truncate(log);
                case 6, 7 -> deleteSegments(log);
                case 8 -> {
                    log.deleteDoomedFiles(time.milliseconds() + 1_000_000);
                    yield "delete files";
                }
                case 9 -> {
                    fixture.dirs().close();
                    yield reopen("restart");
                }
                case 10 -> {
                    storage.killProcess();
                    yield reopen("kill");
                }
                case 11 -> {
                    log.flushInactive();
                    yield "flush inactive";
                }
                case 12 -> {
                    log.flushRecords();
                    yield "flush records";
                }
                case 13 -> {
                    storage.cutPower(random.nextBoolean() ? Unforced.LOST : Unforced.RANDOM);
                    reopen("power loss");
                    long end = fixture.log().logEndOffset();
                    producers.subList((int) end, producers.size()).clear();
                    yield "power loss, end " + end;
                }
                default -> append();
            };
        }

        private String append() {
            long id = 1 + random.nextInt(12);
            fixture.append(fixture.producerBatch(id, 0, Collections.frequency(producers, id), 1));
            producers.add(id);
            return "append " + id;
        }

        private String truncate(PartitionLog log) {
            long end = random.nextLong(log.view().localLogStartOffset(), log.logEndOffset() + 1);
            log.truncateTo(end);
            producers.subList((int) end, producers.size()).clear();
            return "truncate " + end;
        }

        private String deleteSegments(PartitionLog log) throws IOException {
            long start;
            try (var pinned = log.pinSegments()) {
                if (pinned == null) {
                    return "no segments";
                }
                List<LogSegment> segments = pinned.segments();
                start = segments.get(random.nextInt(segments.size())).baseOffset();
            }
            log.setHighWatermark(log.logEndOffset());
            log.advanceLogStartOffset(start);
            log.deleteOldSegments(time.milliseconds());
            return "start " + start;
        }

        private String reopen(String step) throws IOException {
            fixture.reopen().open();
            return step;
        }
    }
}
