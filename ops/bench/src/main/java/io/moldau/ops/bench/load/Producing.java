package io.moldau.ops.bench.load;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/// Runs a [ProduceLoad] against a cluster. Owned by one thread, which sends.
///
/// With a rate, requests are due at fixed intervals whether the cluster keeps up or not, and one that had to wait
/// counts with its wait.
public final class Producing {

    private static final int DIGITS = 3;

    private final Asker asker;
    private final Wire.Dialer dialer;
    private final Clock clock;

    public Producing(Asker asker, Wire.Dialer dialer, Clock clock) {
        this.asker = asker;
        this.dialer = dialer;
        this.clock = clock;
    }

    /// Makes the topic first if it is not there.
    ///
    /// @throws BenchFailure if a batch is refused or an answer missing
    public Sent run(ProduceLoad load, Amount amount) throws IOException, InterruptedException {
        return run(load, amount, false);
    }

    /// Every batch has one record that carries the time it was due, for [Tail].
    public Sent runStamped(ProduceLoad load, Amount amount) throws IOException, InterruptedException {
        return run(load, amount, true);
    }

    private Sent run(ProduceLoad load, Amount amount, boolean stamped) throws IOException, InterruptedException {
        Topic topic = asker.ready(clock, load.topic(), load.partitions(), load.replicas(), load.settings());
        List<Lane> lanes = open(load, topic);
        try {
            if (lanes.size() == 1 && load.requestsPerSecond() == 0) {
                return alone(lanes.getFirst(), amount);
            }
            startReceiving(lanes);
            return together(lanes, load.requestsPerSecond(), amount, stamped);
        } finally {
            lanes.forEach(Lane::close);
        }
    }

    /// Opens the connections of a load to this topic, for several runs.
    Connected connect(ProduceLoad load, Topic topic) throws IOException {
        List<Lane> lanes = open(load, topic);
        startReceiving(lanes);
        return new Connected(lanes);
    }

    /// The open connections of a load.
    final class Connected {
        private final List<Lane> lanes;

        private Connected(List<Lane> lanes) {
            this.lanes = lanes;
        }

        /// The first record of every batch carries the time it was due.
        ///
        /// @param requestsPerSecond 0 for as many as the cluster takes
        Sent sendStamped(double requestsPerSecond, Amount amount) throws IOException, InterruptedException {
            return together(lanes, requestsPerSecond, amount, true);
        }

        void close() {
            lanes.forEach(Lane::close);
        }
    }

    private List<Lane> open(ProduceLoad load, Topic topic) throws IOException {
        List<Map.Entry<InetSocketAddress, List<Integer>>> leaders =
                List.copyOf(topic.byLeader().entrySet());
        int perLeader = Math.ceilDiv(load.connections(), leaders.size());
        // One thread sends, so connections can share requests that carry no producer id.
        Map<InetSocketAddress, List<ProduceFrame>> shared = new HashMap<>();
        List<Lane> lanes = new ArrayList<>();
        try {
            for (int i = 0; i < load.connections(); i++) {
                var leader = leaders.get(i % leaders.size());
                List<ProduceFrame> frames = new ArrayList<>(
                        load.idempotent()
                                ? frames(load, topic, leader.getValue())
                                : shared.computeIfAbsent(leader.getKey(), _ -> frames(load, topic, leader.getValue())));
                // Producers do not write to the same partition in step.
                Collections.rotate(frames, i / leaders.size() * frames.size() / perLeader);
                lanes.add(new Lane(dialer.dial(leader.getKey()), frames, load.inFlight(), clock));
            }
        } catch (IOException | RuntimeException e) {
            lanes.forEach(Lane::close);
            throw e;
        }
        return lanes;
    }

    private List<ProduceFrame> frames(ProduceLoad load, Topic topic, List<Integer> partitions) {
        ByteBuffer batch = load.batches()
                .encode(clock.milliseconds(), load.idempotent() ? asker.producerId(clock) : Batches.Producer.NONE);
        List<ProduceFrame> frames = new ArrayList<>();
        for (int from = 0; from < partitions.size(); from += load.perRequest()) {
            List<Integer> some = partitions.subList(from, Math.min(partitions.size(), from + load.perRequest()));
            frames.add(new ProduceFrame(topic.name(), some, batch, load.acks(), null));
        }
        return frames;
    }

    /// One connection as fast as it goes: a second thread would only cost hand-overs.
    private Sent alone(Lane lane, Amount amount) throws IOException {
        long began = clock.nanos();
        long end = began + amount.time().toNanos();
        var total = new Total();
        int open = 0;
        while (true) {
            long now = clock.nanos();
            while (open < lane.inFlight() && total.requests < amount.requests() && now < end) {
                total.add(lane.send(now, false));
                open++;
            }
            if (open == 0) {
                return total.sent(List.of(lane), began);
            }
            clock.checkStopped();
            open -= lane.receive();
        }
    }

    private static void startReceiving(List<Lane> lanes) {
        for (int i = 0; i < lanes.size(); i++) {
            Thread.ofPlatform().daemon().name("moldau-bench-answers-" + i).start(lanes.get(i)::receiveAll);
        }
    }

    private Sent together(List<Lane> lanes, double requestsPerSecond, Amount amount, boolean stamped)
            throws IOException, InterruptedException {
        long began = clock.nanos();
        long end = began + amount.time().toNanos();
        var total = new Total();
        double between = requestsPerSecond == 0 ? 0 : TimeUnit.SECONDS.toNanos(1) / requestsPerSecond;
        while (total.requests < amount.requests()) {
            long due = between == 0 ? clock.nanos() : began + (long) (total.requests * between);
            if (due >= end) {
                break;
            }
            clock.until(due);
            Lane lane = lanes.get((int) (total.requests % lanes.size()));
            lane.awaitRoom();
            if (clock.nanos() >= end) {
                lane.giveRoomBack();
                break;
            }
            total.add(lane.send(due, stamped));
        }
        for (Lane lane : lanes) {
            lane.awaitAnswers();
        }
        return total.sent(lanes, began);
    }

    private static final class Total {
        private long requests;
        private long batches;
        private long bytes;
        private long records;

        private void add(ProduceFrame frame) {
            requests++;
            batches += frame.batchCount();
            bytes += (long) frame.batchCount() * frame.batchBytes();
            records += (long) frame.batchCount() * frame.recordsPerBatch();
        }

        private Sent sent(List<Lane> lanes, long began) {
            var micros = new Histogram(DIGITS);
            lanes.forEach(lane -> lane.addTo(micros));
            long last = lanes.stream().mapToLong(Lane::lastNanos).max().orElse(began);
            return new Sent(requests, batches, bytes, records, (last - began) / 1e9, micros);
        }
    }
}
