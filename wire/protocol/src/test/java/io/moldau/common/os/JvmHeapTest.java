package io.moldau.common.os;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.ref.Reference;
import java.nio.file.Path;
import java.util.ArrayList;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JvmHeapTest {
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
            System.out.print("full=" + JvmHeap.isFull());
            Reference.reachabilityFence(objects);
        }
    }
}
