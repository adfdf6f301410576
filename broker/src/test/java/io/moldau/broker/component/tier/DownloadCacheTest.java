package io.moldau.broker.component.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.memory.MemoryShare;
import io.moldau.common.memory.MemoryUse;
import io.moldau.testing.MockTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class DownloadCacheTest {

    private static final int CHUNK_BYTES = 100_000;

    private final MemoryShare memory = new MemoryShare(MemoryUse.TIER_CACHE, 350_000);
    private final List<Runnable> queued = new ArrayList<>();
    private final List<String> downloads = new ArrayList<>();
    private final MockTime time = new MockTime();
    private final DownloadCache cache = new DownloadCache(memory, queued::add, time);

    @Test
    void prefetchesDoNotKeepALargeSpanOut() {
        cache.prefetch("next", 70_000, _ -> {});
        queued.removeFirst().run();
        byte[] large = null;
        for (int fetch = 0; fetch < 20 && large == null; fetch++) {
            time.advanceMillis(500);
            large = cache.read("large", () -> {}, 300_000, _ -> {}, bytes -> bytes);
            cache.prefetch("next", 70_000, _ -> {});
            cache.prefetch("after", 70_000, _ -> {});
            while (!queued.isEmpty()) {
                queued.removeFirst().run();
            }
        }
        assertThat(large).isNotNull();
    }

    @Test
    void moreReadersThanChunksFitDownloadEverythingOnce() {
        Set<String> waiting = new TreeSet<>(List.of("a", "b", "c", "d", "e", "f", "g", "h", "i", "j"));
        for (int round = 0; round < 20; round++) {
            waiting.removeIf(reader -> hasIndex(reader + ".index") && hasSpan(reader + "@0"));
            while (!queued.isEmpty()) {
                queued.removeFirst().run();
            }
            assertThat(memory.used()).isLessThanOrEqualTo(memory.limit());
        }
        assertThat(waiting).isEmpty();
        assertThat(downloads).hasSize(20).doesNotHaveDuplicates();
    }

    @Test
    void anArrayIsRecycledUnlessAReaderIsCopyingFromIt() {
        byte[] first = load("a");
        load("b");
        load("c");
        assertThat(load("d")).isSameAs(first);

        byte[] copying = cache.read("b", () -> {}, CHUNK_BYTES, _ -> {}, bytes -> {
            assertThat(List.of(load("e"), load("f"), load("g"), load("h"))).noneMatch(it -> it == bytes);
            return bytes;
        });
        assertThat(copying).isNotNull();
    }

    private byte[] load(String key) {
        cache.prefetch(key, CHUNK_BYTES, _ -> {});
        queued.removeFirst().run();
        cache.release(key);
        return Objects.requireNonNull(cache.read(key, () -> {}, CHUNK_BYTES, _ -> {}, bytes -> bytes));
    }

    private boolean hasSpan(String key) {
        if (cache.read(key, () -> {}, CHUNK_BYTES, _ -> downloads.add(key), bytes -> bytes) == null) {
            return false;
        }
        cache.release(key);
        return true;
    }

    private boolean hasIndex(String key) {
        DownloadCache.Download<byte[]> download = () -> {
            downloads.add(key);
            return new byte[0];
        };
        return cache.get(key, () -> {}, (byte[] it) -> it.length, download) != null;
    }
}
