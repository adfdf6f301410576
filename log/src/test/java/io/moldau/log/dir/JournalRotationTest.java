package io.moldau.log.dir;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.storage.NioLogStorage;
import io.moldau.log.storage.StalledFsyncs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalRotationTest {

    /// The first append to a log writes a note, on an event loop.
    @Test
    void notesAreTakenAndKeptWhileANewJournalIsFsynced(@TempDir Path directory) throws Exception {
        var fsyncs = new StalledFsyncs();
        var journal = LogDirJournal.empty(fsyncs.storage(), directory);
        journal.start();
        var partitions = new AtomicInteger();
        try (var threads = Executors.newCachedThreadPool()) {
            fsyncs.stall();
            try {
                var rotation = CompletableFuture.runAsync(() -> run(journal::start), threads);
                fsyncs.duringEach(rotation, () -> {
                    var partition = new TopicPartition("t", partitions.getAndIncrement());
                    assertThat(CompletableFuture.runAsync(
                                    () -> run(() -> journal.dirty(partition, new Uuid(1, 1))), threads))
                            .succeedsWithin(10, TimeUnit.SECONDS);
                });
                rotation.join();
            } finally {
                fsyncs.release();
            }
        }
        journal.abandon();
        var read = Objects.requireNonNull(LogDirJournal.read(fsyncs.storage(), directory, -1));
        assertThat(read.summaries()).isNotEmpty().hasSize(partitions.get());
    }

    private interface Step {
        void run() throws IOException;
    }

    private static void run(Step step) {
        try {
            step.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void partitionFoldersAreNotTakenForJournals(@TempDir Path directory) throws IOException {
        var storage = new NioLogStorage();
        Path folder = Files.createDirectory(directory.resolve("moldau-log-journal-events-0"));
        Files.createFile(folder.resolve("00000000000000000000.log"));
        Files.createDirectory(directory.resolve("moldau-log-journal--7"));
        for (int start = 0; start < 2; start++) {
            LogDirJournal.checkVersions(storage, directory);
            var opened = LogDirectory.open(storage, directory, _ -> {});
            opened.abandon(List.of());
            assertThat(opened.found())
                    .containsOnlyKeys(
                            new TopicPartition("moldau-log-journal-events", 0),
                            new TopicPartition("moldau-log-journal-", 7));
        }
    }
}
