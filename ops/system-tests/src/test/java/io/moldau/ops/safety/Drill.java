package io.moldau.ops.safety;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.cluster.AdminPages;
import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.NodeHandle;
import io.moldau.ops.chaos.cluster.Subject;
import io.moldau.ops.chaos.cluster.Volumes;
import io.moldau.ops.metrics.Scrape;
import io.moldau.ops.node.Ran;
import io.moldau.testing.Await;
import io.moldau.testing.Condition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/// A cluster of processes with what an operator does to it and sees of it. Its topics have one partition.
final class Drill implements AutoCloseable {

    /// How long to wait for what must happen.
    static final Duration SOON = Duration.ofSeconds(Long.getLong("moldau.drill.seconds", 60));

    /// How long to watch for what must not happen: many election timeouts, and the wait before a founding.
    static final Duration WATCH = Duration.ofSeconds(5);

    private static final List<String> RECORDS =
            IntStream.range(0, 50).mapToObj(Integer::toString).toList();

    private static final Pattern ACTIVE =
            Pattern.compile("(?m)^kafka_controller_kafkacontroller_activecontrollercount 1");

    private final ClusterProcesses cluster;

    private Drill(ClusterProcesses cluster) {
        this.cluster = cluster;
    }

    /// A plan whose topics have one replica.
    static ClusterPlan unreplicated(Path folder) {
        return ClusterPlan.of(Subject.MOLDAU, folder)
                .with("default.replication.factor", "1")
                .with("min.insync.replicas", "1");
    }

    static Drill start(ClusterPlan plan) throws IOException {
        return new Drill(ClusterProcesses.start(plan));
    }

    /// No node runs yet.
    static Drill prepare(ClusterPlan plan) throws IOException {
        return new Drill(ClusterProcesses.prepare(plan));
    }

    ClusterProcesses cluster() {
        return cluster;
    }

    NodeHandle node(int id) {
        return cluster.node(id);
    }

    /// Starts the nodes together, and waits until each has started, reports what it waits for, or has ended.
    void launch(int... ids) {
        IntStream.of(ids).forEach(id -> node(id).start());
        for (int id : ids) {
            await(
                    "node " + id + " to start",
                    () -> !node(id).alive()
                            || AdminPages.get(node(id), "/metrics").statusCode() == 200);
        }
    }

    void kill(int... ids) {
        IntStream.of(ids).forEach(id -> node(id).kill());
    }

    /// Kills the nodes and empties their directories.
    void wipe(int... ids) throws IOException {
        kill(ids);
        for (int id : ids) {
            Volumes.wipe(node(id).plan().data());
        }
    }

    void restartBroker(int id) {
        kill(id);
        launch(id);
        awaitReady(id);
    }

    void await(String what, Condition condition) {
        cluster.await(what, SOON, condition);
    }

    void awaitReady(int... ids) {
        for (int id : ids) {
            await("node " + id + " to be ready", () -> !node(id).alive() || AdminPages.isReady(node(id)));
            assertThat(node(id).alive())
                    .withFailMessage(() -> "Node " + id + " has ended:\n" + String.join("\n", node(id).lastWords(8)))
                    .isTrue();
        }
    }

    void awaitHazard(int id, String kind) {
        await(kind + " on node " + id, () -> AdminPages.hasHazard(node(id), kind));
    }

    void awaitVoters(int count) {
        await(count + " voters", () -> cluster.view().quorum().voters().size() == count);
    }

    Scrape metrics(int id) throws IOException, InterruptedException {
        return Scrape.of(node(id).plan().adminUrl());
    }

    /// The running controllers that consider themselves active.
    Set<Integer> activeControllers() throws IOException, InterruptedException {
        var active = new TreeSet<Integer>();
        for (var node : cluster.controllers()) {
            if (node.alive() && isActive(node)) {
                active.add(node.id());
            }
        }
        return active;
    }

    private static boolean isActive(NodeHandle controller) throws IOException, InterruptedException {
        try {
            // A node that is still starting has no metrics.
            return ACTIVE.matcher(AdminPages.get(controller, "/metrics").body()).find();
        } catch (IOException e) {
            // One that refuses its start closes its listener before it ends.
            Await.until("the end of an unreachable node", SOON, () -> !controller.alive(), e::toString);
            return false;
        }
    }

    int awaitActiveController() {
        var active = new ArrayList<Integer>();
        await("an active controller", () -> {
            active.clear();
            active.addAll(activeControllers());
            return active.size() == 1;
        });
        return active.getFirst();
    }

    /// The controllers that are active at any time during [#WATCH].
    Set<Integer> watchActiveControllers() throws IOException, InterruptedException {
        var active = new TreeSet<Integer>();
        for (long end = System.nanoTime() + WATCH.toNanos(); System.nanoTime() - end < 0; ) {
            active.addAll(activeControllers());
            Await.pass(Duration.ofMillis(500));
        }
        return active;
    }

    /// Creates the topic on these brokers, the first as its leader, and writes to it with acks=all.
    void write(String topic, Integer... replicas) throws Exception {
        try (var admin = admin()) {
            admin.createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(replicas)))))
                    .all()
                    .get();
        }
        fill(topic);
    }

    /// Writes the records that [#assertKept] expects.
    void fill(String topic) throws Exception {
        try (var producer = TextClients.producer(cluster.bootstrap(), Map.of("acks", "all"))) {
            var sent = RECORDS.stream()
                    .map(value -> producer.send(new ProducerRecord<>(topic, 0, "k", value)))
                    .toList();
            for (var record : sent) {
                record.get(SOON.toSeconds(), TimeUnit.SECONDS);
            }
        }
    }

    /// The cluster knows the topic and serves all that was written to it.
    void assertKept(String topic) throws Exception {
        try (var admin = admin()) {
            assertThat(admin.listTopics().names().get()).as("the topics").contains(topic);
        }
        assertThat(TextClients.read(cluster.bootstrap(), new TopicPartition(topic, 0), 0))
                .as("the acknowledged records of %s", topic)
                .isEqualTo(RECORDS.stream().map(value -> "k=" + value).toList());
    }

    TopicPartitionInfo partition(String topic) throws Exception {
        return cluster.view().partitions(topic).getFirst();
    }

    void awaitInSync(String topic, int count) {
        await(count + " in-sync replicas", () -> partition(topic).isr().size() == count);
    }

    /// The first segment of the topic on this broker.
    Path segment(int id, String topic) {
        return node(id).plan().data().resolve(topic + "-0").resolve("00000000000000000000.log");
    }

    /// `moldau quorum found` or `resume` on this controller's directory.
    Ran order(String command, int id) throws IOException, InterruptedException {
        return Ran.moldau("quorum", command, "--data", node(id).plan().data().toString());
    }

    /// `moldau doctor`, with these nodes named.
    Ran doctor(int... ids) throws IOException, InterruptedException {
        var words = new ArrayList<>(List.of("doctor", "-b", cluster.bootstrap()));
        IntStream.of(ids)
                .forEach(id -> words.addAll(List.of("--node", node(id).plan().adminUrl())));
        return Ran.moldau(words.toArray(String[]::new));
    }

    /// Without a quorum `doctor` fails with these words, and does not wait for its default timeout of 30 s.
    void assertDoctorIsPrompt(List<String> words, int... ids) throws IOException, InterruptedException {
        var doctor = doctor(ids);
        assertThat(doctor.status()).isEqualTo(1);
        assertThat(doctor.output()).contains(words).contains("the cluster gets 3 s for each request");
    }

    /// A new client, which remembers nothing of the cluster as it was.
    Admin admin() {
        int timeoutMs = Math.toIntExact(SOON.toMillis());
        return Admin.create(Map.of(
                "bootstrap.servers", cluster.bootstrap(),
                "request.timeout.ms", timeoutMs,
                "default.api.timeout.ms", timeoutMs));
    }

    @Override
    public void close() {
        cluster.close();
    }
}
