package io.moldau.broker.audit;

import io.moldau.broker.request.AccessEvents;
import io.moldau.broker.request.RequestMetrics;
import io.moldau.common.time.Time;
import io.moldau.metadata.controller.ControllerContext;
import io.moldau.metadata.controller.MetadataChange;
import io.moldau.metadata.image.ConfigResource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells the logger `moldau.audit`, and a topic if there is one, who was refused what and who changed what.
///
/// Whoever reports something only leaves it here: a thread of the trail's own makes the lines. What does not fit into
/// its queue is counted and not told. Thread-safe.
public final class AuditTrail implements AccessEvents, AutoCloseable {

    private static final Logger AUDIT = LoggerFactory.getLogger("moldau.audit");

    private static final int MAX_WAITING = 4_096;
    private static final int MAX_UNSENT = 10_000;
    private static final int MAX_CHANGES_TOLD = 100;
    private static final int LINES_AT_ONCE = 100;
    private static final long RETRY_MS = 1_000;
    private static final long CLOSE_MS = 2_000;

    private final BlockingQueue<Event> events = new ArrayBlockingQueue<>(MAX_WAITING);
    private final AtomicLong lost = new AtomicLong();
    private final Time time;
    private final RequestMetrics metrics;
    private final ChangeDescriber describer;
    private final Thread thread;
    private volatile @Nullable AuditSink sink;
    private volatile boolean closed;

    // The trail's thread.
    private final RepeatedDenials denials;
    private final Deque<String> unsent = new ArrayDeque<>();

    private sealed interface Event {
        record Denied(Attempt attempt) implements Event {}

        record Allowed(Attempt attempt) implements Event {}

        record Changed(MetadataChange change) implements Event {}

        record VoterChanged(ControllerContext by, String voter, boolean added) implements Event {}
    }

    /// @param repeatIntervalMs for how long denials that are alike are only counted
    /// @param isSecret whether the values of a setting must not be told
    public AuditTrail(
            Time time,
            RequestMetrics metrics,
            long repeatIntervalMs,
            BiPredicate<ConfigResource.Type, String> isSecret) {
        this.time = time;
        this.metrics = metrics;
        this.denials = new RepeatedDenials(repeatIntervalMs);
        this.describer = new ChangeDescriber(isSecret);
        this.thread = Thread.ofPlatform().name("moldau-audit").daemon(true).unstarted(this::run);
    }

    public AuditTrail start() {
        thread.start();
        return this;
    }

    /// From now on lines go there too.
    public void writeTo(AuditSink to) {
        sink = to;
    }

    @Override
    public void denied(Attempt attempt) {
        metrics.accessDenied(attempt.operation(), attempt.resourceType());
        report(new Event.Denied(attempt));
    }

    @Override
    public boolean wantsAllowed() {
        return AUDIT.isDebugEnabled();
    }

    @Override
    public void allowed(Attempt attempt) {
        report(new Event.Allowed(attempt));
    }

    public void changed(MetadataChange change) {
        report(new Event.Changed(change));
    }

    /// @param voter its key in the quorum
    public void voterChanged(ControllerContext by, String voter, boolean added) {
        report(new Event.VoterChanged(by, voter, added));
    }

    private void report(Event event) {
        if (!events.offer(event)) {
            lost.incrementAndGet();
            metrics.auditLost(1);
        }
    }

    // ---- The trail's thread.

    private void run() {
        try {
            while (!closed) {
                Event event = next();
                if (event != null) {
                    tell(event);
                }
                tellRepeated();
                if (events.isEmpty() || unsent.size() >= LINES_AT_ONCE) {
                    send();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        // Without the topic, whose leader may be this very node.
        Event left;
        while ((left = events.poll()) != null) {
            tell(left);
        }
    }

    private @Nullable Event next() throws InterruptedException {
        long waitMs = denials.waitMs(time.milliseconds());
        if (!unsent.isEmpty()) {
            waitMs = waitMs < 0 ? RETRY_MS : Math.min(waitMs, RETRY_MS);
        }
        return waitMs < 0 ? events.take() : events.poll(waitMs, TimeUnit.MILLISECONDS);
    }

    private void tell(Event event) {
        long nowMs = time.milliseconds();
        long missing = lost.getAndSet(0);
        if (missing > 0) {
            write(new AuditLine(nowMs, "lost").with("times", missing), false);
        }
        switch (event) {
            case Event.Denied(Attempt attempt) -> {
                if (denials.isNew(attempt, nowMs)) {
                    write(line(nowMs, "denied", attempt), false);
                }
            }
            case Event.Allowed(Attempt attempt) -> write(line(nowMs, "allowed", attempt), true);
            case Event.Changed(MetadataChange change) -> write(line(nowMs, change), false);
            case Event.VoterChanged(ControllerContext by, String voter, boolean added) -> {
                var change = new ChangeDescriber.Described(
                        "controller " + voter, added ? null : "voter", added ? "voter" : null);
                write(line(nowMs, by, added ? "addRaftVoter" : "removeRaftVoter", List.of(change)), false);
            }
        }
    }

    private void tellRepeated() {
        long nowMs = time.milliseconds();
        for (RepeatedDenials.Repeated repeated : denials.due(nowMs)) {
            write(line(nowMs, "denied", repeated.attempt()).with("times", repeated.times()), false);
        }
    }

    private static AuditLine line(long nowMs, String what, Attempt attempt) {
        return new AuditLine(nowMs, what)
                .with("principal", attempt.principal())
                .with("address", attempt.address())
                .with("listener", attempt.listener())
                .with("request", attempt.api())
                .with("operation", attempt.operation().name())
                .with("resource", attempt.resourceType().name())
                .with("name", attempt.resourceName());
    }

    private AuditLine line(long nowMs, MetadataChange change) {
        return line(nowMs, change.by(), change.operation(), describer.describe(change));
    }

    private static AuditLine line(
            long nowMs, ControllerContext by, String operation, List<ChangeDescriber.Described> all) {
        List<AuditLine> told = new ArrayList<>();
        for (ChangeDescriber.Described one : all.subList(0, Math.min(all.size(), MAX_CHANGES_TOLD))) {
            told.add(AuditLine.part()
                    .with("of", one.of())
                    .with("before", one.before())
                    .with("after", one.after()));
        }
        AuditLine line = new AuditLine(nowMs, "changed")
                .with("principal", by.principal())
                .with("address", by.clientAddress())
                .with("operation", operation)
                .with("changes", told);
        return all.size() > told.size() ? line.with("more", all.size() - told.size()) : line;
    }

    private void write(AuditLine line, boolean detail) {
        String text = line.toString();
        if (detail) {
            AUDIT.debug("{}", text);
            return;
        }
        AUDIT.info("{}", text);
        if (sink != null) {
            if (unsent.size() >= MAX_UNSENT) {
                unsent.removeFirst();
                metrics.auditLost(1);
            }
            unsent.addLast(text);
        }
    }

    private void send() throws InterruptedException {
        AuditSink to = sink;
        while (to != null && !unsent.isEmpty()) {
            List<String> some = unsent.stream().limit(LINES_AT_ONCE).toList();
            if (!to.write(some)) {
                return;
            }
            some.forEach(line -> unsent.removeFirst());
        }
    }

    /// Tells the logger what has been reported, and ends the thread.
    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        try {
            thread.join(CLOSE_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
