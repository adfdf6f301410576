package io.moldau.ops.bench.load;

import java.time.Duration;

/// When a load ends: after so many requests, or when its time is over, whatever comes first.
public record Amount(long requests, Duration time) {

    private static final Duration LONGEST = Duration.ofMinutes(10);

    public static Amount of(Duration time) {
        return new Amount(Long.MAX_VALUE, time);
    }

    public static Amount of(long requests) {
        return new Amount(requests, LONGEST);
    }

    public Amount atMost(Duration longest) {
        return new Amount(requests, longest);
    }
}
