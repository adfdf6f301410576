package io.moldau.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.log.store.StoreException;
import io.moldau.log.store.StoreException.Kind;
import io.moldau.testing.Await;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PartUploadsTest {

    private static final int PART_BYTES = 100;

    private final AtomicLong now = new AtomicLong();
    private final AtomicInteger started = new AtomicInteger();
    private final AtomicBoolean noThread = new AtomicBoolean();
    private final PartUploads uploads = new PartUploads(30_000, now::get, task -> {
        if (noThread.get()) {
            throw new OutOfMemoryError("unable to create native thread");
        }
        started.incrementAndGet();
        new Thread(task).start();
    });
    private final StoreException failure = new StoreException(Kind.UNAVAILABLE, "timeout");

    private void measure(int size, int seconds) throws StoreException {
        long end = now.get() + TimeUnit.SECONDS.toNanos(seconds);
        uploads.send(size, PART_BYTES, 1, _ -> now.set(end));
    }

    private void assertThreads(int maxThreads, int expected) throws StoreException {
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        var sent = new CopyOnWriteArrayList<Integer>();
        started.set(0);

        uploads.send(5 * PART_BYTES + 1, PART_BYTES, maxThreads, index -> {
            threads.add(Thread.currentThread());
            Await.until("concurrent parts", () -> threads.size() >= expected);
            sent.add(index);
        });

        assertThat(sent).containsExactlyInAnyOrder(0, 1, 2, 3, 4, 5);
        assertThat(started).hasValue(expected == 1 ? 0 : expected);
    }

    @ParameterizedTest
    @CsvSource({
        "200, 1, 4, 4",
        "200, 0, 4, 4",
        "200, 1, 1, 1",
        "200, 1, 9, 6",
        "200, 14, 4, 2",
        "101, 14, 4, 1",
        "200, 50, 4, 1"
    })
    void asManyPartsOverlapAsTheLinkSendsInHalfOfTheTimeout(int size, int seconds, int maxThreads, int expected)
            throws Exception {
        measure(size, seconds);

        assertThreads(maxThreads, expected);
    }

    @Test
    void theFirstUploadIsSequential() throws Exception {
        assertThreads(4, 1);
    }

    @Test
    void anUploadAfterAFailureIsSequential() throws Exception {
        measure(200, 1);
        assertThatThrownBy(() -> uploads.send(200, PART_BYTES, 2, _ -> {
                    throw failure;
                }))
                .isSameAs(failure);

        assertThreads(4, 1);
        assertThreads(4, 4);
    }

    @Test
    void throttlingAlsoSlowsTheRunningUpload() throws Exception {
        measure(200, 1);
        Thread caller = Thread.currentThread();
        var sentAlone = new CopyOnWriteArrayList<Integer>();

        uploads.send(5 * PART_BYTES, PART_BYTES, 2, index -> {
            uploads.staySequential();
            if (Thread.currentThread().equals(caller)) {
                sentAlone.add(index);
            }
        });

        assertThat(sentAlone).containsExactly(2, 3, 4);
    }

    @Test
    void aFailureStartsNoFurtherPartAndWaitsForTheRunningOnes() throws Exception {
        measure(200, 1);
        var begun = new CopyOnWriteArrayList<Integer>();
        var failing = new CompletableFuture<Thread>();
        var ended = new AtomicBoolean();

        assertThatThrownBy(() -> uploads.send(9 * PART_BYTES, PART_BYTES, 2, index -> {
                    begun.add(index);
                    if (index == 0) {
                        Await.until("both parts", () -> begun.size() >= 2);
                        failing.complete(Thread.currentThread());
                        throw failure;
                    }
                    Await.until("the failure", () -> !failing.join().isAlive());
                    ended.set(true);
                }))
                .isSameAs(failure);

        assertThat(ended).isTrue();
        assertThat(begun).containsExactlyInAnyOrder(0, 1, 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"the server refuses", "no direct memory", "no thread"})
    void anUploadContinuesSequentiallyAndLaterOnesStaySoForAWhile(String cause) throws Exception {
        measure(200, 1);
        Thread caller = Thread.currentThread();
        var sent = new CopyOnWriteArrayList<Integer>();
        noThread.set(cause.equals("no thread"));

        uploads.send(4 * PART_BYTES, PART_BYTES, 2, index -> {
            if (index == 1 && !Thread.currentThread().equals(caller)) {
                if (cause.equals("no direct memory")) {
                    throw new OutOfMemoryError(cause);
                }
                throw failure;
            }
            sent.add(index);
        });

        assertThat(sent).containsExactlyInAnyOrder(0, 1, 2, 3);
        noThread.set(false);
        now.addAndGet(TimeUnit.MINUTES.toNanos(9));
        assertThreads(4, 1);
        now.addAndGet(TimeUnit.MINUTES.toNanos(1));
        assertThreads(4, 4);
    }
}
