package io.moldau.broker.api.security;

import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.broker.sasl.LoginState;
import io.moldau.broker.sasl.SaslExchange;
import io.moldau.broker.sasl.SaslExchange.Challenge;
import io.moldau.broker.sasl.SaslExchange.Interruption;
import io.moldau.broker.sasl.SaslExchange.Judgement;
import io.moldau.broker.sasl.SaslExchange.Refusal;
import io.moldau.broker.sasl.SaslExchange.Step;
import io.moldau.broker.sasl.SaslExchange.Success;
import io.moldau.broker.sasl.SaslExchange.Work;
import io.moldau.broker.sasl.SaslListener;
import io.moldau.common.Errors;
import io.moldau.wire.message.SaslAuthenticateRequestData;
import io.moldau.wire.message.SaslAuthenticateResponseData;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// SaslAuthenticate, versions 0 to 2 (KIP-152, KIP-368): one message of the mechanism that the handshake chose.
///
/// Secrets are judged no faster than [io.moldau.broker.sasl.Guesses] allows; what waits for that waits on the
/// connection's event loop, as a deadline. A refusal is told after `connection.failed.authentication.delay.ms`, and the
/// connection closes behind it.
public final class SaslAuthenticateHandler implements RequestHandler<SaslAuthenticateRequestData> {

    /// Who waited so long for others' guesses is refused unheard: a client would give up soon after.
    private static final long LONGEST_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final SaslServices sasl;

    public SaslAuthenticateHandler(SaslServices sasl) {
        this.sasl = sasl;
    }

    /// One message on its way to an answer.
    private record Attempt(
            RequestContext context, SaslExchange exchange, String mechanism, long maxSessionMs, long sinceNanos) {

        LoginState login() {
            return context.login();
        }
    }

    @Override
    public void handle(RequestContext context, SaslAuthenticateRequestData request) {
        SaslListener listener = sasl.listeners().get(context.listenerName());
        LoginState login = context.login();
        String mechanism = login.mechanism();
        SaslListener.Way way = listener == null || mechanism == null ? null : listener.way(mechanism);
        SaslExchange exchange = login.phase() == LoginState.Phase.EXCHANGE ? login.takeExchange() : null;
        if (way == null || mechanism == null || exchange == null) {
            context.respond(
                    new SaslAuthenticateResponseData()
                            .setErrorCode(Errors.ILLEGAL_SASL_STATE.code())
                            .setErrorMessage(
                                    listener == null
                                            ? "This listener does not use SASL. Set the client's security.protocol=PLAINTEXT."
                                            : "This connection is already authenticated. Send SaslHandshake to re-authenticate."));
            return;
        }
        var attempt = new Attempt(
                context,
                exchange,
                mechanism,
                way.maxSessionMs(),
                context.deadlines().nowNanos());
        String against = login.reasonAgainstExchange();
        if (against != null) {
            refuse(attempt, new Refusal(against, against), null);
        } else {
            take(attempt, exchange.next(request.authBytes()));
        }
    }

    private void take(Attempt attempt, Step step) {
        switch (step) {
            case Challenge(byte[] bytes) -> {
                attempt.login().waitsWith(attempt.exchange());
                attempt.context().respond(new SaslAuthenticateResponseData().setAuthBytes(bytes));
            }
            case Success success -> accept(attempt, success);
            case Refusal refusal -> refuse(attempt, refusal, null);
            case Interruption(String reason) ->
                attempt.context().disconnect("authentication was interrupted: " + reason);
            case Judgement judgement -> judge(attempt, judgement);
            case Work work -> work(attempt, work);
        }
    }

    private void work(Attempt attempt, Work work) {
        RequestContext context = attempt.context();
        try {
            sasl.background().execute(() -> {
                Step next;
                try {
                    next = work.task().get();
                } catch (RuntimeException e) {
                    next = new Refusal(null, "the mechanism failed: " + e);
                }
                Step done = next;
                context.executor().execute(() -> take(attempt, done));
            });
        } catch (RejectedExecutionException e) {
            context.disconnect("this node is stopping");
        }
    }

    private void judge(Attempt attempt, Judgement judgement) {
        RequestContext context = attempt.context();
        String address = context.clientAddress();
        long now = context.deadlines().nowNanos();
        long wait = sasl.guesses().waitNanos(judgement.user(), address, now);
        if (wait == 0) {
            Step verdict = judgement.verdict().get();
            if (verdict instanceof Refusal refusal) {
                sasl.guesses().wrong(judgement.user(), address, now);
                refuse(attempt, refusal, judgement.user());
            } else {
                sasl.guesses().right(judgement.user(), address, now);
                take(attempt, verdict);
            }
            return;
        }
        sasl.metrics().guessSlowed(context.listenerName(), attempt.mechanism());
        if (now - attempt.sinceNanos() > LONGEST_WAIT_NANOS) {
            refuse(
                    attempt,
                    new Refusal(null, "too many failed attempts; this password was not checked"),
                    judgement.user());
            return;
        }
        // Those who wait together do not all come back together.
        long pause = wait + sasl.random().nextLong(4 * wait);
        context.deadlines().after(pause, () -> judge(attempt, judgement));
    }

    private void accept(Attempt attempt, Success success) {
        RequestContext context = attempt.context();
        LoginState login = attempt.login();
        boolean again = login.isAgain();
        long nowMs = sasl.time().milliseconds();
        @Nullable
        String against = login.succeeded(
                success.who(),
                attempt.maxSessionMs(),
                nowMs,
                context.deadlines().nowNanos());
        if (against != null) {
            refuse(attempt, new Refusal(against, against), null);
            return;
        }
        sasl.metrics().loggedIn(context.listenerName(), attempt.mechanism(), again);
        context.respond(new SaslAuthenticateResponseData()
                .setAuthBytes(success.bytes())
                .setSessionLifetimeMs(login.sessionLifetimeMs(attempt.maxSessionMs(), nowMs)));
    }

    /// @param user whom the client claims to be; null if that is not known
    private void refuse(Attempt attempt, Refusal refusal, @Nullable String user) {
        RequestContext context = attempt.context();
        LoginState login = attempt.login();
        String message = refusal.message();
        if (message == null) {
            message = "Authentication failed: " + attempt.mechanism() + " does not accept these credentials"
                    + (login.isAgain() ? " for a new session." : ".");
        }
        login.failed();
        sasl.metrics().refused(context.listenerName(), attempt.mechanism(), login.isAgain());
        sasl.refusals().tell(context, attempt.mechanism(), user, refusal.reason());
        var answer = new SaslAuthenticateResponseData()
                .setErrorCode(Errors.SASL_AUTHENTICATION_FAILED.code())
                .setErrorMessage(message);
        sasl.afterDelay(context, () -> context.respond(answer));
    }
}
