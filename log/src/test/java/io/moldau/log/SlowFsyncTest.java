package io.moldau.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.log.storage.StalledFsyncs;
import io.moldau.testing.MockTime;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An append, which an event loop does, goes on while another thread waits for an fsync of the same log.
class SlowFsyncTest {
    @TempDir
    Path directory;

    private final MockTime time = new MockTime();
    private final StalledFsyncs fsyncs = new StalledFsyncs();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private LogFixture fixture;
    private PartitionLog log;

    @BeforeEach
    void open() {
        fixture = new LogFixture(fsyncs.storage(), directory, time);
        log = fixture.log();
        fixture.append(fixture.batch(10));
        log.setHighWatermark(10);
    }

    @AfterEach
    void close() {
        fsyncs.release();
        threads.close();
        fixture.dirs().close();
    }

    private CompletableFuture<Void> appendDuring(Runnable slow) throws Exception {
        fsyncs.stall();
        var running = CompletableFuture.runAsync(slow, threads);
        fsyncs.awaitStalled();
        assertThat(threads.submit(() -> fixture.append(fixture.batch(1))).get(10, TimeUnit.SECONDS))
                .isInstanceOf(AppendOutcome.Appended.class);
        return running;
    }

    @Test
    void whileRecordsAreDeleted() throws Exception {
        var deleting = appendDuring(() -> log.advanceLogStartOffset(5));
        assertThat(log.logStartOffset()).as("not before it is durable").isZero();
        fsyncs.release();
        deleting.join();
        assertThat(log.logStartOffset()).isEqualTo(5);
        assertThat(log.logEndOffset()).isEqualTo(11);
    }

    @Test
    void whileRetentionReplacesTheLastSegment() throws Exception {
        time.advanceMillis(2 * log.config().retentionMs());
        var deleting = appendDuring(() -> log.deleteOldSegments(time.milliseconds()));
        fsyncs.release();
        deleting.join();
        assertThat(LogFixture.records(log)).extracting(it -> it.offset()).containsExactly(10L);
    }
}
