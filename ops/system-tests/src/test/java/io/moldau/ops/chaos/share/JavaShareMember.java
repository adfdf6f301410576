package io.moldau.ops.chaos.share;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringDeserializer;

/// Kafka's share consumer, which now and then is closed with records in its hands.
final class JavaShareMember extends ShareMember {
    private static final int LEAVES_ONE_IN = 25;
    private static final Duration WAIT = Duration.ofSeconds(3);

    private final Map<String, Object> settings;

    JavaShareMember(String bootstrap, ShareHistory history, RandomGenerator random) {
        super(history, random);
        settings = Map.of(
                "bootstrap.servers",
                bootstrap,
                "group.id",
                ShareRun.GROUP,
                "share.acknowledgement.mode",
                "explicit",
                "max.poll.records",
                100,
                "fetch.max.wait.ms",
                100,
                "reconnect.backoff.max.ms",
                200);
    }

    @Override
    void live() {
        try {
            consume();
        } catch (KafkaException e) {
            // As when a commit finds no broker in time. The history has its records as not confirmed.
            System.out.println("share: a consumer ended by " + e);
        }
    }

    private void consume() {
        // It fetches ahead, so all that is certain of a record is that it was asked for after this.
        long born = System.nanoTime();
        var consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        try {
            consumer.subscribe(List.of(ShareRun.TOPIC));
            while (!isStopped()) {
                var records = new LinkedHashMap<Held, ConsumerRecord<String, String>>();
                for (var it : consumer.poll(Duration.ofMillis(100))) {
                    records.put(
                            new Held(
                                    new Place(it.partition(), it.offset()),
                                    it.deliveryCount().orElseThrow()),
                            it);
                }
                if (records.isEmpty()) {
                    continue;
                }
                var fetch = new Interval(born, System.nanoTime());
                var held = List.copyOf(records.keySet());
                if (random.nextInt(LEAVES_ONE_IN) == 0) {
                    abandon(held, fetch);
                    return;
                }
                answer(held, fetch, answers -> {
                    answers.forEach((it, type) -> consumer.acknowledge(records.get(it), type));
                    return commit(consumer);
                });
            }
        } finally {
            consumer.close(WAIT);
        }
    }

    private static Set<Integer> commit(KafkaShareConsumer<String, String> consumer) {
        return consumer.commitSync(WAIT).entrySet().stream()
                .filter(it -> it.getValue().isEmpty())
                .map(it -> it.getKey().partition())
                .collect(Collectors.toSet());
    }
}
