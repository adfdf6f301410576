package io.moldau.ops.safety;

import io.moldau.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// Java clients for records whose keys and values are strings.
public final class TextClients {

    private TextClients() {}

    public static KafkaProducer<String, String> producer(String bootstrap, Map<String, Object> settings) {
        var all = new HashMap<>(settings);
        all.put("bootstrap.servers", bootstrap);
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    public static KafkaConsumer<String, String> consumer(String bootstrap, Map<String, Object> settings) {
        var all = new HashMap<>(settings);
        all.put("bootstrap.servers", bootstrap);
        all.put("fetch.max.wait.ms", 50);
        return new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
    }

    /// `key=value` of each record from the offset to the end of the partition.
    public static List<String> read(String bootstrap, TopicPartition partition, long offset) {
        return read(bootstrap, partition, offset, Map.of());
    }

    /// The same with further settings of the consumer.
    public static List<String> read(
            String bootstrap, TopicPartition partition, long offset, Map<String, Object> settings) {
        try (var consumer = consumer(bootstrap, settings)) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, offset);
            long end = consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
            var read = new ArrayList<String>();
            Await.until(
                    "the end of " + partition,
                    Duration.ofSeconds(60),
                    () -> {
                        consumer.poll(Duration.ofMillis(100)).forEach(it -> read.add(it.key() + "=" + it.value()));
                        return consumer.position(partition) >= end;
                    },
                    read::toString);
            return read;
        }
    }
}
