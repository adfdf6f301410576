package io.moldau.ops.bench.load;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/// One connection of a producer load: a thread sends, and the same or another one receives.
final class Lane implements AutoCloseable {

    private static final long LONGEST_MICROS = TimeUnit.MINUTES.toMicros(10);
    private static final int DIGITS = 3;
    private static final long LAST_ANSWERS_SECONDS = 120;

    private final Wire wire;
    private final List<ProduceFrame> frames;
    private final int inFlight;
    private final Clock clock;

    /// Taken by who sends, given back by who receives.
    private final Semaphore room;

    /// When the requests in flight were due, by their numbers. A power of two long.
    private final AtomicLongArray due;

    private final ProduceAnswers errors = new ProduceAnswers();
    private final Answers answers;
    private final Histogram micros = new Histogram(LONGEST_MICROS, DIGITS);
    private int sent;
    private long answered;
    private long lastNanos;
    private volatile boolean closing;
    private volatile @Nullable IOException failure;

    Lane(Wire wire, List<ProduceFrame> frames, int inFlight, Clock clock) {
        this.wire = wire;
        this.frames = frames;
        this.inFlight = inFlight;
        this.clock = clock;
        this.room = new Semaphore(inFlight);
        this.due = new AtomicLongArray(Integer.highestOneBit(inFlight) * 2);
        this.answers = new Answers(wire, errors);
    }

    /// Waits until fewer requests than allowed are in flight.
    void awaitRoom() throws InterruptedException {
        while (!room.tryAcquire(1, TimeUnit.SECONDS)) {
            clock.checkStopped();
            checkSound();
        }
    }

    /// For room that is not used.
    void giveRoomBack() {
        room.release();
    }

    int inFlight() {
        return inFlight;
    }

    /// Sends the next request, for which there is room.
    ///
    /// @param stamped whether the record carries the time it was due
    /// @return what was sent
    ProduceFrame send(long dueNanos, boolean stamped) throws IOException {
        checkSound();
        ProduceFrame frame = frames.get(sent % frames.size());
        due.set(sent & (due.length() - 1), dueNanos);
        int correlationId = sent++;
        wire.write(stamped ? frame.stamped(correlationId, dueNanos) : frame.next(correlationId));
        return frame;
    }

    /// Waits for answers.
    ///
    /// @return how many came
    int receive() throws IOException {
        int count = answers.receive();
        long now = clock.nanos();
        for (int i = 0; i < count; i++) {
            long nanos = now - due.get((int) (answered++ & (due.length() - 1)));
            micros.recordValue(Math.clamp(TimeUnit.NANOSECONDS.toMicros(nanos), 0, LONGEST_MICROS));
        }
        if (count > 0) {
            lastNanos = now;
        }
        return count;
    }

    /// Receives until the lane is closed.
    void receiveAll() {
        try {
            while (true) {
                room.release(receive());
            }
        } catch (IOException e) {
            if (!closing) {
                failure = e;
            }
        }
    }

    /// For lanes whose answers another thread receives.
    void awaitAnswers() throws InterruptedException {
        long deadline = clock.nanos() + TimeUnit.SECONDS.toNanos(LAST_ANSWERS_SECONDS);
        while (!room.tryAcquire(inFlight, 1, TimeUnit.SECONDS)) {
            clock.checkStopped();
            checkSound();
            if (clock.nanos() > deadline) {
                throw new BenchFailure("requests got no response within " + LAST_ANSWERS_SECONDS + " s");
            }
        }
        room.release(inFlight);
    }

    private void checkSound() {
        IOException broken = failure;
        if (broken != null) {
            throw new BenchFailure("a connection broke: " + broken.getMessage(), broken);
        }
    }

    /// When all is answered.
    void addTo(Histogram all) {
        errors.check();
        all.add(micros);
        micros.reset();
    }

    long lastNanos() {
        return lastNanos;
    }

    @Override
    public void close() {
        closing = true;
        wire.close();
    }
}
