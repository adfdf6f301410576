package io.moldau.ops.bench.load;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/// Reads a topic from its beginning to its end. Owned by one thread, which reads one answer after the other.
public final class Drain {

    private final Asker asker;
    private final Wire.Dialer dialer;
    private final Clock clock;

    public Drain(Asker asker, Wire.Dialer dialer, Clock clock) {
        this.asker = asker;
        this.dialer = dialer;
        this.clock = clock;
    }

    /// What was read.
    ///
    /// @param bytes of record batches
    public record Read(long answers, long bytes, double seconds) {

        public Read plus(Read more) {
            return new Read(answers + more.answers, bytes + more.bytes, seconds + more.seconds);
        }

        public double gigabytes() {
            return bytes / 1e9;
        }
    }

    public Read run(FetchLoad load) throws IOException {
        Topic topic = asker.find(load.topic())
                .orElseThrow(() -> new BenchFailure("topic " + load.topic() + " is not there to be read"));
        long[] starts = asker.startOffsets(topic);
        long length = LongStream.of(asker.endOffsets(topic)).sum()
                - LongStream.of(starts).sum();
        List<FetchSession> sessions = new ArrayList<>();
        try {
            for (var leader : topic.byLeader().entrySet()) {
                var positions = new Positions(leader.getValue(), starts);
                sessions.add(
                        new FetchSession(dialer.dial(leader.getKey()), load, positions, FetchSession.Arrivals.NONE));
            }
            long began = clock.nanos();
            while (sum(sessions) < length) {
                clock.checkStopped();
                for (FetchSession session : sessions) {
                    session.fetch();
                }
            }
            double seconds = clock.secondsSince(began);
            return new Read(
                    sessions.stream().mapToLong(FetchSession::answers).sum(),
                    sessions.stream().mapToLong(FetchSession::bytes).sum(),
                    seconds);
        } finally {
            sessions.forEach(FetchSession::close);
        }
    }

    private static long sum(List<FetchSession> sessions) {
        return sessions.stream().mapToLong(FetchSession::offsets).sum();
    }
}
