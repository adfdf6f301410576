package io.moldau.metadata.controller;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.time.Time;
import io.moldau.metadata.balance.BalanceStatus;
import io.moldau.metadata.controller.op.BalanceCalls;
import io.moldau.metadata.event.EventLoop;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.message.BalanceStatusRequest;
import io.moldau.metadata.message.BalanceStatusResponse;
import io.moldau.metadata.message.DrainStatusRequest;
import io.moldau.metadata.message.DrainStatusResponse;
import io.moldau.metadata.message.LoadReportRequest;
import io.moldau.metadata.message.LoadReportResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Gives the active controller a [Balancer], and serves the requests that go to it. Owned by the controller's
/// thread, except where a method says otherwise.
final class BalanceService {

    /// More questions than this that wait for the worker thread are refused.
    private static final int MAX_QUESTIONS = 16;

    private final Supplier<Balancer> factory;
    private final EventLoop loop;
    private final AtomicInteger questions = new AtomicInteger();
    private @Nullable Balancer balancer;

    BalanceService(
            ControllerSettings settings,
            OperationQueue queue,
            EventLoop loop,
            Time time,
            ControllerMetrics metrics,
            BrokerLiveness liveness) {
        this.factory = () -> new Balancer(settings, queue, loop, time, metrics, liveness);
        this.loop = loop;
    }

    void activated() {
        balancer = factory.get();
    }

    void deactivated() {
        balancer = null;
    }

    void tick() {
        if (balancer != null) {
            balancer.tick();
        }
    }

    private Balancer active() {
        if (balancer == null) {
            throw new ApiException(Errors.NOT_CONTROLLER, "This controller is not the active one; try again.");
        }
        return balancer;
    }

    /// Any thread.
    ControllerOperation<LoadReportRequest, LoadReportResponse> loadReport() {
        return (image, _, report) -> {
            BalanceCalls.check(image, report);
            return ControllerResult.answer(active().reported(report));
        };
    }

    /// Any thread.
    ControllerOperation<BalanceStatusRequest, BalanceStatusResponse> status() {
        return question(BalanceStatus::ofCluster);
    }

    /// Any thread.
    ControllerOperation<DrainStatusRequest, DrainStatusResponse> drainStatus() {
        return question((status, request) -> status.ofDrain(request.getBrokerId()));
    }

    /// The response is built on the worker thread, because that visits every partition.
    private <Q, R> ControllerOperation<Q, R> question(BiFunction<BalanceStatus, Q, R> respond) {
        return new ControllerOperation<>() {
            @Override
            public CompletableFuture<ControllerOperation<Q, R>> prepare(Q request) {
                if (questions.incrementAndGet() > MAX_QUESTIONS) {
                    questions.decrementAndGet();
                    return CompletableFuture.completedFuture(this);
                }
                return CompletableFuture.completedFuture(request)
                        .thenApplyAsync(_ -> active().snapshot(), loop)
                        .thenApplyAsync(snapshot -> respond.apply(new BalanceStatus(snapshot), request), loop.worker())
                        .handle((response, error) -> {
                            questions.decrementAndGet();
                            return (_, _, _) -> {
                                if (error != null) {
                                    throw refusal(error);
                                }
                                return ControllerResult.answer(response);
                            };
                        });
            }

            @Override
            public ControllerResult<R> plan(MetadataImage image, ControllerContext context, Q request) {
                throw new ApiException(
                        Errors.REQUEST_TIMED_OUT,
                        "Too many requests for the balancer's status are waiting; try again.");
            }
        };
    }

    private static RuntimeException refusal(Throwable error) {
        return error.getCause() instanceof ApiException refused
                ? refused
                : new IllegalStateException("The balancer's status could not be built", error);
    }
}
