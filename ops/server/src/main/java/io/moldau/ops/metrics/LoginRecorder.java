package io.moldau.ops.metrics;

import io.moldau.broker.sasl.LoginMetrics;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/// Counts logins by listener and mechanism, which are a few of each.
final class LoginRecorder implements LoginMetrics, MetricSource {

    private record Way(String listener, String mechanism) {}

    private static final class Counters {
        private final LongAdder accepted = new LongAdder();
        private final LongAdder refused = new LongAdder();
        private final LongAdder acceptedAgain = new LongAdder();
        private final LongAdder refusedAgain = new LongAdder();
        private final LongAdder slowed = new LongAdder();
    }

    private final Map<Way, Counters> ways = new ConcurrentHashMap<>();

    private Counters of(String listener, String mechanism) {
        return ways.computeIfAbsent(new Way(listener, mechanism), way -> new Counters());
    }

    @Override
    public void loggedIn(String listener, String mechanism, boolean again) {
        Counters counters = of(listener, mechanism);
        (again ? counters.acceptedAgain : counters.accepted).increment();
    }

    @Override
    public void refused(String listener, String mechanism, boolean again) {
        Counters counters = of(listener, mechanism);
        (again ? counters.refusedAgain : counters.refused).increment();
    }

    @Override
    public void guessSlowed(String listener, String mechanism) {
        of(listener, mechanism).slowed.increment();
    }

    @Override
    public void collect(Samples into) {
        ways.forEach((way, counters) -> {
            into.add(SecurityCatalog.LOGINS, counters.accepted, way.listener(), way.mechanism());
            into.add(SecurityCatalog.FAILED_LOGINS, counters.refused, way.listener(), way.mechanism());
            into.add(SecurityCatalog.LOGINS_AGAIN, counters.acceptedAgain, way.listener(), way.mechanism());
            into.add(SecurityCatalog.FAILED_LOGINS_AGAIN, counters.refusedAgain, way.listener(), way.mechanism());
            into.add(SecurityCatalog.GUESSES_SLOWED, counters.slowed, way.listener(), way.mechanism());
        });
    }
}
