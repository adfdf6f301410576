package io.moldau.broker.component.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.memory.MemoryShare;
import io.moldau.common.memory.MemoryUse;
import io.moldau.testing.MockTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class DownloadCacheTest {

    private static final int CHUNK_BYTES = 100_000;

    private final MemoryShare memory = new MemoryShare(MemoryUse.TIER_CACHE, 350_000);
    private final List<Runnable> queued = new ArrayList<>();
    private final List<String> downloads = new ArrayList<>();
    private final DownloadCache cache = new DownloadCache(memory, queued::add, new MockTime());

    @Test
    void moreReadersThanChunksFitDownloadEverythingOnce() {
        Set<String> waiting = new TreeSet<>(List.of("a", "b", "c", "d", "e", "f", "g", "h", "i", "j"));
        for (int round = 0; round < 20; round++) {
            waiting.removeIf(reader -> has(reader + ".index", 0) && has(reader + "@0", CHUNK_BYTES));
            while (!queued.isEmpty()) {
                queued.removeFirst().run();
            }
            assertThat(memory.used()).isLessThanOrEqualTo(memory.limit());
        }
        assertThat(waiting).isEmpty();
        assertThat(downloads).hasSize(20).doesNotHaveDuplicates();
    }

    private boolean has(String key, int chunkBytes) {
        DownloadCache.Download<byte[]> download = () -> {
            downloads.add(key);
            return new byte[chunkBytes];
        };
        return cache.get(key, () -> {}, chunkBytes, (byte[] it) -> it.length, download) != null;
    }
}
