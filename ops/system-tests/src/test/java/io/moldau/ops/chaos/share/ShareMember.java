package io.moldau.ops.chaos.share;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.apache.kafka.clients.consumer.AcknowledgeType;

/// One consumer after the other, each under a new id, until the run is over. One thread.
abstract class ShareMember implements Runnable {
    /// One record in so many is one that nobody can process.
    private static final int POISON_EVERY = 97;

    /// A record that is locked for the member.
    record Held(Place place, int count) {}

    final RandomGenerator random;
    private final ShareHistory history;
    private volatile boolean stopped;

    ShareMember(ShareHistory history, RandomGenerator random) {
        this.history = history;
        this.random = random;
    }

    /// Consumes until it crashes, leaves, loses its broker or is stopped.
    abstract void live();

    @Override
    public void run() {
        while (!stopped) {
            live();
        }
    }

    void stop() {
        stopped = true;
    }

    boolean isStopped() {
        return stopped;
    }

    /// To be called before the locks are let go.
    void abandon(List<Held> held, Interval fetch) {
        long now = System.nanoTime();
        held.forEach(it -> history.add(new Delivery(it.place(), it.count(), fetch, now, null, Delivery.NEVER)));
    }

    /// Accepts, releases or rejects each by chance.
    ///
    /// @param send tells the brokers, and returns the partitions for which they have confirmed it
    void answer(List<Held> held, Interval fetch, Function<Map<Held, AcknowledgeType>, Set<Integer>> send) {
        var answers = new LinkedHashMap<Held, AcknowledgeType>();
        held.forEach(it -> answers.put(it, choose(it.place())));
        long began = System.nanoTime();
        var confirmed = new HashSet<Integer>();
        try {
            confirmed.addAll(send.apply(answers));
        } finally {
            long now = System.nanoTime();
            answers.forEach((it, answer) -> history.add(new Delivery(
                    it.place(),
                    it.count(),
                    fetch,
                    began,
                    answer,
                    confirmed.contains(it.place().partition()) ? now : Delivery.NEVER)));
        }
    }

    private AcknowledgeType choose(Place place) {
        int dice = random.nextInt(100);
        if (place.offset() % POISON_EVERY == 0 || dice < 20) {
            return AcknowledgeType.RELEASE;
        }
        return dice < 25 ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT;
    }
}
