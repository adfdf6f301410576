package io.moldau.broker.sasl;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One login under way, at the server's side: takes the client's messages one by one. Used by one thread at a time.
public interface SaslExchange {

    /// What a message led to.
    sealed interface Step {}

    /// More is needed: the challenge goes to the client.
    record Challenge(byte[] bytes) implements Step {}

    /// The client is who it says.
    ///
    /// @param bytes the last message to the client, perhaps empty
    record Success(Identity who, byte[] bytes) implements Step {}

    /// The client is refused.
    ///
    /// @param message for the client, where the mechanism has words of its own for it, which must not tell whether
    ///     a user exists. Null for the usual ones
    /// @param reason for this node's log
    record Refusal(@Nullable String message, String reason) implements Step {}

    /// No verdict: the client would probably be let in the next time, and comes again when its connection just ends.
    ///
    /// @param reason for this node's log
    record Interruption(String reason) implements Step {}

    /// A secret is about to be judged. Whoever drives the exchange may let that wait.
    ///
    /// @param user whose secret it is; null where only the address counts
    record Judgement(@Nullable String user, Supplier<Step> verdict) implements Step {}

    /// The next step takes so long, or waits for others, that no event loop may do it.
    record Work(Supplier<Step> task) implements Step {}

    Step next(byte[] message);
}
