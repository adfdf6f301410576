package io.moldau.log.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.moldau.log.store.ObjectStore.Entry;
import io.moldau.log.store.StoreException.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/// What every store must do.
public abstract class StoreContract {

    /// The same empty store throughout one test.
    protected abstract ObjectStore store() throws Exception;

    public static Kind kindOf(ThrowingCallable operation) {
        StoreException failure = catchThrowableOfType(StoreException.class, operation);
        assertThat(failure).as("the operation's failure").isNotNull();
        return failure.kind();
    }

    public static byte[] randomBytes(int size) {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        return bytes;
    }

    @Test
    void objectsOfEverySizeComeBackWholeAndInRanges() throws Exception {
        for (int size : new int[] {0, 1, 300_000, (9 << 20) + 1}) {
            byte[] bytes = randomBytes(size);
            store().put("a/" + size, bytes);
            assertThat(ByteBuffer.wrap(store().get("a/" + size, size))).isEqualTo(ByteBuffer.wrap(bytes));

            int from = size / 2;
            for (ByteBuffer target :
                    List.of(ByteBuffer.allocate(size - from + 3), ByteBuffer.allocateDirect(size - from + 3))) {
                store().get("a/" + size, from, target.position(3));
                assertThat(target.flip().position(3)).isEqualTo(ByteBuffer.wrap(bytes, from, size - from));
            }
        }
    }

    @Test
    void missingShortAndOversizedObjectsAreDistinguished() throws Exception {
        store().put("ten", new byte[10]);

        assertThat(kindOf(() -> store().get("none", 10))).isEqualTo(Kind.NOT_FOUND);
        assertThat(kindOf(() -> store().get("none/deeper", 0, ByteBuffer.allocate(1))))
                .isEqualTo(Kind.NOT_FOUND);
        assertThat(kindOf(() -> store().get("ten", 9))).isEqualTo(Kind.CORRUPT);
        assertThat(kindOf(() -> store().get("ten", 5, ByteBuffer.allocate(6)))).isEqualTo(Kind.CORRUPT);
        assertThat(kindOf(() -> store().get("ten", 11, ByteBuffer.allocate(1)))).isEqualTo(Kind.CORRUPT);
    }

    @Test
    void listingsContinueAfterAnyKey() throws Exception {
        List<String> keys = List.of("p/0/a", "p/0/b", "p/1/a", "p/10/a", "p/10/b", "p/2/x/a", "p/2/y", "p/z");
        for (String key : keys.reversed()) {
            store().put(key, new byte[2]);
        }
        store().put("pp/other", new byte[1]);

        for (int limit : new int[] {1, 2, 3, 100}) {
            var seen = new ArrayList<String>();
            List<Entry> page;
            do {
                page = store().list("p/", seen.isEmpty() ? "" : seen.getLast(), limit);
                page.forEach(entry -> seen.add(entry.key()));
            } while (page.size() == limit && seen.size() < 100);
            assertThat(seen).as("pages of %d", limit).isEqualTo(keys);
        }
        assertThat(store().list("p/1", "", 10)).extracting(Entry::key).containsExactly("p/1/a", "p/10/a", "p/10/b");
        assertThat(store().list("p/z", "", 10)).extracting(Entry::size).containsExactly(2L);
        assertThat(store().list("q/", "", 10)).isEmpty();
    }

    @Test
    void deletionAcceptsMissingKeys() throws Exception {
        List<String> keys = List.of("d/1", "d/missing", "e/missing", "d/2");
        store().put(keys.getFirst(), new byte[1]);
        store().put(keys.getLast(), new byte[1]);
        store().put("d/kept", new byte[1]);

        store().delete(keys);

        assertThat(store().list("", "", 10)).extracting(Entry::key).containsExactly("d/kept");
    }

    @Test
    void contentForSeveralReadersArrivesInOrder() throws Exception {
        byte[] bytes = new byte[(16 << 20) + 1];
        new Random(1).nextBytes(bytes);

        // A store may use the first upload to measure its link.
        for (String key : List.of("first", "second")) {
            store().put(key, ObjectContent.of(bytes).withMaxReaders(4));

            assertThat(Arrays.mismatch(store().get(key, bytes.length), bytes)).isEqualTo(-1);
        }
    }

    @Test
    void anUploadWhoseSourceFailsLeavesNothing() throws Exception {
        var failing = new ObjectContent() {
            @Override
            public long size() {
                return 9 << 20;
            }

            @Override
            public void read(long position, ByteBuffer target) throws IOException {
                if (position + target.remaining() == size()) {
                    throw new IOException("Input/output error");
                }
                target.position(target.limit());
            }
        };

        assertThat(kindOf(() -> store().put("f/torn", failing))).isEqualTo(Kind.SOURCE);
        assertThat(store().list("", "", 10)).isEmpty();
        assertThat(store().abortUploads("", _ -> true)).isZero();
    }

    @Test
    void keysCannotLeaveTheStore() {
        for (String key : List.of("../x", "/x", "a//b", "a/../b", "", "a/", ".hidden", "a\nb")) {
            assertThat(kindOf(() -> store().put(key, new byte[1]))).isEqualTo(Kind.CORRUPT);
            assertThat(kindOf(() -> store().delete(List.of(key)))).isEqualTo(Kind.CORRUPT);
        }
    }
}
