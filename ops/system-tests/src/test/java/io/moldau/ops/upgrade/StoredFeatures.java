package io.moldau.ops.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.node.Ran;
import io.moldau.ops.safety.TextClients;
import io.moldau.testing.Await;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import tools.jackson.databind.ObjectMapper;

/// A tiered topic, a trashed topic, a work queue and a member of a KIP-848 group: how one release writes them, and how
/// another checks them. The archives get older, so nothing in them may expire.
final class StoredFeatures {

    private static final String CENTURY_MS =
            Long.toString(Duration.ofDays(36_500).toMillis());

    static final Map<String, String> SETTINGS = Map.of(
            "remote.log.storage.system.enable", "true",
            "remote.log.manager.task.interval.ms", "200",
            "log.retention.check.interval.ms", "200",
            "moldau.topic.trash.ms", CENTURY_MS,
            "share.coordinator.state.topic.num.partitions", "1",
            "share.coordinator.state.topic.replication.factor", "1",
            "share.coordinator.state.topic.min.isr", "1",
            "group.consumer.max.session.timeout.ms", "3600000",
            "group.consumer.session.timeout.ms", "3600000");

    private static final TopicPartition TIERED = new TopicPartition("tiered", 0);
    private static final TopicPartition TRASHED = new TopicPartition("trashed", 0);
    private static final TopicPartition JOBS = new TopicPartition("jobs", 0);
    private static final Map<TopicPartition, OffsetAndMetadata> TRASHED_OFFSET =
            Map.of(TRASHED, new OffsetAndMetadata(1));
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final Duration POLL = Duration.ofMillis(100);

    private final ClusterProcesses cluster;
    private final Admin admin;
    private final String bootstrap;

    StoredFeatures(ClusterProcesses cluster) {
        this.cluster = cluster;
        this.admin = cluster.view().admin();
        this.bootstrap = cluster.bootstrap();
    }

    void write() throws Exception {
        writeTier();
        writeTrash();
        writeQueue();
        writeMember();
    }

    private void writeTier() throws Exception {
        cluster.view()
                .createTopic(
                        TIERED.topic(),
                        1,
                        Map.of("remote.storage.enable", "true", "retention.ms", "-1", "local.retention.ms", "1"));
        send(TIERED, "a", "b", "c");
        Await.until("the local segments to be deleted", PATIENCE, this::isOnlyInTheTier);
    }

    boolean isOnlyInTheTier() throws Exception {
        return admin.listOffsets(Map.of(TIERED, OffsetSpec.earliestLocal()))
                        .partitionResult(TIERED)
                        .get()
                        .offset()
                == 3;
    }

    void verifyTieredRecords() throws Exception {
        send(TIERED, "new");
        assertThat(TextClients.read(bootstrap, TIERED, 0)).containsExactly("k=a", "k=b", "k=c", "k=new");
    }

    private void writeTrash() throws Exception {
        cluster.view().createTopic(TRASHED.topic(), 1, Map.of("retention.ms", "-1"));
        send(TRASHED, "a", "b");
        admin.alterConsumerGroupOffsets("readers", TRASHED_OFFSET).all().get();
        admin.deleteTopics(List.of(TRASHED.topic())).all().get();
    }

    void verifyTrash() throws Exception {
        assertThat(admin.listTopics().names().get()).containsExactlyInAnyOrder(TIERED.topic(), JOBS.topic());
        Ran.command("topics", "undelete", TRASHED.topic(), "-b", bootstrap).succeeded();
        assertThat(TextClients.read(bootstrap, TRASHED, 0, Map.of("allow.auto.create.topics", false)))
                .containsExactly("k=a", "k=b");
        Await.until(
                "the offset in the undeleted topic",
                PATIENCE,
                () -> admin.listConsumerGroupOffsets("readers")
                        .partitionsToOffsetAndMetadata()
                        .get()
                        .equals(TRASHED_OFFSET));
    }

    private void writeQueue() throws Exception {
        cluster.view().createTopic(JOBS.topic(), 1, Map.of("moldau.queue.headers", "true", "retention.ms", "-1"));
        Ran.command(
                        "configs",
                        "set",
                        "group",
                        "workers",
                        "share.auto.offset.reset=earliest",
                        "moldau.share.retry.backoff.ms=2000",
                        "-b",
                        bootstrap)
                .succeeded();
        send(JOBS, "delayed", "accepted", "released");
        assertThat(work(2)).containsExactly("accepted 1", "released 1");
        send(JOBS, "unread");
    }

    void verifyQueue() throws Exception {
        assertThat(work(2)).containsExactlyInAnyOrder("released 2", "unread 1");
        var status = new ObjectMapper()
                .readTree(Ran.command("queue", "status", "workers", "--json", "-b", bootstrap)
                        .succeeded());
        assertThat(status.requiredAt("/total/delayed").asInt()).as("%s", status).isEqualTo(1);
        assertThat(status.requiredAt("/total/ready").asInt()).as("%s", status).isZero();
    }

    /// Accepts every job but the first delivery of "released".
    ///
    /// @return the value and delivery count of each
    private List<String> work(int count) {
        var jobs = new ArrayList<String>();
        Map<String, Object> settings =
                Map.of("bootstrap.servers", bootstrap, "group.id", "workers", "share.acknowledgement.mode", "explicit");
        try (var worker = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            worker.subscribe(List.of(JOBS.topic()));
            Await.until(
                    count + " jobs",
                    PATIENCE,
                    () -> {
                        for (var record : worker.poll(POLL)) {
                            String job = record.value() + " "
                                    + record.deliveryCount().orElseThrow();
                            jobs.add(job);
                            worker.acknowledge(
                                    record,
                                    job.equals("released 1") ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
                        }
                        return jobs.size() >= count;
                    },
                    jobs::toString);
            assertThat(worker.commitSync().values()).allMatch(Optional::isEmpty);
        }
        return jobs;
    }

    /// A static member keeps its partitions after it is closed.
    private void writeMember() {
        try (var member = TextClients.consumer(
                bootstrap,
                Map.of("group.id", "members", "group.protocol", "consumer", "group.instance.id", "static"))) {
            member.subscribe(List.of(JOBS.topic()));
            Await.until("an assignment", PATIENCE, () -> {
                member.poll(POLL);
                return !member.assignment().isEmpty();
            });
        }
    }

    void verifyMember() throws Exception {
        var group = Objects.requireNonNull(
                admin.describeConsumerGroups(List.of("members")).all().get().get("members"));
        assertThat(group.members()).singleElement().satisfies(member -> {
            assertThat(member.groupInstanceId()).contains("static");
            assertThat(member.upgraded()).contains(true);
            assertThat(member.assignment().topicPartitions()).containsExactly(JOBS);
        });
    }

    private void send(TopicPartition to, String... values) throws Exception {
        try (var producer = TextClients.producer(bootstrap, Map.of())) {
            for (String value : values) {
                var record = new ProducerRecord<>(to.topic(), to.partition(), "k", value);
                if (value.equals("delayed")) {
                    record.headers().add("moldau-deliver-after", CENTURY_MS.getBytes(StandardCharsets.UTF_8));
                }
                producer.send(record).get();
            }
        }
    }
}
