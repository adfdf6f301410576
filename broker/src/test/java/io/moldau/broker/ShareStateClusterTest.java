package io.moldau.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.share.ShareRequests;
import io.moldau.broker.coordinator.share.ShareStateTopic;
import io.moldau.broker.share.ShareGroupState;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Whole nodes that ask each other for the state of share groups: whoever is asked, and whichever node goes,
/// what was acknowledged is there.
class ShareStateClusterTest {

    private static final int PARTITIONS = 12;
    private static final int STATE_PARTITIONS = 6;
    private static final int WRITES = 20;

    @TempDir
    private Path data;

    @Test
    void whatAnyNodeWroteAnyOtherReads() throws Exception {
        var cluster = TestCluster.combined(data, 3);
        for (int id = 1; id <= 3; id++) {
            cluster.set(id, "share.coordinator.state.topic.num.partitions", "" + STATE_PARTITIONS)
                    .set(id, "share.coordinator.snapshot.update.records.per.snapshot", "5")
                    .set(id, "share.coordinator.state.topic.prune.interval.ms", "100");
        }
        try (cluster;
                Admin admin =
                        Admin.create(Map.of("bootstrap.servers", cluster.start().bootstrapServers()))) {
            var id = admin.createTopics(List.of(new NewTopic("t", PARTITIONS, (short) 1)))
                    .topicId("t")
                    .get();
            var topic = new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
            var groups = IntStream.range(0, PARTITIONS)
                    .mapToObj(partition -> new ShareRequests("g", topic, partition))
                    .toList();

            // Nobody has waited for this node, or another, to hear of the topic, and nobody has made the
            // coordinators'.
            allSucceed(
                    groups,
                    requests -> state(cluster, 1)
                            .initialize(requests.initialize(1, 0))
                            .thenApply(response -> response.results()
                                    .getFirst()
                                    .partitions()
                                    .getFirst()
                                    .errorCode()));
            for (int i = 0; i < WRITES; i++) {
                int offset = i;
                if (i == WRITES / 2) {
                    cluster.stop(2);
                }
                allSucceed(
                        groups,
                        requests -> state(cluster, offset % 2 == 0 ? 1 : 3)
                                .write(requests.write(1, 0, -1, offset, ShareRequests.batch(offset, offset, 2, 1)))
                                .thenApply(response -> response.results()
                                        .getFirst()
                                        .partitions()
                                        .getFirst()
                                        .errorCode()));
            }
            cluster.start();
            awaitDeletions(admin);
            // Its successors load what is left of the log.
            cluster.stop(3);
            for (int node = 1; node <= 2; node++) {
                for (var requests : groups) {
                    var answer = state(cluster, node)
                            .read(requests.read(node))
                            .get(60, TimeUnit.SECONDS)
                            .results()
                            .getFirst()
                            .partitions()
                            .getFirst();
                    assertThat(Errors.forCode(answer.errorCode())).isEqualTo(Errors.NONE);
                    assertThat(answer.stateBatches()).singleElement().satisfies(batch -> {
                        assertThat(batch.firstOffset()).isZero();
                        assertThat(batch.lastOffset()).isEqualTo(WRITES - 1);
                    });
                }
            }
        }
    }

    /// A power loss can take the state and keep the group's record that it exists.
    @Test
    void aGroupGetsNewStateForWhatItHasLost() throws Exception {
        var cluster = TestCluster.combined(data, 1)
                .set(1, "share.coordinator.state.topic.num.partitions", "1")
                .set(1, "offsets.topic.num.partitions", "1")
                .set(1, "group.share.min.heartbeat.interval.ms", "100")
                .set(1, "group.share.heartbeat.interval.ms", "100");
        try (cluster;
                Admin admin =
                        Admin.create(Map.of("bootstrap.servers", cluster.start().bootstrapServers()))) {
            var id = admin.createTopics(List.of(new NewTopic("t", 1, (short) 1)))
                    .topicId("t")
                    .get();
            var requests =
                    new ShareRequests("g", new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits()), 0);
            try (var consumer = member(cluster)) {
                Await.until("a start offset", Duration.ofMinutes(1), () -> {
                    consumer.poll(Duration.ofMillis(100));
                    return startOffset(cluster, requests) >= 0;
                });
            }
            try (var producer = new KafkaProducer<>(
                    Map.<String, Object>of("bootstrap.servers", cluster.bootstrapServers()),
                    new StringSerializer(),
                    new StringSerializer())) {
                producer.send(new ProducerRecord<>("t", "job")).get();
            }

            state(cluster, 1).delete(requests.delete()).get(60, TimeUnit.SECONDS);
            assertThat(startOffset(cluster, requests)).isEqualTo(-1);
            cluster.stop(1);
            cluster.start();

            var jobs = new ArrayList<String>();
            try (var consumer = member(cluster)) {
                Await.until("the job", Duration.ofMinutes(2), () -> {
                    consumer.poll(Duration.ofMillis(100)).forEach(record -> jobs.add(record.value()));
                    return !jobs.isEmpty();
                });
            }
            assertThat(jobs).containsExactly("job");
        }
    }

    /// Broker 3 stops before the start is written, and so lacks it as after a power loss.
    @Test
    void aStartThatAnUncleanElectionMayHaveLostIsTheLogStart() throws Exception {
        var cluster = TestCluster.combined(data, 1).addBroker(2).addBroker(3);
        try (cluster;
                Admin admin =
                        Admin.create(Map.of("bootstrap.servers", cluster.start().address(1, "PLAINTEXT")))) {
            var created = admin.createTopics(List.of(
                    new NewTopic("t", Map.of(0, List.of(1))),
                    new NewTopic(ShareStateTopic.NAME, Map.of(0, List.of(2, 3)))
                            .configs(Map.of("min.insync.replicas", "1", "unclean.leader.election.enable", "true"))));
            created.all().get();
            var id = created.topicId("t").get();
            var topic = new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
            var lost = new ShareRequests("lost", topic, 0);
            var started = new ShareRequests("started", topic, 0);
            var later = new ShareRequests("later", topic, 0);
            ShareGroupState state = state(cluster, 1);
            state.initialize(lost.initialize(1, -1)).get();
            state.initialize(started.initialize(1, -1)).get();
            state.write(started.write(1, 0, 7, 0)).get();
            cluster.stop(3);
            state.write(lost.write(1, 0, 5, 0)).get();
            assertThat(startOffset(cluster, lost)).isEqualTo(5);

            cluster.stop(2);
            cluster.begin(3);
            Await.until("the election", () -> startOffset(cluster, started) == 7);
            state.initialize(later.initialize(1, -1)).get();

            for (int load = 0; load < 2; load++) {
                assertThat(startOffset(cluster, lost)).isZero();
                assertThat(startOffset(cluster, later)).isEqualTo(-1);
                cluster.stop(3);
                cluster.begin(3);
                Await.until("the load", () -> startOffset(cluster, started) == 7);
            }
        }
    }

    private static KafkaShareConsumer<String, String> member(TestCluster cluster) {
        var consumer = new KafkaShareConsumer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.bootstrapServers(), "group.id", "g"),
                new StringDeserializer(),
                new StringDeserializer());
        consumer.subscribe(List.of("t"));
        return consumer;
    }

    private static long startOffset(TestCluster cluster, ShareRequests requests) throws Exception {
        return state(cluster, 1)
                .summary(requests.summary())
                .get(60, TimeUnit.SECONDS)
                .results()
                .getFirst()
                .partitions()
                .getFirst()
                .startOffset();
    }

    /// What no state needs any more goes.
    private static void awaitDeletions(Admin admin) throws Exception {
        Map<TopicPartition, OffsetSpec> starts = new HashMap<>();
        for (int partition = 0; partition < STATE_PARTITIONS; partition++) {
            starts.put(new TopicPartition(ShareStateTopic.NAME, partition), OffsetSpec.earliest());
        }
        Await.whileTrue(
                () -> admin.listOffsets(starts).all().get().values().stream().noneMatch(it -> it.offset() > 0));
    }

    private static ShareGroupState state(TestCluster cluster, int node) {
        return cluster.node(node).shareGroupState();
    }

    /// Asks for all of them at once.
    private static void allSucceed(
            List<ShareRequests> groups, Function<ShareRequests, CompletableFuture<Short>> question) throws Exception {
        var answers = groups.stream().map(question).toList();
        for (var answer : answers) {
            assertThat(Errors.forCode(answer.get(60, TimeUnit.SECONDS))).isEqualTo(Errors.NONE);
        }
    }
}
