package io.moldau.metadata.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.moldau.metadata.quorum.AppliedMetadata;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@RunsIn(Part.CI)
class TruncatedEntriesTest {

    private static final long BATCHES = 20;
    private static final int BATCH_BYTES = 100_000;

    @Test
    void aCopyIsNotBuiltInMemory(@TempDir Path root) throws Exception {
        // Each election closes a segment, and reading one that is not cached allocates its size.
        var settings = Map.of("raft.server.log.segment.cache.num.max", "100");
        try (var quorum = new OperatedQuorum(root, settings).founded()) {
            for (long i = 0; i < BATCHES; i++) {
                quorum.write("x".repeat(BATCH_BYTES));
            }
            quorum.write("last");
            var server = quorum.awaitLeader().quorum.server();
            var division = server.getDivision(server.getGroupIds().iterator().next());
            var nothingApplied = new AppliedMetadata();
            var log = new OwnLog(division, nothingApplied, new LogEntries(nothingApplied, root), null);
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
}
