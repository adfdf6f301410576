package io.moldau.ops.chaos.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.Fault;
import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.Subject;
import io.moldau.ops.chaos.transaction.TopicContents;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;

/// A share group at work on a cluster: its topic, its dead letters, a producer and members. Owned by the test's thread.
public final class ShareRun implements AutoCloseable {
    public static final String TOPIC = "jobs";
    public static final String GROUP = "workers";
    static final Duration LOCK = Duration.ofSeconds(2);
    private static final String LETTERS = "dlq.jobs";
    private static final int LIMIT = 5;
    private static final int PARTITIONS = 3;
    private static final int JAVA_MEMBERS = 2;
    private static final int FIRST_RECORDS = 30;
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private final ClusterProcesses cluster;
    private final ShareHistory history = new ShareHistory();
    private final KafkaProducer<String, String> producer;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<ShareMember, Future<?>> members = new HashMap<>();
    private final Queue<Exception> refusals = new ConcurrentLinkedQueue<>();
    private int sent;

    /// Three nodes with short locks and quick heartbeats, whose leaders change by kills alone.
    public static ClusterPlan plan(Subject subject, Path folder) {
        return ClusterPlan.of(subject, folder)
                .with("share.coordinator.state.topic.num.partitions", "5")
                .with("group.share.delivery.count.limit", Integer.toString(LIMIT))
                .with("group.share.min.record.lock.duration.ms", "1000")
                .with("group.share.record.lock.duration.ms", Long.toString(LOCK.toMillis()))
                .with("group.share.min.heartbeat.interval.ms", "500")
                .with("group.share.heartbeat.interval.ms", "500")
                .with("group.share.assignment.interval.ms", "0")
                .with("auto.leader.rebalance.enable", "false")
                .combined(3);
    }

    public ShareRun(ClusterProcesses cluster, long seed) throws Exception {
        this.cluster = cluster;
        cluster.view().createTopic(TOPIC, PARTITIONS, Map.of());
        cluster.view().createTopic(LETTERS, PARTITIONS, Map.of("errors.deadletterqueue.group.enable", "true"));
        configureGroup();
        // Small batches, for a member gets whole ones.
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrap(), "batch.size", 1024, "reconnect.backoff.max.ms", 200),
                new StringSerializer(),
                new StringSerializer());
        var random = new SplittableRandom(seed);
        for (int i = 0; i < JAVA_MEMBERS; i++) {
            start(new JavaShareMember(cluster.bootstrap(), history, random.split()));
        }
        try {
            // Kafka's consumers are seen at work before others could take all records from them.
            sendAndAwaitSome(FIRST_RECORDS);
        } catch (Throwable e) {
            close();
            throw e;
        }
        cluster.brokers().forEach(broker -> start(new CrashingShareMember(broker, history, random.split())));
    }

    private void configureGroup() throws Exception {
        var admin = cluster.view().admin();
        var changes = Stream.of(
                        new ConfigEntry("errors.deadletterqueue.topic.name", LETTERS),
                        new ConfigEntry("errors.deadletterqueue.copy.record.enable", "true"))
                .map(it -> new AlterConfigOp(it, AlterConfigOp.OpType.SET))
                .toList();
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, GROUP), changes))
                .all()
                .get();
        // This makes the state topic. A broker that knows of that has heard of the settings before.
        var beginnings = partitions(TOPIC).stream().collect(Collectors.toMap(it -> it, _ -> 0L));
        cluster.await("the group's offsets to be set", PATIENCE, () -> {
            admin.alterShareGroupOffsets(GROUP, beginnings).all().get();
            return true;
        });
        awaitInSync();
    }

    private void start(ShareMember member) {
        members.put(member, threads.submit(member));
    }

    private static List<TopicPartition> partitions(String topic) {
        return IntStream.range(0, PARTITIONS)
                .mapToObj(it -> new TopicPartition(topic, it))
                .toList();
    }

    /// Half of the records are sent before the kill, which comes while members work on them, and half after it.
    public void round(Fault kill, int records) throws Exception {
        sendAndAwaitSome(records / 2);
        System.out.println("share: " + kill.what());
        long began = System.nanoTime();
        kill.begin().run();
        history.kills().add(new Interval(began, System.nanoTime()));
        if (kill.survivable()) {
            sendAndAwaitSome(records - records / 2);
            kill.end().run();
        } else {
            kill.end().run();
            sendAndAwaitSome(records - records / 2);
        }
        awaitInSync();
    }

    /// Until the group is done with one of the new records in each partition.
    private void sendAndAwaitSome(int records) {
        long firstNew = Math.ceilDiv(sent, PARTITIONS);
        for (int i = 0; i < records; i++, sent++) {
            String value = "job-" + sent;
            var _ = producer.send(new ProducerRecord<>(TOPIC, sent % PARTITIONS, null, value), (at, failure) -> {
                if (failure == null) {
                    history.written().put(new Place(at.partition(), at.offset()), value);
                } else {
                    refusals.add(failure);
                }
            });
        }
        cluster.await(
                "the group to go on in every partition",
                PATIENCE,
                () -> IntStream.range(0, PARTITIONS)
                        .allMatch(it -> history.progress().getOrDefault(it, -1L) >= firstNew));
    }

    private void awaitInSync() {
        var topics = List.of(TOPIC, LETTERS, "__consumer_offsets", "__share_group_state");
        cluster.await(
                "all replicas to be in sync", PATIENCE, () -> cluster.view().allInSync(topics));
    }

    /// Waits until the group is done with everything, and judges how it got there.
    ///
    /// @param strict whether the brokers have `moldau.share.strict.delivery.count`
    /// @return what happened, in figures
    public String finish(boolean strict) throws Exception {
        producer.flush();
        assertThat(refusals).isEmpty();
        assertThat(history.written().size()).isEqualTo(sent);
        cluster.await("the group to be done with all records", PATIENCE, () -> doneRecords() == sent);
        members.keySet().forEach(ShareMember::stop);
        for (var member : members.values()) {
            member.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        }
        var letters =
                TopicContents.read(cluster.bootstrap(), partitions(LETTERS), "read_uncommitted")
                        .records()
                        .values()
                        .stream()
                        .flatMap(List::stream)
                        .map(Letter::of)
                        .toList();
        var violations = new ShareChecker(history, LIMIT, LOCK, strict).check(letters);
        String figures = figures(letters);
        assertThat(violations.stream().limit(5))
                .as(
                        "%s%n%s%nkills %s%n%s",
                        figures,
                        violations.stream().collect(Collectors.groupingBy(it -> it.kind(), Collectors.counting())),
                        history.kills(),
                        cluster.words())
                .isEmpty();
        assertThat(letters)
                .as("letters of both kinds")
                .anyMatch(Letter::rejected)
                .anyMatch(it -> !it.rejected());
        return figures;
    }

    /// The sum of the group's start offsets, as the share coordinators have them.
    private long doneRecords() throws Exception {
        var offsets = cluster.view()
                .admin()
                .listShareGroupOffsets(Map.of(GROUP, new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo(GROUP)
                .get();
        return offsets.values().stream()
                .filter(Objects::nonNull)
                .mapToLong(it -> it.startOffset())
                .sum();
    }

    private String figures(List<Letter> letters) {
        var all = history.deliveries();
        var byRecord = history.byRecord().values();
        var abandoned = all.stream().filter(it -> it.answer() == null).toList();
        return String.format(
                Locale.ROOT,
                "%d records, %d kills, %d deliveries, %d abandoned by %d members, %d letters for %d records;"
                        + " after kills %d deliveries repeated a count, and %d records came more than %d times",
                sent,
                history.kills().size(),
                all.size(),
                abandoned.size(),
                abandoned.stream().map(Delivery::fetch).distinct().count(),
                letters.size(),
                letters.stream().map(Letter::place).distinct().count(),
                byRecord.stream()
                        .mapToLong(it -> it.size()
                                - it.stream().map(Delivery::count).distinct().count())
                        .sum(),
                byRecord.stream().filter(it -> it.size() > LIMIT).count(),
                LIMIT);
    }

    @Override
    public void close() {
        members.keySet().forEach(ShareMember::stop);
        producer.close(Duration.ZERO);
        threads.close();
    }
}
