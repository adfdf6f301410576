package io.moldau.broker.coordinator.transaction;

import static io.moldau.broker.Heap.reachableBytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Seeds;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PackedMapTest {

    @Seeds(count = 30)
    void behavesLikeATreeMap(long seed) {
        var random = new SplittableRandom(seed);
        var packed = new PackedMap();
        var model = new TreeMap<byte[], byte[]>(Arrays::compareUnsigned);
        // It grows, shrinks and grows again, so that pages are split and merged.
        for (int putPercent : new int[] {85, 10, 70}) {
            for (int i = 0; i < 2_000; i++) {
                byte[] key = key(random);
                if (random.nextInt(100) < putPercent) {
                    byte[] value = new byte[random.nextInt(random.nextInt(10) == 0 ? 256 : 30)];
                    random.nextBytes(value);
                    assertThat(packed.put(key, value)).isEqualTo(model.put(key, value));
                } else {
                    key = model.ceilingKey(key) != null && random.nextInt(4) > 0 ? model.ceilingKey(key) : key;
                    assertThat(packed.remove(key)).isEqualTo(model.remove(key));
                }
                byte[] other = key(random);
                assertThat(packed.get(key)).isEqualTo(model.get(key));
                assertThat(packed.get(other)).isEqualTo(model.get(other));
                assertThat(packed.size()).isEqualTo(model.size());
            }
            for (byte[] from : new byte[][] {{}, key(random), key(random)}) {
                assertThat(packed.from(from).map(PackedMapTest::text).toList())
                        .isEqualTo(model.tailMap(from).entrySet().stream()
                                .map(PackedMapTest::text)
                                .toList());
            }
        }
        model.keySet().forEach(packed::remove);
        assertThat(packed.size()).isZero();
        assertThat(packed.heapBytes()).isZero();
    }

    /// Keys that are prefixes of each other, have bytes above 127, share more than is omitted, or exceed a page.
    private static byte[] key(SplittableRandom random) {
        int prefix = random.nextInt(8) > 0 ? 0 : new int[] {126, 253, 300, 2_500, 17_000}[random.nextInt(5)];
        byte[] key = new byte[prefix + random.nextInt(8)];
        for (int i = prefix; i < key.length; i++) {
            key[i] = (byte) (85 * random.nextInt(4));
        }
        return key;
    }

    private static String text(Map.Entry<byte[], byte[]> entry) {
        return HexFormat.of().formatHex(entry.getKey()) + "=" + HexFormat.of().formatHex(entry.getValue());
    }

    @Test
    void removedEntriesGiveTheirHeapBack() {
        var packed = new PackedMap();
        long empty = reachableBytes(packed);
        for (int i = 0; i < 20_000; i++) {
            packed.put(("sink-" + i).getBytes(UTF_8), new byte[20]);
        }
        long full = packed.heapBytes();

        for (int i = 0; i < 20_000; i++) {
            if (i % 50 != 0) {
                packed.remove(("sink-" + i).getBytes(UTF_8));
            }
        }

        assertThat(packed.heapBytes()).isLessThan(full / 40);
        assertThat(reachableBytes(packed) - empty).isLessThan(full / 40);
    }
}
