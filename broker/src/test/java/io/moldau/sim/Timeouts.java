package io.moldau.sim;

import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;

/// The timeouts of a seed's nodes, and how long its faults and checks therefore take.
enum Timeouts {
    /// So that much happens in a short run. A follower leaves the ISR before its session ends.
    SHORT(
            1,
            40,
            20,
            Map.of(
                    "broker.heartbeat.interval.ms", 400,
                    "broker.session.timeout.ms", 3_000,
                    "moldau.broker.silence.timeout.ms", 1_000,
                    "request.timeout.ms", 2_000,
                    "replica.lag.time.max.ms", 1_500,
                    "replica.socket.timeout.ms", 3_000,
                    "replica.high.watermark.checkpoint.interval.ms", 1_000,
                    "log.flush.offset.checkpoint.interval.ms", 5_000)),

    /// The defaults of those settings, with which the session ends long before.
    SHIPPED(5, 120, 60, Map.of());

    private final int slowdown;
    private final int recoverySeconds;
    private final int outageSeconds;
    private final Map<String, Integer> settings;

    Timeouts(int slowdown, int recoverySeconds, int outageSeconds, Map<String, Integer> settings) {
        this.slowdown = slowdown;
        this.recoverySeconds = recoverySeconds;
        this.outageSeconds = outageSeconds;
        this.settings = settings;
    }

    /// Half of the combined and lasting seeds have the shipped ones, unless they have an operator.
    static Timeouts of(long seed) {
        SeedFamily family = SeedFamily.of(seed);
        boolean draws = (family == SeedFamily.COMBINED || family == SeedFamily.LASTING_FAULTS)
                && !SeedFamily.OPERATOR.isIn(seed);
        return draws && new SplittableRandom(Long.rotateLeft(seed, 32)).nextBoolean() ? SHIPPED : SHORT;
    }

    /// By how much the faults of the [Nemesis] are longer and rarer, and producers slower.
    int slowdown() {
        return slowdown;
    }

    /// How long after the end of the faults everything must work.
    int recoverySeconds() {
        return recoverySeconds;
    }

    /// How long a client may wait while a fault lasts. A controller's handover, the delay before a broken link
    /// counts, and the timeouts of requests can add up.
    int outageSeconds() {
        return outageSeconds;
    }

    Map<String, String> settings() {
        Map<String, String> all = new HashMap<>();
        settings.forEach((key, value) -> all.put(key, value.toString()));
        return all;
    }
}
