package io.moldau.broker.replica;

import io.moldau.common.FaultHandler;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.common.time.Time;
import io.moldau.common.time.Timer;
import io.moldau.log.FutureLog;
import io.moldau.metadata.channel.NodeToController;
import io.moldau.metadata.controller.ControllerContext;
import io.moldau.metadata.image.LocalReplicaChanges;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.image.TrashImage;
import io.moldau.metadata.image.TrashedTopic;
import io.moldau.metadata.image.loader.LoaderManifest;
import io.moldau.metadata.image.publisher.MetadataPublisher;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.wire.message.AssignReplicasToDirsRequestData;
import io.moldau.wire.message.AssignReplicasToDirsRequestData.DirectoryData;
import io.moldau.wire.message.AssignReplicasToDirsRequestData.PartitionData;
import io.moldau.wire.message.AssignReplicasToDirsRequestData.TopicData;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells the controller in which log directory each replica of this node is, where the metadata says otherwise or
/// nothing (KIP-858): one request at a time, again until the metadata shows it. The controller can
/// then move leaders away from a directory that fails.
///
/// Hears of metadata on the loader's thread, after the replicas have. Works in a mailbox. Thread-safe.
public final class DirectoryAssignments implements MetadataPublisher, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(DirectoryAssignments.class);

    /// Kafka's bound of one request.
    private static final int MOST_PER_REQUEST = 2250;

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long REQUEST_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record Key(Uuid topicId, int partition) {}

    private final PartitionRegistry partitions;
    private final Map<Path, Uuid> directoryIds;
    private final LongSupplier brokerEpoch;
    private final NodeToController controller;
    private final Time time;
    private final Timer timer;
    private final Executor executor;
    private final Mailbox mailbox;

    /// The copies that are about to take their log's place, unless their move has been cancelled since.
    private final Map<TopicPartition, FutureLog> arriving = new ConcurrentHashMap<>();

    /// Replicas whose log cannot be used, or has not been copied again yet.
    private final Set<TopicPartition> withoutLog = ConcurrentHashMap.newKeySet();

    // Owned by the mailbox.
    private final SequencedMap<Key, Uuid> wanted = new LinkedHashMap<>();
    private final Map<Key, Uuid> wantedInTrash = new LinkedHashMap<>();
    private TrashImage trash = TrashImage.EMPTY;
    private boolean waiting;
    private boolean closed;

    /// @param directoryIds by the directories' absolute paths
    /// @param brokerEpoch of this node's registration
    /// @param executor for what the timer fires
    public DirectoryAssignments(
            PartitionRegistry partitions,
            Map<Path, Uuid> directoryIds,
            LongSupplier brokerEpoch,
            NodeToController controller,
            Time time,
            Timer timer,
            Executor executor,
            FaultHandler faults) {
        this.partitions = partitions;
        this.directoryIds = Map.copyOf(directoryIds);
        this.brokerEpoch = brokerEpoch;
        this.controller = controller;
        this.time = time;
        this.timer = timer;
        this.executor = executor;
        this.mailbox = new Mailbox(faults);
        partitions
                .leaving()
                .onTrashed(id -> mailbox.submit(() -> {
                    lookInTrash(id);
                    go();
                }));
    }

    @Override
    public String name() {
        return "directory assignments";
    }

    @Override
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage newImage, LoaderManifest manifest) {
        if (newImage.trash() != delta.base().trash()) {
            mailbox.submit(() -> onTrashChange(newImage.trash()));
        }
        LocalReplicaChanges changes = delta.topicsDelta().localChanges(partitions.localId());
        if (changes.isEmpty()) {
            return;
        }
        var found = new HashMap<Key, @Nullable Uuid>();
        for (TopicIdPartition id : changes.deleted()) {
            found.put(new Key(id.topicId(), id.partition()), null);
            arriving.remove(id.topicPartition());
        }
        changes.leaders().forEach((id, registration) -> look(id, registration, found));
        changes.followers().forEach((id, registration) -> look(id, registration, found));
        take(found);
    }

    private void onTrashChange(TrashImage changed) {
        TrashImage before = trash;
        trash = changed;
        wantedInTrash.keySet().removeIf(key -> !changed.contains(key.topicId()));
        for (TrashedTopic topic : changed.topics()) {
            if (topic != before.topic(topic.id())) {
                for (int index : topic.topic().partitions().keySet()) {
                    lookInTrash(new TopicIdPartition(topic.id(), new TopicPartition(topic.name(), index)));
                }
            }
        }
        go();
    }

    /// A deletion can come before the first assignment, or cancel a move that was announced.
    private void lookInTrash(TopicIdPartition id) {
        PartitionRegistration registration = trash.partition(id.topicId(), id.partition());
        var key = new Key(id.topicId(), id.partition());
        wantedInTrash.remove(key);
        if (registration != null
                && registration.replicas().contains(partitions.localId())
                && partitions.locations().directoryOf(id, registration) instanceof Uuid directory
                && !directory.equals(registration.directory(partitions.localId()))) {
            wantedInTrash.put(key, directory);
        }
    }

    private void take(Map<Key, @Nullable Uuid> found) {
        mailbox.submit(() -> {
            found.forEach((key, directory) -> {
                if (directory == null) {
                    wanted.remove(key);
                } else {
                    wanted.put(key, directory);
                }
            });
            go();
        });
    }

    /// Notes the directory of a replica, or null if the metadata knows it or there is none.
    private void look(TopicIdPartition id, PartitionRegistration registration, Map<Key, @Nullable Uuid> found) {
        Uuid directory =
                withoutLog.contains(id.topicPartition()) ? PartitionRegistration.LOST : whereItIs(id, registration);
        boolean known = directory == null || directory.equals(registration.directory(partitions.localId()));
        found.put(new Key(id.topicId(), id.partition()), known ? null : directory);
    }

    private @Nullable Uuid whereItIs(TopicIdPartition id, PartitionRegistration registration) {
        return switch (partitions.get(id.topicPartition())) {
            case HostedPartition.Online(Partition it) ->
                directoryIds.get(
                        arriving.get(id.topicPartition()) instanceof FutureLog copy && partitions.isUnderWay(copy)
                                ? copy.logDir()
                                : it.log().logDir());
            case HostedPartition.Offline ignored -> partitions.locations().directoryOf(id, registration);
            case HostedPartition.None ignored -> null;
        };
    }

    /// The replica has lost its log: the controller must not count on it.
    void lostLog(TopicPartition partition) {
        if (withoutLog.add(partition)) {
            lookAgain(partition);
        }
    }

    /// The replica has all records again.
    void found(TopicPartition partition) {
        if (withoutLog.remove(partition)) {
            lookAgain(partition);
        }
    }

    /// Reports this copy's directory to the controller, before the swap.
    void arriving(FutureLog copy) {
        TopicPartition partition = copy.log().topicPartition();
        if (arriving.put(partition, copy) != copy) {
            lookAgain(partition);
        }
    }

    boolean isArriving(FutureLog copy) {
        return arriving.get(copy.log().topicPartition()) == copy;
    }

    /// The replica is where its log is.
    void settled(TopicPartition partition) {
        if (arriving.remove(partition) != null) {
            lookAgain(partition);
        }
    }

    private void lookAgain(TopicPartition partition) {
        TopicImage topic = partitions.image().topics().topic(partition.topic());
        PartitionRegistration registration = topic == null ? null : topic.partition(partition.partition());
        if (topic != null && registration != null) {
            var found = new HashMap<Key, @Nullable Uuid>();
            look(new TopicIdPartition(topic.id(), partition), registration, found);
            take(found);
        }
    }

    private void go() {
        if (closed || waiting || (wanted.isEmpty() && wantedInTrash.isEmpty())) {
            return;
        }
        waiting = true;
        var request = request();
        var context = new ControllerContext(
                "User:ANONYMOUS", "", request.highestSupportedVersion(), time.nanoseconds() + REQUEST_NANOS);
        controller.forward(context, request).whenComplete((answer, failure) -> {
            if (failure != null) {
                LOG.debug("Directories not assigned reason={}", String.valueOf(failure));
            }
            // What was taken is not wanted any more when the metadata says so; that mostly comes before.
            timer.schedule(
                    time.nanoseconds() + RETRY_NANOS,
                    () -> executor.execute(() -> mailbox.submit(() -> {
                        waiting = false;
                        go();
                    })));
        });
    }

    private AssignReplicasToDirsRequestData request() {
        var request = new AssignReplicasToDirsRequestData()
                .setBrokerId(partitions.localId())
                .setBrokerEpoch(brokerEpoch.getAsLong());
        var directories = new HashMap<Uuid, DirectoryData>();
        var topics = new HashMap<Key, TopicData>();
        var all = Stream.concat(wanted.entrySet().stream(), wantedInTrash.entrySet().stream());
        all.limit(MOST_PER_REQUEST).forEach(it -> {
            DirectoryData directory = directories.computeIfAbsent(it.getValue(), id -> {
                var data = new DirectoryData().setId(id);
                request.directories().add(data);
                return data;
            });
            topics.computeIfAbsent(
                            new Key(it.getKey().topicId(), request.directories().indexOf(directory)), key -> {
                                var data = new TopicData().setTopicId(key.topicId());
                                directory.topics().add(data);
                                return data;
                            })
                    .partitions()
                    .add(new PartitionData().setPartitionIndex(it.getKey().partition()));
        });
        if (wanted.size() > MOST_PER_REQUEST) {
            // Those that the controller keeps refusing must not starve the others.
            for (int i = 0; i < MOST_PER_REQUEST; i++) {
                var sent = wanted.pollFirstEntry();
                wanted.putLast(sent.getKey(), sent.getValue());
            }
        }
        return request;
    }

    @Override
    public void close() {
        mailbox.submit(() -> {
            closed = true;
            wanted.clear();
        });
    }
}
