package io.moldau.ops.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.moldau.testing.Await;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/// Creates queues and their clients. A queue is a topic with one partition and a share group of the same name.
final class Queues implements AutoCloseable {

    /// Members get their assignments without waiting.
    static final Map<String, String> NODE_SETTINGS = Map.of(
            "group.share.min.heartbeat.interval.ms", "100",
            "group.share.heartbeat.interval.ms", "100",
            "group.share.assignment.interval.ms", "0",
            "group.share.min.record.lock.duration.ms", "1000",
            "offsets.topic.num.partitions", "1",
            "share.coordinator.state.topic.num.partitions", "1");

    static final Map<String, String> WITH_HEADERS = Map.of("moldau.queue.headers", "true");

    private final String bootstrap;
    private final Admin admin;

    Queues(String bootstrap) {
        this.bootstrap = bootstrap;
        this.admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
    }

    static String[] options(Map<String, String> more) {
        return with(NODE_SETTINGS, more).entrySet().stream()
                .map(it -> it.getKey() + "=" + it.getValue())
                .toArray(String[]::new);
    }

    void create(String name, Map<String, String> ofTopic, Map<String, String> ofGroup) throws Exception {
        createTopic(name, ofTopic);
        var changes = with(Map.of("share.auto.offset.reset", "earliest"), ofGroup).entrySet().stream()
                .map(it -> new AlterConfigOp(new ConfigEntry(it.getKey(), it.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, name), changes))
                .all()
                .get();
    }

    void createTopic(String name, Map<String, String> settings) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, 1, (short) -1).configs(settings)))
                .all()
                .get();
        Await.until("the topic " + name, () -> admin.listTopics().names().get().contains(name));
    }

    void setOfTopic(String name, String key, String value) throws Exception {
        set(new ConfigResource(ConfigResource.Type.TOPIC, name), key, value);
    }

    void setOfGroup(String name, String key, String value) throws Exception {
        set(new ConfigResource(ConfigResource.Type.GROUP, name), key, value);
    }

    private void set(ConfigResource resource, String key, String value) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
        Await.until(
                key,
                () -> admin.describeConfigs(List.of(resource)).all().get().values().stream()
                        .allMatch(it -> value.equals(it.get(key).value())));
    }

    KafkaProducer<String, String> producer(Map<String, Object> settings) {
        return new KafkaProducer<>(
                with(Map.of("bootstrap.servers", bootstrap), settings), new StringSerializer(), new StringSerializer());
    }

    KafkaShareConsumer<String, String> consumer(String name, Map<String, Object> settings) {
        Map<String, Object> common =
                Map.of("bootstrap.servers", bootstrap, "group.id", name, "share.acknowledgement.mode", "explicit");
        var consumer =
                new KafkaShareConsumer<>(with(common, settings), new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(name));
        return consumer;
    }

    /// @param headers names and values in turn
    static ProducerRecord<String, String> job(String queue, @Nullable String key, String value, Object... headers) {
        var record = new ProducerRecord<>(queue, 0, key, value);
        for (int i = 0; i < headers.length; i += 2) {
            record.headers()
                    .add(headers[i].toString(), headers[i + 1].toString().getBytes(UTF_8));
        }
        return record;
    }

    private static <V> Map<String, V> with(Map<String, V> base, Map<String, V> more) {
        var all = new HashMap<>(base);
        all.putAll(more);
        return all;
    }

    @Override
    public void close() {
        admin.close();
    }
}
