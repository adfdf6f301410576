package io.moldau.ops.clients;

import io.moldau.ops.node.Logins;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// Kafka's Java client logs in by everything, and stays for several sessions.
///
/// @param folder has certificates and the token
record JavaLogins(Logins logins, Path folder, String user, String password, Duration stay) {

    private static final Duration PATIENCE = Duration.ofSeconds(20);

    /// @return for each login why it failed; empty if it did not
    Map<String, String> failures(List<String> all, UnaryOperator<String> address) {
        // Together: each waits for its sessions to end.
        Map<String, CompletableFuture<String>> running = all.stream()
                .collect(Collectors.toMap(
                        login -> login,
                        login -> CompletableFuture.supplyAsync(
                                () -> failure(login, address.apply(login)),
                                task -> Thread.ofPlatform().daemon().start(task))));
        return running.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, it -> it.getValue().join()));
    }

    private Map<String, String> properties(String login) {
        return switch (login) {
            case EveryLoginIT.TLS -> logins.nobody();
            case EveryLoginIT.CERTIFICATE -> {
                Map<String, String> own = logins.nobody();
                own.put("ssl.keystore.type", "PEM");
                own.put(
                        "ssl.keystore.location",
                        folder.resolve("client-both.pem").toString());
                yield own;
            }
            case "PLAIN" -> logins.plain(user, password);
            case "OAUTHBEARER" -> logins.bearer(folder.resolve("token"));
            default -> logins.scram(login, user, password);
        };
    }

    private String failure(String login, String address) {
        String topic = EveryLoginIT.topic(EveryLoginIT.Library.JAVA, login);
        Map<String, Object> settings = new HashMap<>(properties(login));
        settings.putAll(Map.of("bootstrap.servers", address, "group.id", topic, "auto.offset.reset", "earliest"));
        List<String> sent = new ArrayList<>();
        List<String> found = new ArrayList<>();
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic));
            // The time counts from the first record on that came back: by then everybody has logged in.
            long began = 0;
            while (found.isEmpty() || System.nanoTime() - began < stay.toNanos()) {
                if (found.isEmpty()) {
                    began = System.nanoTime();
                }
                String value = "" + sent.size();
                producer.send(new ProducerRecord<>(topic, value)).get();
                sent.add(value);
                consumer.poll(Duration.ofMillis(100)).forEach(record -> found.add(record.value()));
            }
            long last = System.nanoTime() + PATIENCE.toNanos();
            while (found.size() < sent.size() && System.nanoTime() < last) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> found.add(record.value()));
            }
        } catch (ExecutionException | RuntimeException e) {
            return e.toString();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return e.toString();
        }
        return found.equals(sent) ? "" : "sent " + sent + " and found " + found;
    }
}
