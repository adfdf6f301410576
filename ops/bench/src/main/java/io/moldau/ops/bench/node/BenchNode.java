package io.moldau.ops.bench.node;

import io.moldau.ops.bench.load.BenchFailure;
import io.moldau.ops.bench.load.Clock;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// A node as a process, together with all that it started. Owned by the thread that started it; [#kill] is for any.
public final class BenchNode implements AutoCloseable {

    private static final Duration STOP = Duration.ofSeconds(60);
    private static final int TOLD_LINES = 6;
    private static final Duration LOOK = Duration.ofMillis(500);
    private static final double RESTING_CPU_SECONDS = 0.075;

    private final Subject subject;
    private final NodePlan plan;
    private final Clock clock;
    private final Path output;
    private final Process process;
    private final UsageMeter meter;
    private final long startedNanos;
    private final Set<String> done = new HashSet<>();

    private BenchNode(Subject subject, NodePlan plan, Clock clock, Path output, Process process, long startedNanos) {
        this.subject = subject;
        this.plan = plan;
        this.clock = clock;
        this.output = output;
        this.process = process;
        this.meter = new UsageMeter(process.toHandle());
        this.startedNanos = startedNanos;
    }

    /// Starts a node and waits for nothing. What has to be prepared in an empty folder is done before, and not part of
    /// the node's time.
    static BenchNode start(Subject subject, NodePlan plan, Clock clock) throws IOException {
        Path output = plan.folder().resolve("output.log");
        StartPlan start = subject.plan(plan);
        boolean fresh = Files.notExists(plan.folder());
        Files.createDirectories(plan.folder());
        for (var file : start.files().entrySet()) {
            Files.writeString(file.getKey(), file.getValue());
        }
        if (fresh && start.prepare().isPresent()) {
            prepare(subject, builder(start.prepare().get(), output).start(), clock, output);
        }
        clock.checkStopped();
        var builder = builder(start.start(), output);
        builder.environment().putAll(start.environment());
        long startedNanos = clock.nanos();
        return new BenchNode(subject, plan, clock, output, builder.start(), startedNanos);
    }

    private static void prepare(Subject subject, Process process, Clock clock, Path output) {
        try {
            clock.await("the folder of " + subject.name(), Clock.LONG, () -> !process.isAlive());
        } finally {
            process.destroyForcibly();
        }
        if (process.exitValue() != 0) {
            throw new BenchFailure(subject.name() + " cannot prepare its folder: " + lastLines(output));
        }
    }

    private static ProcessBuilder builder(List<String> words, Path output) {
        return new ProcessBuilder(words)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
    }

    /// Whether this is asked for the first time: for what a node needs once, such as data or a warm-up.
    public boolean isFirst(String what) {
        return done.add(what);
    }

    public NodePlan plan() {
        return plan;
    }

    public InetSocketAddress address() {
        return plan.address();
    }

    /// When its process was started, by the bench's clock.
    public long startedNanos() {
        return startedNanos;
    }

    /// Empty on another system than Linux.
    public Optional<Usage> usage() {
        return meter.read();
    }

    /// Waits until the node has done what it put off, its JIT compiler too, or the time is over.
    public void awaitRest(Duration atMost) {
        Optional<Usage> before = usage();
        for (long looks = atMost.dividedBy(LOOK); looks > 0; looks--) {
            clock.pause(LOOK);
            Optional<Usage> now = usage();
            if (now.isEmpty()
                    || before.isEmpty()
                    || now.get().since(before.get()).cpuSeconds() < RESTING_CPU_SECONDS) {
                return;
            }
            before = now;
        }
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /// @throws BenchFailure with the last of what it said, if its process has ended
    public void checkAlive() {
        if (!process.isAlive()) {
            throw new BenchFailure(subject.name() + " exited unexpectedly: " + lastLines(output));
        }
    }

    /// As a service supervisor does it.
    public void stop() throws InterruptedException {
        List<ProcessHandle> all = all();
        all.forEach(ProcessHandle::destroy);
        await(all);
    }

    /// The same, without waiting for its end.
    public void askToStop() {
        all().forEach(ProcessHandle::destroy);
    }

    /// At once and without a chance to write anything.
    public void kill() {
        all().forEach(ProcessHandle::destroyForcibly);
    }

    /// Those below first: their parents may wait for them.
    private List<ProcessHandle> all() {
        return Stream.concat(process.descendants().toList().reversed().stream(), Stream.of(process.toHandle()))
                .toList();
    }

    private void await(List<ProcessHandle> all) {
        clock.await("the end of " + subject.name(), STOP, () -> all.stream().noneMatch(ProcessHandle::isAlive));
    }

    /// Kills it and waits until it is gone.
    @Override
    public void close() {
        List<ProcessHandle> all = all();
        all.forEach(ProcessHandle::destroyForcibly);
        all.forEach(it -> it.onExit().join());
    }

    private static String lastLines(Path output) {
        try {
            List<String> lines = Files.readAllLines(output, StandardCharsets.UTF_8);
            return String.join("\n", lines.subList(Math.max(0, lines.size() - TOLD_LINES), lines.size()));
        } catch (IOException e) {
            return "its output cannot be read, " + e.getMessage();
        }
    }
}
