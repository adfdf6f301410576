package io.moldau.broker.replica;

import io.moldau.broker.metadata.TopicNames;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.FaultHandler;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.common.time.Time;
import io.moldau.log.FutureLog;
import io.moldau.log.PartitionLog;
import io.moldau.log.dir.CorruptLogs;
import io.moldau.log.dir.LogDirState;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.storage.StorageException;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.image.TrashedTopic;
import io.moldau.metadata.partition.PartitionRegistration;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The partitions this node hosts, and what to tell a client about those it does not.
///
/// Look-ups come from any thread; changes only from the thread that publishes metadata, and from whoever sees a
/// disk fail.
public final class PartitionRegistry implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionRegistry.class);

    /// Of partitions that go offline together, so many are named in the log.
    private static final int MOST_NAMED = 20;

    private final PeerActivity peerActivity;
    private final int localId;
    private final LogDirs logs;
    private final ReplicaLocations locations;
    private final Supplier<MetadataImage> image;
    private final Partition.Services services;
    private final ProduceLatency produceLatency;
    private final OpenRetries openRetries;
    private final LeavingLogs leaving;
    private final Map<TopicPartition, HostedPartition> hosted = new ConcurrentHashMap<>();

    /// Has all of them that this node leads for other replicas.
    private final Set<TopicPartition> followed = ConcurrentHashMap.newKeySet();
    /// Those of them that have changed since their last check, or have a follower that lags.
    private final Set<TopicPartition> unsettled = ConcurrentHashMap.newKeySet();

    /// [#PartitionRegistry(int, LogDirs, Supplier, Time, TailCache, FaultHandler, Replication)] for
    /// partitions with one
    /// replica.
    public PartitionRegistry(
            int localId, LogDirs logs, Supplier<MetadataImage> image, Time time, TailCache tails, FaultHandler faults) {
        this(localId, logs, image, time, tails, faults, Replication.NONE);
    }

    /// [#PartitionRegistry(int, LogDirs, Map, Supplier, Time, TailCache, FaultHandler, Replication)]
    /// without identities of directories.
    public PartitionRegistry(
            int localId,
            LogDirs logs,
            Supplier<MetadataImage> image,
            Time time,
            TailCache tails,
            FaultHandler faults,
            Replication replication) {
        this(localId, logs, Map.of(), image, time, tails, faults, replication);
    }

    /// Where nothing is counted.
    ///
    /// @param directoryIds the identity of each log directory, by its absolute path
    /// @param image the node's current metadata
    public PartitionRegistry(
            int localId,
            LogDirs logs,
            Map<Path, Uuid> directoryIds,
            Supplier<MetadataImage> image,
            Time time,
            TailCache tails,
            FaultHandler faults,
            Replication replication) {
        this(localId, logs, directoryIds, image, time, tails, faults, replication, ReplicaMetrics.NONE);
    }

    /// @param directoryIds the identity of each log directory, by its absolute path
    /// @param image the node's current metadata
    public PartitionRegistry(
            int localId,
            LogDirs logs,
            Map<Path, Uuid> directoryIds,
            Supplier<MetadataImage> image,
            Time time,
            TailCache tails,
            FaultHandler faults,
            Replication replication,
            ReplicaMetrics metrics) {
        this.localId = localId;
        this.logs = logs;
        this.locations = new ReplicaLocations(localId, logs, directoryIds);
        this.image = image;
        this.openRetries = new OpenRetries(time);
        this.peerActivity = new PeerActivity(time::nanoseconds);
        this.produceLatency = new ProduceLatency(time);
        this.services = new Partition.Services(
                localId,
                time,
                tails,
                faults,
                this::storageFailed,
                replication,
                metrics,
                new RefusedProducers(),
                new RejectedSequences(),
                // Short samples, so that a copy is spread over each second.
                new ReplicationThrottle(time::nanoseconds, 50, TimeUnit.MILLISECONDS.toNanos(100)),
                new AtomicReference<>(),
                new ConcurrentHashMap<>());
        this.leaving = new LeavingLogs(logs, locations, image, services, this::retire);
        logs.onOffline(this::directoryFailed);
    }

    /// Each log directory gets a thread that removes the logs of replicas that leave, instead of the one that
    /// publishes metadata. To be called before any metadata is published.
    public void removeLogsOn(Supplier<Executor> newThread) {
        leaving.removeOn(newThread);
    }

    /// With several log directories, each gets threads of its own for appends, and one for changes of its replicas. To
    /// be called before any metadata is published.
    public void writeOn(Supplier<Executor> newThreads, Supplier<Executor> newChangeThread) {
        if (logs.directories().size() > 1) {
            for (LogDirState it : logs.directories()) {
                services.writers().put(it.path(), new DirectoryWriters(newThreads.get(), newChangeThread.get()));
            }
        }
    }

    /// To be repeated while any directory is stalled, since a request may be on its way in.
    ///
    /// @param stalled the directories where any call hangs; their removals wait
    /// @param blocked those where a write or read does; their partitions reject requests, those that wait included
    public void setStalled(Set<Path> stalled, Set<Path> blocked) {
        services.writers().forEach((directory, writers) -> writers.setBlocked(blocked.contains(directory)));
        leaving.setStalled(stalled);
        for (Partition partition : stalled.isEmpty() ? List.<Partition>of() : onlinePartitions()) {
            // A former leader that keeps its role would give consumers no records and no error.
            partition.mailbox.resumeChange();
            if (partition.mailbox.isBlocked()) {
                partition.mailbox.notifyBlocked();
                // A response that waits for followers holds up its connection. Coordinators have their own timeouts.
                if (!TopicNames.isInternal(partition.topicPartition().topic())) {
                    partition.leadership().highWaits.end(Long.MAX_VALUE, Errors.REQUEST_TIMED_OUT);
                }
            }
        }
    }

    /// To be called before any metadata is published.
    public void readTierFrom(RemoteLog remote) {
        services.remote().set(remote);
    }

    /// Limits what is fetched for replicas that the balancer is adding.
    public ReplicationThrottle balanceThrottle() {
        return services.balanceThrottle();
    }

    public ProduceLatency produceLatency() {
        return produceLatency;
    }

    /// The node's clock.
    public Time time() {
        return services.time();
    }

    /// Which brokers have replicated with this one lately.
    public PeerActivity peerActivity() {
        return peerActivity;
    }

    public CorruptLogs corruptLogs() {
        return logs.corruptLogs();
    }

    public int localId() {
        return localId;
    }

    public HostedPartition get(TopicPartition partition) {
        HostedPartition found = hosted.get(partition);
        return found == null ? HostedPartition.NONE : found;
    }

    /// All replicas in working order.
    public List<Partition> onlinePartitions() {
        var online = new ArrayList<Partition>();
        for (HostedPartition partition : hosted.values()) {
            if (partition instanceof HostedPartition.Online(Partition it)) {
                online.add(it);
            }
        }
        return online;
    }

    /// How many replicas cannot be used because their disk failed, or their log is damaged.
    public int offlineCount() {
        return (int) hosted.values().stream()
                .filter(HostedPartition.Offline.class::isInstance)
                .count();
    }

    /// The replica, or why a client cannot have it: KAFKA_STORAGE_ERROR, NOT_LEADER_OR_FOLLOWER where other brokers
    /// host it, or UNKNOWN_TOPIC_OR_PARTITION.
    ///
    /// @throws ApiException with that error
    public Partition online(TopicPartition partition) {
        return switch (get(partition)) {
            case HostedPartition.Online(Partition it)
            when it.mailbox.isBlocked() ->
                throw new ApiException(Errors.KAFKA_STORAGE_ERROR, LeaderAppends.blocked(partition));
            case HostedPartition.Online(Partition it) -> it;
            case HostedPartition.Offline(String reason) ->
                throw new ApiException(
                        Errors.KAFKA_STORAGE_ERROR,
                        "the log of " + partition + " on this broker cannot be used: " + reason);
            case HostedPartition.None ignored -> {
                if (image.get().topics().partition(partition) != null) {
                    throw new ApiException(Errors.NOT_LEADER_OR_FOLLOWER, "this broker has no replica of " + partition);
                }
                throw new ApiException(Errors.UNKNOWN_TOPIC_OR_PARTITION, "there is no partition " + partition);
            }
        };
    }

    /// These records were refused because their partition is not here, which it may be in a moment: see
    /// [BatchOrder].
    ///
    /// @param topicName null if the request has only an id that is not known
    public void refusedWithoutReplica(ByteBuffer batches, @Nullable String topicName, Uuid topicId, int partition) {
        BatchOrder.Sent batch = BatchOrder.Sent.of(batches);
        if (!batch.isIdempotent()) {
            return;
        }
        long now = services.time().nanoseconds();
        services.withoutReplica().refused(batch.producerId(), Errors.NOT_LEADER_OR_FOLLOWER, now);
        RejectedSequences sequences = services.rejectedSequences();
        // The producer's next batch may have the id of a new topic of that name.
        String name = topicName == null && image.get().trash().topic(topicId) instanceof TrashedTopic deleted
                ? deleted.name()
                : topicName;
        if (name == null) {
            sequences.rejected(batch.producerId(), batch.epoch(), topicId, partition, batch.sequence(), now);
        } else {
            sequences.rejected(
                    batch.producerId(), batch.epoch(), new TopicPartition(name, partition), batch.sequence(), now);
        }
    }

    /// For how many pairs of producer and partition the node remembers a rejected batch.
    public int rejectedSequenceCount() {
        return services.rejectedSequences().size();
    }

    /// The name of the topic with that id.
    ///
    /// @throws ApiException with UNKNOWN_TOPIC_ID
    public String topicName(Uuid topicId) {
        TopicImage topic = image.get().topics().topic(topicId);
        if (topic == null) {
            throw new ApiException(Errors.UNKNOWN_TOPIC_ID, "there is no topic with the id " + topicId);
        }
        return topic.name();
    }

    /// Who leads a partition as far as this node's metadata says, whether it is hosted here or not.
    public @Nullable PartitionRegistration registration(TopicPartition partition) {
        return image.get().topics().partition(partition);
    }

    public MetadataImage image() {
        return image.get();
    }

    /// Has every leader look at its followers: who lags too long, and who may join the ISR.
    public void checkFollowers() {
        for (TopicPartition partition : followed) {
            if (hosted.get(partition) instanceof HostedPartition.Online(Partition it)) {
                it.checkFollowers(unsettled);
            }
        }
    }

    /// [#checkFollowers] where the passing of time can matter. Costs nothing for partitions at rest.
    ///
    /// @return how many were checked
    public int checkUnsettledFollowers() {
        int checked = 0;
        for (TopicPartition partition : List.copyOf(unsettled)) {
            if (hosted.get(partition) instanceof HostedPartition.Online(Partition it)) {
                it.checkFollowers(unsettled);
                checked++;
            } else {
                unsettled.remove(partition);
                // The metadata may have brought it back meanwhile.
                if (hosted.get(partition) instanceof HostedPartition.Online) {
                    unsettled.add(partition);
                }
            }
        }
        return checked;
    }

    // --- changes, by the metadata publisher ---

    void becomeLeader(TopicIdPartition id, PartitionRegistration registration, TopicSettings settings) {
        Partition partition = open(id, registration, settings);
        if (partition != null) {
            partition.becomeLeader(registration, settings);
            if (registration.replicas().size() > 1) {
                followed.add(id.topicPartition());
                unsettled.add(id.topicPartition());
            }
        }
    }

    void becomeFollower(TopicIdPartition id, PartitionRegistration registration, TopicSettings settings) {
        Partition partition = open(id, registration, settings);
        if (partition != null) {
            followed.remove(id.topicPartition());
            partition.becomeFollower(registration, settings);
        }
    }

    private @Nullable Partition open(TopicIdPartition id, PartitionRegistration registration, TopicSettings settings) {
        HostedPartition now = get(id.topicPartition());
        if (now instanceof HostedPartition.Online(Partition it) && it.topicId().equals(id.topicId())) {
            return it;
        }
        if (now instanceof HostedPartition.Online) {
            leaving.delete(id.topicPartition()); // the topic was deleted and made again under its name
        }
        if (now instanceof HostedPartition.Offline) {
            return null;
        }
        if (leaving.freeNames(id)) {
            openLog(id, registration, settings);
        } else {
            awaitDisk(id);
        }
        return get(id.topicPartition()) instanceof HostedPartition.Online(Partition it) ? it : null;
    }

    private void awaitDisk(TopicIdPartition id) {
        String reason = "its log, or an earlier one of that name, waits for a disk that does not respond.";
        openRetries.failed(id.topicPartition(), reason);
        hosted.put(id.topicPartition(), new HostedPartition.Offline(reason));
    }

    private void openLog(TopicIdPartition id, PartitionRegistration registration, TopicSettings settings) {
        if (locations.isInFailedDirectory(id, registration)) {
            LOG.error("The log directory has failed topic={} partition={}", id.topic(), id.partition());
            settle(id, new HostedPartition.Offline("the log directory it is in failed or was not there at the start"));
            return;
        }
        try {
            if (!leaving.recordFailuresFor(id.topicPartition()) || !leaving.renameFor(id, settings.log())) {
                awaitDisk(id);
                return;
            }
            PartitionLog log = logs.getOrCreate(id, settings.log());
            // A broker that was down has missed that the partition was lost before it was added again.
            if (registration.history().isEpochOfLostPartition(log.electionEpoch())) {
                LOG.warn(
                        "Setting aside the log of a lost partition partition={} lastEpoch={} firstEpoch={}",
                        id.topicPartition(),
                        log.electionEpoch(),
                        registration.history().firstEpoch());
                if (!leaving.replace(log, logs::setAside)) {
                    awaitDisk(id);
                    return;
                }
                log = logs.getOrCreate(id, settings.log());
            }
            settle(id, new HostedPartition.Online(new Partition(id, log, settings, services)));
        } catch (StorageException e) {
            LOG.error("No log for topic={} partition={} cause={}", id.topic(), id.partition(), e.getMessage());
            settle(id, new HostedPartition.Offline(String.valueOf(e.getMessage())));
        } catch (ApiException e) {
            // The others have nothing to do with it.
            if (isRefused(id)) {
                settle(id, new HostedPartition.Offline(String.valueOf(e.getMessage())));
                return;
            }
            if (openRetries.failed(id.topicPartition(), String.valueOf(e.getMessage()))) {
                LOG.error(
                        "A log cannot be used and will be retried topic={} partition={} reason={}",
                        id.topic(),
                        id.partition(),
                        e.getMessage());
            }
            hosted.put(id.topicPartition(), new HostedPartition.Offline(String.valueOf(e.getMessage())));
        }
    }

    /// A corrupt log is not read again while the process runs, so a retry cannot succeed. One that was
    /// unreadable or lacked disk space is.
    private boolean isRefused(TopicIdPartition id) {
        return logs.get(id.topicPartition()) instanceof PartitionLog log
                && log.topicId().equals(id.topicId())
                // In this order, since the log may be opened in between.
                && !log.awaitsRetry()
                && log.refusal() != null;
    }

    private void settle(TopicIdPartition id, HostedPartition result) {
        openRetries.remove(id.topicPartition());
        hosted.put(id.topicPartition(), result);
    }

    /// Opens offline replicas again whose cause may have passed. Called periodically.
    void retryOffline(RecoveryGate gate) {
        if (openRetries.takeTurn()) {
            gate.again(() -> {
                // Once they are forgotten here, the metadata adds them like new replicas.
                Set<TopicPartition> partitions = openRetries.partitions();
                partitions.forEach(hosted::remove);
                return partitions;
            });
        }
    }

    /// The leaders among those replicas that keep failing, with the reasons.
    SortedMap<TopicPartition, String> unopenedLeaders() {
        var leaders = openRetries.lasting();
        leaders.keySet()
                .removeIf(it -> !(registration(it) instanceof PartitionRegistration now && now.leader() == localId));
        return leaders;
    }

    ReplicaLocations locations() {
        return locations;
    }

    boolean isUnderWay(FutureLog copy) {
        return logs.moves().of(copy.log().topicPartition()) == copy;
    }

    public LeavingLogs leaving() {
        return leaving;
    }

    /// @return the replica, if it was online
    private @Nullable Partition retire(TopicPartition partition) {
        followed.remove(partition);
        openRetries.remove(partition);
        if (!(hosted.remove(partition) instanceof HostedPartition.Online(Partition it))) {
            return null;
        }
        it.retire(Errors.NOT_LEADER_OR_FOLLOWER);
        return it;
    }

    /// Waits for the replicas to apply their new roles and settings, except on a disk that does not respond.
    void awaitChanges() {
        services.writers().values().forEach(it -> it.changes.awaitProgress());
    }

    /// The replica's log was taken away. It gets another one when metadata speaks of it as new.
    void forget(TopicPartition partition) {
        if (hosted.remove(partition) instanceof HostedPartition.Online(Partition it)) {
            it.retire(Errors.KAFKA_STORAGE_ERROR);
        }
    }

    void updateSettings(Map<String, TopicSettings> ofTopic) {
        for (Partition partition : onlinePartitions()) {
            TopicSettings settings = ofTopic.get(partition.topicPartition().topic());
            if (settings != null) {
                partition.updateSettings(settings);
            }
        }
    }

    /// Ends all waits and gives back all cached memory. The logs belong to whoever opened them.
    @Override
    public void close() {
        for (Partition partition : onlinePartitions()) {
            partition.retire(Errors.NOT_LEADER_OR_FOLLOWER);
        }
        hosted.clear();
        leaving.finishAll();
    }

    // --- disks ---

    private void storageFailed(StorageException failure) {
        takeOffline(failure.directory());
    }

    private void directoryFailed(LogDirState.Offline directory) {
        takeOffline(directory.path());
    }

    private void takeOffline(Path directory) {
        var gone = new ArrayList<TopicPartition>();
        for (Partition partition : onlinePartitions()) {
            if (partition.log().logDir().equals(directory)
                    && hosted.replace(
                            partition.topicPartition(),
                            new HostedPartition.Online(partition),
                            new HostedPartition.Offline("log directory '" + directory + "' failed"))) {
                gone.add(partition.topicPartition());
                partition.retire(Errors.KAFKA_STORAGE_ERROR);
            }
        }
        if (!gone.isEmpty()) {
            LOG.error(
                    "Partitions are offline with their log directory directory={} count={} partitions={}{}",
                    directory,
                    gone.size(),
                    gone.subList(0, Math.min(gone.size(), MOST_NAMED)),
                    gone.size() > MOST_NAMED ? "..." : "");
        }
    }
}
