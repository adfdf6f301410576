package io.moldau.broker.controller;

import io.moldau.broker.controller.Controllers.Chosen;
import io.moldau.common.hazard.Hazard;
import io.moldau.common.hazard.Hazards;
import io.moldau.common.time.Time;
import io.moldau.common.time.Timer;
import io.moldau.metadata.channel.MetadataFetcher;
import io.moldau.metadata.message.FetchMetadataRequest;
import io.moldau.metadata.message.FetchMetadataResponse;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Reports the controllers whose metadata is not this node's while others may be right. Any thread; bounded by the
/// controllers that the node has an address of.
final class ForeignControllers implements AutoCloseable {

    /// The node fetches from the others, so only a request of its own shows that the controller was repaired.
    private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Hazards hazards;
    private final Time time;
    private final Timer timer;
    private final Set<ControllerAddress> foreign = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    ForeignControllers(Hazards hazards, Time time, Timer timer) {
        this.hazards = hazards;
        this.time = time;
        this.timer = timer;
    }

    void refused(Chosen chosen, FetchMetadataRequest request) {
        if (!foreign.add(chosen.address())) {
            return;
        }
        hazards.raise(
                Hazard.FOREIGN_CONTROLLER,
                subject(chosen),
                "The " + subject(chosen)
                        + " has metadata that does not contain what this node has seen, and is not used. Either"
                        + " it belongs to another cluster or is an older copy, or this node has followed such a"
                        + " controller. Keep every directory, and compare the controllers with 'moldau quorum"
                        + " status' before you remove one.");
        recheckLater(chosen, request.toBuilder().setMaxWaitMs(0).setMaxBytes(1).build());
    }

    private void recheckLater(Chosen chosen, FetchMetadataRequest request) {
        if (!closed) {
            timer.schedule(time.nanoseconds() + RECHECK_NANOS, () -> recheck(chosen, request));
        }
    }

    private void recheck(Chosen chosen, FetchMetadataRequest request) {
        var _ = chosen.channel()
                .fetchMetadata(request)
                .whenComplete((FetchMetadataResponse response, Throwable failure) -> {
                    if (failure == null && MetadataFetcher.isRefusal(response)) {
                        recheckLater(chosen, request);
                    } else {
                        // Repaired, or stopped. A further refusal raises it again.
                        hazards.clear(Hazard.FOREIGN_CONTROLLER, subject(chosen));
                        foreign.remove(chosen.address());
                    }
                });
    }

    private static String subject(Chosen chosen) {
        ControllerAddress address = chosen.address();
        return address.host().isEmpty()
                ? "controller in this process"
                : "controller at " + address.host() + ":" + address.port();
    }

    @Override
    public void close() {
        closed = true;
    }
}
