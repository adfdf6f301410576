package io.moldau.ops.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/// Ten groups of both protocols that check every record. Each has a permanent member; visitors join and leave all
/// but the first, which measures the end-to-end latency. Owned by the test's thread.
final class Groups implements AutoCloseable {
    private static final int GROUPS = 10;
    private static final Duration VISIT = Duration.ofSeconds(12);
    private static final Duration POLL = Duration.ofMillis(500);

    private record Group(int number, NumberedTopic topic, NumberedTopic.Progress progress) {
        boolean measuresLatency() {
            return number == 0;
        }

        Map<String, Object> settings() {
            return Map.of(
                    "group.id",
                    "group-" + number,
                    "group.protocol",
                    number % 2 == 0 ? "classic" : "consumer",
                    "auto.commit.interval.ms",
                    2_000,
                    "fetch.max.wait.ms",
                    1_000,
                    "fetch.min.bytes",
                    measuresLatency() ? 1 : 256 * 1024);
        }
    }

    private final Clients clients;
    private final Latencies latencies;
    private final List<Group> groups;
    private final Workers members = new Workers();
    private final AtomicInteger visitorsThatRead = new AtomicInteger();

    Groups(Clients clients, List<NumberedTopic> topics, Latencies latencies) {
        this.clients = clients;
        this.latencies = latencies;
        groups = IntStream.range(0, GROUPS)
                .mapToObj(it -> new Group(it, topics.get(it % topics.size()), new NumberedTopic.Progress()))
                .toList();
    }

    void start() {
        groups.forEach(group -> members.start("member-" + group.number(), () -> consume(group, () -> true)));
        members.start("visitor-a", () -> visit(0));
        members.start("visitor-b", () -> visit(GROUPS / 2));
    }

    private void visit(int first) {
        for (int turn = first; members.running(); turn++) {
            long deadline = System.nanoTime() + VISIT.toNanos();
            if (consume(groups.get(1 + turn % (GROUPS - 1)), () -> System.nanoTime() - deadline < 0) > 0) {
                visitorsThatRead.incrementAndGet();
            }
        }
    }

    private long consume(Group group, BooleanSupplier stays) {
        long read = 0;
        try (var consumer = clients.consumer(group.settings())) {
            consumer.subscribe(List.of(group.topic().name()));
            while (members.running() && stays.getAsBoolean()) {
                for (var record : consumer.poll(POLL)) {
                    group.progress().accept(record);
                    read++;
                    if (group.measuresLatency()) {
                        latencies.record(NumberedTopic.sentNanos(record));
                    }
                }
            }
        }
        return read;
    }

    void check() {
        members.check();
    }

    /// Checks that every group reads all that was written. The writers must have ended.
    String verify() {
        for (Group group : groups) {
            var _ = Await.within(
                    Duration.ofMinutes(1),
                    () -> group.progress().read().equals(group.topic().written()));
            members.check();
            assertThat(group.progress().read())
                    .as("records that group %d has read, by partition", group.number())
                    .isEqualTo(group.topic().written());
        }
        assertThat(visitorsThatRead)
                .as("visitors that were assigned partitions")
                .hasPositiveValue();
        return "%d groups read every record, with %d visitors".formatted(GROUPS, visitorsThatRead.get());
    }

    @Override
    public void close() {
        members.close();
    }
}
