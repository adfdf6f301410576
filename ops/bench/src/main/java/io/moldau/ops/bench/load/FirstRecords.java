package io.moldau.ops.bench.load;

import io.moldau.common.Errors;
import io.moldau.wire.message.ProduceRequestData.TopicProduceData;
import io.moldau.wire.message.ProduceResponseData;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;

/// Writes one record with acks=all into every partition of new topics, as a producer would: one request for each
/// leader, and retries only for the partitions that were not ready. Owned by one thread.
public final class FirstRecords {

    /// A fifth of the Java producer's `retry.backoff.ms`. Without a pause the retries would slow the broker down.
    private static final Duration BACKOFF = Duration.ofMillis(20);

    private final Asker asker;
    private final Clock clock;
    private final Map<String, Set<Integer>> pending = new HashMap<>();

    private FirstRecords(Asker asker, Clock clock) {
        this.asker = asker;
        this.clock = clock;
    }

    /// Returns when every partition has accepted a record.
    ///
    /// @throws BenchFailure if one rejects it for good, or for five minutes
    public static void write(Asker asker, Clock clock, List<String> topics, int partitions) throws IOException {
        write(asker, clock, topics, 0, partitions);
    }

    /// The same for the partitions from `first` up to, but without, `end`.
    public static void write(Asker asker, Clock clock, List<String> topics, int first, int end) throws IOException {
        var records = new FirstRecords(asker, clock);
        List<Integer> all = IntStream.range(first, end).boxed().toList();
        topics.forEach(topic -> records.pending.put(topic, new HashSet<>(all)));
        long deadline = clock.nanos() + Clock.LONG.toNanos();
        while (!records.attempt()) {
            if (clock.nanos() - deadline > 0) {
                throw new BenchFailure(
                        records.pending.size() + " topics accepted no record within " + Clock.LONG.toSeconds() + " s");
            }
            clock.pause(BACKOFF);
        }
    }

    /// @return whether nothing is pending any more
    private boolean attempt() throws IOException {
        ByteBuffer batch = Batches.of(1, 16).encode(clock.milliseconds());
        Map<InetSocketAddress, List<TopicProduceData>> byLeader = new HashMap<>();
        for (Topic topic : asker.findAll(List.copyOf(pending.keySet()))) {
            Set<Integer> open = pending.getOrDefault(topic.name(), Set.of());
            topic.byLeader().forEach((leader, led) -> {
                List<Integer> some = led.stream().filter(open::contains).toList();
                if (!some.isEmpty()) {
                    byLeader.computeIfAbsent(leader, _ -> new ArrayList<>())
                            .add(ProduceFrame.topicData(topic.name(), some, batch));
                }
            });
        }
        for (ProduceResponseData response : asker.produce(byLeader)) {
            for (var topic : response.responses()) {
                topic.partitionResponses()
                        .forEach(it -> settle(topic.name(), it.index(), Errors.forCode(it.errorCode())));
            }
        }
        pending.values().removeIf(Set::isEmpty);
        return pending.isEmpty();
    }

    private void settle(String topic, int partition, Errors error) {
        if (error == Errors.NONE) {
            Objects.requireNonNull(pending.get(topic), topic).remove(partition);
        } else if (!error.retriable()) {
            throw new BenchFailure("the first record of " + topic + "-" + partition + " was rejected with " + error);
        }
    }
}
