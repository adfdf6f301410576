package io.moldau.broker.controller;

import com.google.protobuf.MessageLite;
import io.moldau.broker.controller.Controllers.Chosen;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.Failures;
import io.moldau.common.time.Time;
import io.moldau.common.time.Timer;
import io.moldau.metadata.channel.NodeToController;
import io.moldau.metadata.controller.ControllerContext;
import io.moldau.metadata.controller.NodeCall;
import io.moldau.wire.protocol.Message;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The active controller, whichever that is: asks the one that is taken for it, and after a failure the next, with
/// growing random pauses, until somebody answers or the time is up. One try is under way at a time for each request.
///
/// A request whose connection broke may have been carried out. It is sent again all the same, as Kafka's brokers
/// do: what it asks for is fenced by epochs, or the answer then says that the thing exists.
final class ActiveController implements NodeToController {

    private static final Logger LOG = LoggerFactory.getLogger(ActiveController.class);

    private static final long DEADLINE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Controllers controllers;
    private final Time time;
    private final Timer timer;
    private final RandomGenerator random;

    ActiveController(Controllers controllers, Time time, Timer timer, RandomGenerator random) {
        this.controllers = controllers;
        this.time = time;
        this.timer = timer;
        this.random = random;
    }

    @Override
    public <Q extends MessageLite, R extends MessageLite> CompletableFuture<R> call(NodeCall<Q, R> call, Q request) {
        if (call.lane() == NodeCall.Lane.METADATA) {
            return controllers.chooseActive().channel().call(call, request);
        }
        Q stamped = call.withSeen(request, controllers.seen());
        return ask(time.nanoseconds() + DEADLINE_NANOS, controller -> controller.call(call, stamped));
    }

    @Override
    public CompletableFuture<Message> forward(ControllerContext context, Message request) {
        return ask(context.deadlineNanos(), controller -> controller.forward(context, request, controllers.seen()));
    }

    private <T> CompletableFuture<T> ask(long deadlineNanos, Function<NodeToController, CompletableFuture<T>> request) {
        var question = new Question<>(deadlineNanos, request);
        question.ask();
        return question.answer;
    }

    /// A request until it is answered.
    private final class Question<T> {
        private final long deadlineNanos;
        private final Function<NodeToController, CompletableFuture<T>> request;
        final CompletableFuture<T> answer = new CompletableFuture<>();
        private final Set<ControllerAddress> ofOtherCluster = new HashSet<>();
        private long pauseNanos = FIRST_PAUSE_NANOS;

        Question(long deadlineNanos, Function<NodeToController, CompletableFuture<T>> request) {
            this.deadlineNanos = deadlineNanos;
            this.request = request;
        }

        void ask() {
            Chosen chosen = controllers.chooseActive();
            request.apply(chosen.channel()).whenComplete((result, failure) -> {
                if (failure == null) {
                    answer.complete(result);
                } else {
                    failed(chosen, failure);
                }
            });
        }

        private void failed(Chosen chosen, Throwable failure) {
            Throwable cause = Failures.cause(failure);
            if (!(cause instanceof ApiException api)
                    || !(isWorthAnotherTry(api.error()) || othersMayBeOurs(chosen, api))) {
                answer.completeExceptionally(cause);
                return;
            }
            controllers.notActive(chosen);
            long now = time.nanoseconds();
            long pause = pauseNanos / 2 + random.nextLong(pauseNanos);
            pauseNanos = Math.min(LONGEST_PAUSE_NANOS, 2 * pauseNanos);
            if (now + pause - deadlineNanos >= 0) {
                answer.completeExceptionally(new ApiException(
                        Errors.REQUEST_TIMED_OUT,
                        "No active controller responded in time; the last error was " + api.error() + ": "
                                + api.getMessage()));
                return;
            }
            LOG.debug(
                    "Retrying to find the active controller node={} error={}",
                    chosen.address().id(),
                    api.error());
            timer.schedule(now + pause, this::ask);
        }

        /// That the node belongs to another cluster is final only when every controller says so.
        private boolean othersMayBeOurs(Chosen chosen, ApiException failure) {
            if (failure.error() != Errors.INCONSISTENT_CLUSTER_ID) {
                return false;
            }
            ofOtherCluster.add(chosen.address());
            return !ofOtherCluster.containsAll(controllers.all());
        }
    }

    private static boolean isWorthAnotherTry(Errors error) {
        return switch (error) {
            case NOT_CONTROLLER, NETWORK_EXCEPTION, REQUEST_TIMED_OUT, BROKER_NOT_AVAILABLE -> true;
            default -> false;
        };
    }
}
