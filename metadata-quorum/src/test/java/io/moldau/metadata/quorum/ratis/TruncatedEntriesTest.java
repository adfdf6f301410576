package io.moldau.metadata.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.moldau.common.disk.FileFormat;
import io.moldau.metadata.quorum.AppliedMetadata;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@RunsIn(Part.CI)
class TruncatedEntriesTest {

    private static final long BATCHES = 20;
    private static final int BATCH_BYTES = 100_000;

    @TempDir
    Path root;

    @Test
    void aCopyIsNotBuiltInMemory() throws Exception {
        // Each election closes a segment, and reading one that is not cached allocates its size.
        var settings = Map.of("raft.server.log.segment.cache.num.max", "100");
        try (var quorum = new OperatedQuorum(root, settings).founded()) {
            for (long i = 0; i < BATCHES; i++) {
                quorum.write("x".repeat(BATCH_BYTES));
            }
            quorum.write("last");
            OwnLog log = logOf(quorum, new AppliedMetadata());
            var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            // The first copy loads classes and fills the cache of Ratis.
            new TruncatedEntries(root.resolve("first")).keepAll(log, 1);
            long before = threads.getCurrentThreadAllocatedBytes();

            new TruncatedEntries(root).keepAll(log, 1);

            assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(BATCHES * BATCH_BYTES);
            assertThat(OperatedQuorum.holds(root.resolve(TruncatedEntries.FOLDER), "last"))
                    .isTrue();
        }
    }

    @Test
    void aCorruptCopyIsWrittenAgain() throws Exception {
        try (var quorum = new OperatedQuorum(root, Map.of()).founded()) {
            OwnLog log = logWith(quorum, "kept");
            new TruncatedEntries(root).keepAll(log, 1);
            for (Path copy : copies()) {
                assertThat(TruncatedEntries.hasWrongChecksum(copy)).isFalse();
                Files.write(copy, new byte[(int) Files.size(copy)]);
            }

            new TruncatedEntries(root).keepAll(log, 1);

            assertThat(OperatedQuorum.holds(root.resolve(TruncatedEntries.FOLDER), "kept"))
                    .isTrue();
        }
    }

    @Test
    void aRestartDoesNotCopyTheSameMetadataAgain() throws Exception {
        try (var quorum = new OperatedQuorum(root, Map.of()).founded()) {
            var position = logWith(quorum, "kept").position();
            var applied = new AppliedMetadata();
            applied.reset(position.image(), position.index(), position.term());
            OwnLog log = logOf(quorum, applied);
            new TruncatedEntries(root).keepAll(log, 1);
            Path copy = snapshots().getFirst();
            // Another process writes other bytes. The checksum of no bytes is zero.
            Files.delete(copy);
            Path earlier = Files.createFile(Path.of(copy.toString().replaceFirst(".{8}$", "00000000")));

            new TruncatedEntries(root).keepAll(log, 1);

            assertThat(snapshots()).containsExactly(earlier);
        }
    }

    private List<Path> snapshots() throws IOException {
        return copies().stream()
                .filter(it -> !it.toString().contains("-entries."))
                .toList();
    }

    @Test
    void truncationsEvictOnlyOlderTruncations() throws Exception {
        try (var quorum = new OperatedQuorum(root, Map.of()).founded()) {
            OwnLog log = logWith(quorum, "kept");
            var truncated = new TruncatedEntries(root);
            truncated.keepAll(log, 1);
            truncated.keepAll(logOf(quorum, new AppliedMetadata()), 1);
            Files.createFile(root.resolve(TruncatedEntries.FOLDER).resolve("notes.txt"));
            Files.createFile(root.resolve(TruncatedEntries.FOLDER).resolve("term-0000000001-offset-7"));
            List<Path> others = copies();

            for (long term = 30; term >= 2; term--) {
                truncated.keep(log, 0, term);
            }

            assertThat(copies())
                    .hasSize(others.size() + 20)
                    .containsAll(others)
                    .anyMatch(copy -> copy.toString().contains("term-0000000002-offset-0"))
                    .map(copy -> copy.getFileName().toString())
                    .filteredOn(name -> FileFormat.of(name).isEmpty())
                    .containsExactly("notes.txt");
        }
    }

    private List<Path> copies() throws IOException {
        try (var files = Files.list(root.resolve(TruncatedEntries.FOLDER))) {
            return files.toList();
        }
    }

    private OwnLog logWith(OperatedQuorum quorum, String key) throws Exception {
        quorum.write(key);
        return logOf(quorum, quorum.awaitLeader().quorum.applied());
    }

    private OwnLog logOf(OperatedQuorum quorum, AppliedMetadata applied) throws Exception {
        var server = quorum.awaitLeader().quorum.server();
        var division = server.getDivision(server.getGroupIds().iterator().next());
        return new OwnLog(division, applied, new LogEntries(applied, root), null);
    }
}
