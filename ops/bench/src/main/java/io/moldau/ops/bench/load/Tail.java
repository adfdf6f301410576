package io.moldau.ops.bench.load;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/// A consumer at the end of a topic of one leader: a thread that fetches until the tail is closed.
public final class Tail implements AutoCloseable {

    private static final long LONGEST_MICROS = TimeUnit.MINUTES.toMicros(10);
    private static final int DIGITS = 3;

    private final FetchSession session;
    private final Clock clock;
    private final Histogram micros = new Histogram(LONGEST_MICROS, DIGITS);
    private final Thread thread;
    private volatile long bytes;
    private volatile long answers;
    private volatile long measuredFrom;
    private volatile boolean measuring;
    private volatile boolean closing;
    private volatile @Nullable Exception failure;

    private Tail(FetchLoad load, Wire wire, Positions positions, Clock clock, boolean stamped) {
        this.clock = clock;
        this.session = new FetchSession(wire, load, positions, stamped ? this::arrived : FetchSession.Arrivals.NONE);
        this.thread = Thread.ofPlatform().daemon().name("moldau-bench-tail").unstarted(this::fetchAll);
    }

    /// @param stamped whether batches have one record that carries the time it was due
    public static Tail start(Topic topic, FetchLoad load, Wire.Dialer dialer, Clock clock, boolean stamped)
            throws IOException {
        var leader = topic.byLeader().entrySet().iterator().next();
        var positions = new Positions(leader.getValue(), new Asker(leader.getKey()).endOffsets(topic));
        return start(load, dialer.dial(leader.getKey()), positions, clock, stamped);
    }

    /// Follows some partitions of the node at the other end of the wire.
    static Tail start(FetchLoad load, Wire wire, Positions positions, Clock clock, boolean stamped) {
        var tail = new Tail(load, wire, positions, clock, stamped);
        tail.thread.start();
        return tail;
    }

    private void fetchAll() {
        try {
            while (!closing) {
                session.fetch();
                bytes = session.bytes();
                answers = session.answers();
            }
        } catch (IOException | BenchFailure e) {
            if (!closing) {
                failure = e;
            }
        }
    }

    private void arrived(long dueNanos) {
        if (measuring && dueNanos - measuredFrom >= 0) {
            long nanos = clock.nanos() - dueNanos;
            synchronized (micros) {
                micros.recordValue(Math.clamp(TimeUnit.NANOSECONDS.toMicros(nanos), 0, LONGEST_MICROS));
            }
        }
    }

    /// Counts only records that are due from now on.
    public void measure() {
        measuredFrom = clock.nanos();
        synchronized (micros) {
            micros.reset();
        }
        measuring = true;
    }

    /// Of records so far.
    public long bytes() {
        checkSound();
        return bytes;
    }

    public long answers() {
        return answers;
    }

    /// How many records it has measured.
    public long arrived() {
        checkSound();
        synchronized (micros) {
            return micros.getTotalCount();
        }
    }

    /// From when a record was due until it was here, in microseconds.
    public Histogram micros() {
        synchronized (micros) {
            return micros.copy();
        }
    }

    private void checkSound() {
        Exception broken = failure;
        if (broken != null) {
            throw new BenchFailure("a consumer broke: " + broken.getMessage(), broken);
        }
    }

    @Override
    public void close() {
        closing = true;
        session.close();
    }
}
