package io.moldau.ops.bench.load;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/// A [ProduceLoad] and one consumer with a connection to each leader, without a client library.
public final class RawTraffic implements Traffic {

    private static final Duration LONGEST_DELIVERY = Duration.ofSeconds(60);
    private static final int DIGITS = 3;

    private final ProduceLoad load;
    private final Clock clock;
    private final List<Tail> tails = new ArrayList<>();
    private Producing.@Nullable Connected producers;

    private final Topic topic;
    private final Asker asker;
    private final Wire.Dialer dialer;

    /// Connects on the first run.
    public RawTraffic(ProduceLoad load, Topic topic, Asker asker, Wire.Dialer dialer, Clock clock) {
        this.load = load;
        this.topic = topic;
        this.asker = asker;
        this.dialer = dialer;
        this.clock = clock;
    }

    private Producing.Connected connected() throws IOException {
        if (producers == null) {
            long[] ends = asker.endOffsets(topic);
            for (var leader : topic.byLeader().entrySet()) {
                var positions = new Positions(leader.getValue(), ends);
                tails.add(Tail.start(FetchLoad.of(topic.name()), dialer.dial(leader.getKey()), positions, clock, true));
            }
            producers = new Producing(asker, dialer, clock).connect(load, topic);
        }
        return producers;
    }

    @Override
    public Delivered run(Amount amount, double speed) throws IOException, InterruptedException {
        Producing.Connected connected = connected();
        tails.forEach(Tail::measure);
        double rate = load.requestsPerSecond() * speed;
        long began = clock.nanos();
        Sent sent = connected.sendStamped(rate, amount);
        clock.await(
                "the delivery of the last batch",
                LONGEST_DELIVERY,
                () -> tails.stream().mapToLong(Tail::arrived).sum() >= sent.batches());
        double seconds = clock.secondsSince(began);
        var micros = new Histogram(DIGITS);
        tails.forEach(tail -> micros.add(tail.micros()));
        return new Delivered(sent, seconds, rate * amount.time().toNanos() / 1e9, micros);
    }

    @Override
    public void close() {
        tails.forEach(Tail::close);
        if (producers != null) {
            producers.close();
        }
    }
}
