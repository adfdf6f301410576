package io.moldau.broker.api.security;

import io.moldau.broker.request.RequestContext;
import io.moldau.broker.sasl.Guesses;
import io.moldau.broker.sasl.LoginMetrics;
import io.moldau.broker.sasl.SaslListener;
import io.moldau.common.time.Time;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/// What the two handlers of SASL's requests share.
///
/// @param listeners by name; those without SASL are not there
/// @param failureDelayMs `connection.failed.authentication.delay.ms`
/// @param background for steps that no event loop may do
/// @param random must bear being used by several threads
public record SaslServices(
        Map<String, SaslListener> listeners,
        Guesses guesses,
        LoginMetrics metrics,
        Refusals refusals,
        int failureDelayMs,
        Executor background,
        Time time,
        RandomGenerator random) {

    public SaslServices {
        listeners = Map.copyOf(listeners);
    }

    void afterDelay(RequestContext context, Runnable answer) {
        if (failureDelayMs == 0) {
            answer.run();
        } else {
            context.deadlines().after(TimeUnit.MILLISECONDS.toNanos(failureDelayMs), answer);
        }
    }
}
