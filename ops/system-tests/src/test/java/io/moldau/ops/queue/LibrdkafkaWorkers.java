package io.moldau.ops.queue;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.clients.ClientTools;
import io.moldau.testing.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.AcknowledgeType;

/// The members of one share group, each a process of `share_worker.c`, and what they received. Owned by the test's
/// thread; a thread for each process reads its output.
final class LibrdkafkaWorkers implements AutoCloseable {

    /// A record is released until it has been delivered more often than this header says.
    static final String FAILURES = "failures";

    /// A record with this header is rejected.
    static final String REJECT = "reject";

    private static final Duration PATIENCE = Duration.ofSeconds(120);
    private static final int KILLED = 128 + 9;

    /// How acknowledgements travel: in a ShareAcknowledge request, or in the next ShareFetch.
    enum Acknowledging {
        COMMIT,
        POLL
    }

    /// @param key empty if the record has none
    record Delivery(
            long receivedMicros,
            long finishedMicros,
            long offset,
            long timestampMs,
            int count,
            AcknowledgeType outcome,
            String key,
            String value,
            Map<String, String> headers) {

        static Delivery parse(String line) {
            String[] fields = line.split("\t", -1);
            return new Delivery(
                    Long.parseLong(fields[0]),
                    Long.parseLong(fields[1]),
                    Long.parseLong(fields[2]),
                    Long.parseLong(fields[3]),
                    Integer.parseInt(fields[4]),
                    AcknowledgeType.valueOf(fields[5]),
                    fields[6],
                    fields[7],
                    Arrays.stream(fields, 8, fields.length)
                            .map(it -> it.split("=", 2))
                            .collect(Collectors.toMap(it -> it[0], it -> it[1])));
        }

        long receivedMs() {
            return receivedMicros / 1_000;
        }

        long number(String header) {
            return Long.parseLong(headers.get(header));
        }
    }

    private record Member(Process process, FutureTask<Boolean> reader) {}

    private final Path program;
    private final String bootstrap;
    private final String queue;
    private final Path log;
    private final List<Member> members = new ArrayList<>();
    private final Queue<Delivery> deliveries = new ConcurrentLinkedQueue<>();

    LibrdkafkaWorkers(Path program, String bootstrap, String queue) {
        this.program = program;
        this.bootstrap = bootstrap;
        this.queue = queue;
        this.log = program.resolveSibling(queue + ".log");
    }

    /// The compiler's warnings are the lint of the source.
    static Path compile(Path folder) throws IOException, InterruptedException {
        Path library = ClientTools.librdkafka();
        Path program = folder.resolve("share_worker");
        var command = new ArrayList<>(List.of("cc", "-std=c11", "-Wall", "-Wextra", "-Werror"));
        command.addAll(List.of("-isystem", library.toString(), "-o", program.toString()));
        command.add(ClientTools.script("c/share_worker.c").toString());
        command.add(library.resolve("librdkafka.a").toString());
        command.addAll(List.of("-lzstd", "-lz", "-lm", "-ldl", "-pthread"));
        Process compiler = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(compiler.getInputStream().readAllBytes(), US_ASCII);
        assertThat(compiler.waitFor()).as("%s%n%s", command, output).isZero();
        return program;
    }

    /// @param work what each record takes
    /// @param settings of librdkafka, as `name=value`
    void add(Acknowledging acknowledging, Duration work, String... settings) throws IOException {
        var command = new ArrayList<>(List.of(
                program.toString(),
                queue,
                acknowledging == Acknowledging.COMMIT ? "commit" : "poll",
                Long.toString(TimeUnit.MICROSECONDS.convert(work)),
                "bootstrap.servers=" + bootstrap));
        command.addAll(List.of(settings));
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        var reader = new FutureTask<>(() -> {
            try (var lines = process.inputReader(US_ASCII)) {
                lines.lines().map(Delivery::parse).forEach(deliveries::add);
            }
            return true;
        });
        Thread.ofPlatform().daemon().name("member-" + process.pid()).start(reader);
        members.add(new Member(process, reader));
    }

    /// Sends SIGKILL to one of the running members.
    void kill(int index) throws ExecutionException, InterruptedException {
        Member member = members.remove(index);
        // Process.destroyForcibly would close the pipe, with lines still in it.
        member.process().toHandle().destroyForcibly();
        awaitEnd(member, KILLED);
    }

    /// Waits until so many different records were delivered in a way that matches.
    void await(int records, Predicate<Delivery> matches) {
        Await.until(
                records + " records of " + queue,
                PATIENCE,
                () -> count(matches) >= records,
                () -> count(matches) + " have arrived.\n" + log());
    }

    long count(Predicate<Delivery> matches) {
        assertThat(members)
                .withFailMessage(() -> "A member has ended.\n" + log())
                .allMatch(it -> it.process().isAlive());
        return deliveries.stream()
                .filter(matches)
                .mapToLong(Delivery::offset)
                .distinct()
                .count();
    }

    /// Lets the members close.
    ///
    /// @return all deliveries, in the order in which they were received
    List<Delivery> stop() throws ExecutionException, InterruptedException {
        members.forEach(it -> it.process().toHandle().destroy());
        for (Member member : members) {
            awaitEnd(member, 0);
        }
        members.clear();
        return deliveries.stream()
                .sorted(Comparator.comparingLong(Delivery::receivedMicros))
                .toList();
    }

    /// The polls and acknowledgements that failed.
    List<String> errors() {
        return log().lines().filter(it -> it.startsWith("error: ")).toList();
    }

    private void awaitEnd(Member member, int status) throws ExecutionException, InterruptedException {
        assertThat(member.process().waitFor(PATIENCE))
                .withFailMessage(() -> "A member does not end.\n" + log())
                .isTrue();
        assertThat(member.process().exitValue()).as(this::log).isEqualTo(status);
        member.reader().get();
    }

    private String log() {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        members.forEach(it -> it.process().destroyForcibly().onExit().join());
    }
}
