package io.moldau.log.dir;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.Errors;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.common.memory.MemoryBudget;
import io.moldau.common.memory.MemoryShare;
import io.moldau.common.memory.MemoryUse;
import io.moldau.log.AppendOutcome;
import io.moldau.log.LogConfig;
import io.moldau.log.LogMetrics;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.producer.TransactionTerms;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.testing.MockTime;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProducerEvictionTest {
    private static final long MIN_IDLE_MS = 60_000;
    /// Its share holds 514 producers.
    private static final long SMALL_HEAP = 1 << 20;

    /// The monotonic clock overflows with its first step.
    private final MockTime time = new MockTime(1_700_000_000_000L, Long.MAX_VALUE);

    private final SimulatedStorage storage = new SimulatedStorage(time, new Random(3));
    private MemoryShare share = MemoryShare.unlimited(MemoryUse.PRODUCER_STATES);

    private LogDirs open(long heapBytes) throws IOException {
        var budget = new MemoryBudget(heapBytes, heapBytes);
        share = budget.share(MemoryUse.PRODUCER_STATES);
        var config = LogDirsConfig.defaults(new Random(1)).withMemory(budget, MIN_IDLE_MS);
        return LogDirs.open(List.of(Path.of("/data")), storage, time, config, LogMetrics.NONE);
    }

    private static PartitionLog log(LogDirs dirs, int number) {
        return dirs.getOrCreate(
                new TopicIdPartition(new Uuid(1, 2), new TopicPartition("t", number)), LogConfig.DEFAULTS);
    }

    /// With a time that makes the producer look idle to anybody who believes it.
    private AppendOutcome append(PartitionLog log, long producerId, int sequence, boolean transactional) {
        var batch = new BatchBuilder()
                .producer(producerId, (short) 0, sequence)
                .transactional(transactional)
                .append(time.milliseconds() - (producerId == 0 ? 10 * MIN_IDLE_MS : 0), null, new byte[1])
                .build();
        return log.appendAsLeader(batch, 1, AppendOrigin.CLIENT, time.milliseconds());
    }

    private void pass(LogDirs dirs, long ms) {
        time.advanceMillis(ms);
        dirs.runMaintenance(time.milliseconds());
    }

    @Test
    void newProducersAreRefusedUntilOthersHaveBeenIdleLongEnough() throws IOException {
        try (var dirs = open(SMALL_HEAP)) {
            var log = log(dirs, 0);
            append(log, 1, 0, true);
            int id = 2;
            append(log, 0, 0, false);
            while (append(log(dirs, id % 2), id, 0, false) instanceof AppendOutcome.Appended) {
                assertThat(++id).isLessThan(1000);
            }
            pass(dirs, MIN_IDLE_MS / 2);
            assertThat(append(log, id, 0, false)).isInstanceOfSatisfying(AppendOutcome.Rejected.class, it -> {
                assertThat(it.error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
                assertThat(it.message()).contains("producer states", "MOLDAU_HEAP");
            });
            assertThat(append(log, 0, 0, false)).isInstanceOf(AppendOutcome.Duplicate.class);
            assertThat(append(log, 0, 1, false)).isInstanceOf(AppendOutcome.Appended.class);

            pass(dirs, MIN_IDLE_MS / 2);
            assertThat(share.evictions()).isPositive();
            assertThat(append(log, id, 0, false)).isInstanceOf(AppendOutcome.Appended.class);
            assertThat(append(log, 0, 1, false)).as("not idle").isInstanceOf(AppendOutcome.Duplicate.class);
            assertThat(log.openTransactions()).isEqualTo(1);
            assertThat(log.mayKnowProducer(1)).as("in a transaction").isTrue();
        }
        assertThat(share.used()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRestartKeepsEveryActiveProducerWithOldTimestamps(boolean crash) throws IOException {
        long day = TimeUnit.DAYS.toMillis(1);
        long eventMs = time.milliseconds() - 2 * day;
        var dirs = open(64 * SMALL_HEAP);
        backfill(log(dirs, 0), 1_000, eventMs);
        pass(dirs, day - MIN_IDLE_MS);
        for (int id = 1; id <= 200; id++) {
            backfill(log(dirs, 0), id, eventMs);
        }
        if (crash) {
            storage.killProcess();
        } else {
            dirs.close();
        }
        time.advanceMillis(2 * MIN_IDLE_MS);

        try (var reopened = open(64 * SMALL_HEAP)) {
            log(reopened, 0);
            pass(reopened, TimeUnit.HOURS.toMillis(1));
            for (int id = 1; id <= 200; id++) {
                assertThat(backfill(log(reopened, 0), id, eventMs)).isInstanceOf(AppendOutcome.Duplicate.class);
            }
            assertThat(log(reopened, 0).producerCount())
                    .as("only a snapshot shows that the first one has expired")
                    .isEqualTo(crash ? 201 : 200);
        }
    }

    private AppendOutcome backfill(PartitionLog log, long producerId, long eventMs) {
        var batch = new BatchBuilder()
                .producer(producerId, (short) 0, 0)
                .append(eventMs, null, new byte[1])
                .build();
        return log.appendAsLeader(batch, 1, AppendOrigin.CLIENT, time.milliseconds());
    }

    @Test
    void aStepOfTheWallClockEvictsNobody() throws IOException {
        try (var dirs = open(SMALL_HEAP)) {
            for (int id = 1; id <= 500; id++) {
                append(log(dirs, 0), id, 0, false);
            }
            dirs.runMaintenance(time.milliseconds() + 10 * MIN_IDLE_MS);
            assertThat(log(dirs, 0).producerCount()).isEqualTo(500);
        }
    }

    @Test
    void verificationsThatNoBatchFollowsAreCountedAndEvicted() throws IOException {
        try (var dirs = open(SMALL_HEAP)) {
            for (int id = 1; id <= 950; id++) {
                log(dirs, 0).beginVerification(id, (short) 0, 0, TransactionTerms.NONE, time.milliseconds());
            }
            assertThat(share.used()).isGreaterThan(share.limit() * 4 / 5);
            for (int i = 0; i < 10; i++) {
                pass(dirs, 5000);
            }
            assertThat(share.used()).isZero();
        }
    }

    @Test
    void aLogThatWasNotUsedSinceTheStartKnowsOnlyItsOwnProducers() throws IOException {
        try (var dirs = open(SMALL_HEAP)) {
            append(log(dirs, 0), 1, 0, false);
        }
        try (var dirs = open(SMALL_HEAP)) {
            assertThat(log(dirs, 0).mayKnowProducer(2)).isFalse();
            assertThat(log(dirs, 0).mayKnowProducer(1)).isTrue();
        }
    }

    @Test
    void theLongestIdleGoFirst() throws IOException {
        try (var dirs = open(SMALL_HEAP)) {
            for (int id = 1; id <= 440; id++) {
                append(log(dirs, id % 2), id, 0, false);
                if (id % 110 == 0) {
                    pass(dirs, 2 * MIN_IDLE_MS);
                }
            }
            assertThat(share.evictions()).isEqualTo(110);
            assertThat(log(dirs, 0).mayKnowProducer(110)).isFalse();
            assertThat(log(dirs, 1).mayKnowProducer(111)).isTrue();
        }
    }

    @Test
    void activeProducersThatWereAdmittedAreNeverEvicted() throws IOException {
        try (var dirs = open(SMALL_HEAP)) {
            var log = log(dirs, 0);
            for (int sequence = 0; sequence < 12; sequence++) {
                for (int id = 1; id <= 400; id++) {
                    assertThat(append(log, id, sequence, false)).isInstanceOf(AppendOutcome.Appended.class);
                }
                pass(dirs, 3000);
                assertThat(share.used()).isLessThanOrEqualTo(share.limit());
            }
            assertThat(share.evictions()).isZero();
            for (int id = 1; id <= 400; id++) {
                for (int sequence = 7; sequence < 12; sequence++) {
                    assertThat(append(log, id, sequence, false)).isInstanceOf(AppendOutcome.Duplicate.class);
                }
            }
        }
    }

    @Test
    void aLogWithTenTimesTooManyProducersOpensWithTheNewest() throws IOException {
        int producers = 6000;
        try (var dirs = open(1L << 30)) {
            for (int id = 1; id <= producers; id++) {
                append(log(dirs, 0), id, 0, false);
            }
        }
        for (boolean withSnapshot : List.of(true, false)) {
            if (!withSnapshot) {
                storage.delete(Path.of("/data/t-0/%020d.snapshot".formatted(producers)));
            }
            try (var dirs = open(SMALL_HEAP)) {
                assertThat(append(log(dirs, 0), producers, 0, false)).isInstanceOf(AppendOutcome.Duplicate.class);
                assertThat(share.used()).isBetween(share.limit() / 2, share.limit() * 5 / 4);
            }
        }
    }
}
