package io.moldau.common.os;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.MockTime;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.ref.Reference;
import java.nio.file.Path;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JvmHeapTest {
    private final MockTime time = new MockTime();
    private double used = 0.9;
    private double live = 0.9;
    private int collections;
    private final JvmHeap heap = new JvmHeap(time::nanoseconds, () -> used, () -> {
        collections++;
        used = live;
        time.advanceMillis(1_000);
    });

    @Test
    void aHundredShardsThatFindTheHeapFullCauseOneCollection() {
        for (int shard = 0; shard < 100; shard++) {
            assertThat(heap.isFull()).isTrue();
        }
        assertThat(collections).isOne();

        live = 0.5;
        time.advanceMillis(9_000);
        assertThat(heap.isFull()).isFalse();
    }

    @Test
    void aHeapThatHadOnlyGarbageIsCollectedAgainAtOnce() {
        live = 0.5;
        assertThat(heap.isFull()).isFalse();

        used = 0.9;
        assertThat(heap.isFull()).isFalse();
        assertThat(collections).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({
        "-XX:-DisableExplicitGC, live, true",
        "-XX:-DisableExplicitGC, garbage, false",
        "-XX:+DisableExplicitGC, garbage, false"
    })
    void onlyLiveObjectsFillTheHeap(String flag, String objects, String full) throws Exception {
        Process child = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseSerialGC",
                        "-Xms40m",
                        "-Xmx40m",
                        "-Xmn2m",
                        flag,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Filler.class.getName(),
                        objects)
                .redirectErrorStream(true)
                .start();

        assertThat(new String(child.getInputStream().readAllBytes(), UTF_8)).endsWith("full=" + full);
        assertThat(child.waitFor()).isZero();
    }

    static final class Filler {
        public static void main(String[] args) {
            MemoryPoolMXBean old = ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool -> pool.getName().equals("Tenured Gen"))
                    .findFirst()
                    .orElseThrow();
            var objects = new ArrayList<byte[]>();
            while (old.getUsage().getUsed() < old.getUsage().getMax() / 100 * 86) {
                objects.add(new byte[16 << 10]);
            }
            if (args[0].equals("garbage")) {
                objects.clear();
            }
            System.out.print("full=" + JvmHeap.of(System::nanoTime).isFull());
            Reference.reachabilityFence(objects);
        }
    }
}
