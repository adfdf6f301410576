package io.moldau.log.store;

import io.moldau.common.time.Time;
import io.moldau.log.store.ObjectStore.Entry;
import io.moldau.log.store.StoreException.Kind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Tries everything that tiered storage and backups need of a store, under a prefix of its own. For one run.
public final class StoreProbe {

    /// Above the size from which S3 uploads have parts.
    private static final int LARGE_BYTES = 9 * 1024 * 1024;

    /// The outcome of a step.
    public enum Status {
        OK,
        FAILED,
        /// A step that it needs has failed.
        SKIPPED
    }

    /// @param failure empty unless it failed
    public record Step(String operation, Status status, long millis, String failure) {}

    private interface Attempt {
        void run() throws StoreException;
    }

    private final ObjectStore store;
    private final Time time;
    private final Consumer<Step> progress;
    private final String prefix;
    private final byte[] large = new byte[LARGE_BYTES];
    private final byte[] small;
    private final List<Step> steps = new ArrayList<>();

    public StoreProbe(ObjectStore store, Time time, RandomGenerator random, Consumer<Step> progress) {
        this.store = store;
        this.time = time;
        this.progress = progress;
        this.prefix = "check/%016x/".formatted(random.nextLong());
        random.nextBytes(large);
        this.small = Arrays.copyOf(large, 1000);
    }

    public List<Step> run() {
        boolean written = step("put", true, () -> {
            store.put(prefix + "a", small);
            store.put(prefix + "b", small);
        });
        step("get", written, () -> expect(Arrays.equals(store.get(prefix + "a", small.length), small), "other bytes"));
        step("get missing", true, () -> expectMissing("missing"));
        boolean hasLarge = step("multipart put", written, () -> store.put(prefix + "c", large));
        step("ranged get", written, () -> expectRange(hasLarge ? "c" : "a", hasLarge ? large : small));
        step("paged list", written, this::expectPages);
        step("list uploads", true, () -> store.abortUploads(prefix, _ -> true));
        // Also after a failure, because a put that timed out may have worked.
        step("delete", true, () -> {
            store.delete(List.of(prefix + "a", prefix + "b", prefix + "c"));
            expect(store.list(prefix, "", 1).isEmpty(), "a deleted object in a listing");
        });
        return List.copyOf(steps);
    }

    private boolean step(String operation, boolean possible, Attempt attempt) {
        long start = time.nanoseconds();
        Status status = possible ? Status.OK : Status.SKIPPED;
        String failure = "";
        try {
            if (possible) {
                attempt.run();
            }
        } catch (StoreException e) {
            status = Status.FAILED;
            failure = String.valueOf(e.getMessage());
        }
        steps.add(new Step(operation, status, TimeUnit.NANOSECONDS.toMillis(time.nanoseconds() - start), failure));
        progress.accept(steps.getLast());
        return status == Status.OK;
    }

    private void expectMissing(String name) throws StoreException {
        try {
            store.get(prefix + name, small.length);
        } catch (StoreException e) {
            if (e.kind() == Kind.NOT_FOUND) {
                return;
            }
            throw e;
        }
        expect(false, "an object that was never written");
    }

    /// The range of the large object spans two parts.
    private void expectRange(String name, byte[] bytes) throws StoreException {
        ByteBuffer expected = ByteBuffer.wrap(bytes, bytes.length / 2, bytes.length / 2 - 1);
        ByteBuffer read = ByteBuffer.allocate(expected.remaining());
        store.get(prefix + name, expected.position(), read);
        expect(read.flip().equals(expected), "other bytes");
    }

    private void expectPages() throws StoreException {
        String after = "";
        for (String name : List.of("a", "b")) {
            List<String> page =
                    store.list(prefix, after, 1).stream().map(Entry::key).toList();
            after = prefix + name;
            expect(page.equals(List.of(after)), page + " instead of [" + after + "]");
        }
    }

    private void expect(boolean holds, String otherwise) throws StoreException {
        if (!holds) {
            throw new StoreException(
                    Kind.CORRUPT, store.location() + " returned " + otherwise + ". Do not use this store.");
        }
    }
}
