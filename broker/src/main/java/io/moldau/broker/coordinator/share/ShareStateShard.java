package io.moldau.broker.coordinator.share;

import io.moldau.broker.coordinator.runtime.Completion;
import io.moldau.broker.coordinator.runtime.CoordinatorMemory;
import io.moldau.broker.coordinator.runtime.CoordinatorRecord;
import io.moldau.broker.coordinator.runtime.CoordinatorResult;
import io.moldau.broker.coordinator.runtime.CoordinatorShard;
import io.moldau.broker.coordinator.runtime.OrphanRemoval;
import io.moldau.broker.coordinator.runtime.Reply;
import io.moldau.broker.coordinator.runtime.ShardMemory;
import io.moldau.broker.coordinator.runtime.StoreErrors;
import io.moldau.broker.coordinator.runtime.Timeline;
import io.moldau.broker.coordinator.runtime.TimelineMap;
import io.moldau.broker.coordinator.runtime.TimerEvent;
import io.moldau.broker.coordinator.share.ShareState.Progress;
import io.moldau.broker.coordinator.share.generated.ShareSnapshotKey;
import io.moldau.broker.coordinator.share.generated.ShareSnapshotValue;
import io.moldau.broker.coordinator.share.generated.ShareUpdateKey;
import io.moldau.broker.coordinator.share.generated.ShareUpdateValue;
import io.moldau.broker.share.IfAbsentTag;
import io.moldau.broker.share.QueueTag;
import io.moldau.broker.share.QueueWriteTerms;
import io.moldau.common.ApiError;
import io.moldau.common.Errors;
import io.moldau.common.Uuid;
import io.moldau.common.memory.Claim;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.wire.message.DeleteShareGroupStateRequestData;
import io.moldau.wire.message.DeleteShareGroupStateResponseData;
import io.moldau.wire.message.InitializeShareGroupStateRequestData;
import io.moldau.wire.message.InitializeShareGroupStateResponseData;
import io.moldau.wire.message.ReadShareGroupStateRequestData;
import io.moldau.wire.message.ReadShareGroupStateResponseData;
import io.moldau.wire.message.ReadShareGroupStateSummaryRequestData;
import io.moldau.wire.message.ReadShareGroupStateSummaryResponseData;
import io.moldau.wire.message.WriteShareGroupStateRequestData;
import io.moldau.wire.message.WriteShareGroupStateResponseData;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The share coordinator for one partition of `__share_group_state`: begins, changes, tells and ends what share
/// groups remember of partitions, and fences those who speak of an earlier time (KIP-932).
///
/// Nobody is answered before everything is committed that his answer rests on.
final class ShareStateShard implements CoordinatorShard {

    /// Which partitions there are.
    @FunctionalInterface
    interface Partitions {
        boolean exist(Uuid topicId, int partition);
    }

    /// The heap of a state, here and as a share partition at its leader, and of each of its batches.
    private static final int STATE_BYTES = 1000;

    private static final int BATCH_BYTES = 40;

    private final ShareCoordinatorConfig config;
    private final Partitions partitions;
    private final LongConsumer prune;
    private final Consumer<Runnable> fsync;
    private final Timeline timeline = new Timeline();
    private final TimelineMap<SharePartitionKey, ShareState> states;
    private final ShardMemory memory;
    private final NeededOffsets needed = new NeededOffsets();
    private final LostStarts lostStarts;
    private final LostStates lostStates;

    /// Whether anything was written since the last cold snapshots but these.
    private boolean grown;

    /// @param prune is told below which offset the log is not needed
    ShareStateShard(ShareCoordinatorConfig config, Partitions partitions, LongConsumer prune) {
        this(
                config,
                partitions,
                prune,
                Runnable::run,
                () -> 0,
                () -> MetadataImage.EMPTY,
                CoordinatorMemory.unlimited());
    }

    /// @param fsync has the log fsynced, and then runs its argument on any thread
    /// @param uncleanEpoch of the shard's partition
    ShareStateShard(
            ShareCoordinatorConfig config,
            Partitions partitions,
            LongConsumer prune,
            Consumer<Runnable> fsync,
            IntSupplier uncleanEpoch,
            Supplier<MetadataImage> image,
            CoordinatorMemory nodeMemory) {
        this.lostStates = new LostStates(image);
        this.lostStarts = new LostStarts(uncleanEpoch);
        this.fsync = fsync;
        this.memory = new ShardMemory(nodeMemory);
        this.states = new TimelineMap<>(
                timeline,
                TimelineMap.weighing(
                        memory,
                        (key, state) -> weight(key, state.batches().size())
                                + state.queue().size()));
        this.config = config;
        this.partitions = partitions;
        this.prune = prune;
    }

    /// What is remembered, committed or not. A lost partition's state is not used while it awaits its tombstone.
    @Nullable
    ShareState state(SharePartitionKey key) {
        return states.get(key) instanceof ShareState state && !lostStates.contains(state)
                ? lostStates.ofCurrentPartition(key, state)
                : null;
    }

    /// The states of work queues.
    List<SharePartitionKey> queues() {
        List<SharePartitionKey> queues = new ArrayList<>();
        states.forEach((key, state) -> {
            if (!state.queue().isEmpty()) {
                queues.add(key);
            }
        });
        return queues;
    }

    /// The committed start offsets of the wanted states. It waits for no write, since retention may be what frees the
    /// disk space for one.
    Map<SharePartitionKey, ShareCoordinator.Start> startOffsets(Predicate<SharePartitionKey> wanted) {
        var offsets = new HashMap<SharePartitionKey, ShareCoordinator.Start>();
        for (var entry : states.committedEntries()) {
            if (wanted.test(entry.getKey()) && !lostStates.contains(entry.getValue())) {
                ShareState state = lostStates.ofCurrentPartition(entry.getKey(), entry.getValue());
                offsets.put(entry.getKey(), new ShareCoordinator.Start(state.startOffset(), state.queue()));
            }
        }
        return offsets;
    }

    int size() {
        return states.size();
    }

    private static long weight(SharePartitionKey key, int batches) {
        return STATE_BYTES + 2 * ShardMemory.ofText(key.groupId()) + (long) BATCH_BYTES * batches;
    }

    @Override
    public void settle() {
        memory.publish();
    }

    // ---- requests ----

    /// Begins the state, or begins it anew.
    CoordinatorResult initialize(
            SharePartitionKey key,
            InitializeShareGroupStateRequestData.PartitionData question,
            Reply<InitializeShareGroupStateResponseData.PartitionResult> reply,
            long nowMs) {
        var state = state(key);
        // A state of epoch 0 counts as missing for the group's coordinator.
        boolean keeps = state != null && state.stateEpoch() > 0 && IfAbsentTag.isIn(question);
        var refusal = ApiError.NONE;
        if (key.partition() < 0) {
            refusal = negative("partition", key.partition());
        } else if (question.stateEpoch() < 0) {
            refusal = negative("state epoch", question.stateEpoch());
        } else if (state != null && !keeps && state.stateEpoch() > question.stateEpoch()) {
            refusal = fenced(state, question.stateEpoch());
        } else if (!partitions.exist(key.topicId(), key.partition())) {
            refusal = unknown(key);
        } else if (state == null && states.size() >= config.maxStates()) {
            refusal = new ApiError(
                    Errors.COORDINATOR_NOT_AVAILABLE,
                    "This coordinator has reached its limit of share partitions, " + config.maxStates()
                            + ". Delete groups that are not used.");
        } else if (state == null && !memory.admits(Claim.GROWTH, weight(key, 0))) {
            refusal = new ApiError(Errors.COORDINATOR_NOT_AVAILABLE, memory.refuse());
        }
        var api = ShareStateApi.INITIALIZE;
        if (refusal.isFailure() || keeps) {
            return answer(api, key, reply, api.result(key.partition(), refusal), null);
        }
        int firstEpoch = lostStates.firstEpoch(key);
        var fresh = new ShareState(
                state == null ? 0 : state.snapshotEpoch() + 1,
                question.stateEpoch(),
                firstEpoch,
                firstEpoch,
                question.startOffset(),
                question.startOffset() == ShareState.NO_OFFSET ? ShareState.NO_COUNT : 0,
                List.of(),
                nowMs,
                nowMs,
                0);
        return answer(
                api,
                key,
                fresh.startOffset() == ShareState.NO_OFFSET ? reply : withFsync(reply),
                api.result(key.partition(), ApiError.NONE),
                ShareRecords.snapshot(key, fresh));
    }

    /// Takes down what became of records.
    CoordinatorResult write(
            SharePartitionKey key,
            WriteShareGroupStateRequestData.PartitionData question,
            Reply<WriteShareGroupStateResponseData.PartitionResult> reply,
            long nowMs) {
        var api = ShareStateApi.WRITE;
        var state = state(key);
        var terms = QueueWriteTerms.of(question.unknownTaggedFields());
        var refusal = refusal(key, question.leaderEpoch(), question.stateEpoch());
        if (terms.continues() && (state == null || state.queue().isEmpty())) {
            refusal = new ApiError(
                    Errors.FENCED_STATE_EPOCH, "The state of the work queue " + key + " was deleted or reinitialized.");
        } else if (!refusal.isFailure()
                && question.stateBatches().stream().anyMatch(it -> it.lastOffset() < it.firstOffset())) {
            refusal = new ApiError(Errors.INVALID_REQUEST, "A state batch ends before it begins.");
        } else if (!refusal.isFailure()
                && !memory.admits(
                        Claim.UPKEEP,
                        (long) BATCH_BYTES * question.stateBatches().size())) {
            refusal = new ApiError(Errors.COORDINATOR_NOT_AVAILABLE, memory.refuse());
        }
        if (state == null || refusal.isFailure()) {
            return answer(api, key, reply, api.result(key.partition(), refusal), null);
        }
        var batches = question.stateBatches().stream()
                .map(it -> new StateBatch(it.firstOffset(), it.lastOffset(), it.deliveryState(), it.deliveryCount()))
                .toList();
        var progress = new Progress(
                state.leaderEpoch(),
                question.startOffset(),
                question.deliveryCompleteCount(),
                batches,
                QueueTag.of(question.unknownTaggedFields()));
        // A request that a later one has overtaken truncates nothing.
        var record = terms.truncatedTo() >= 0 && QueueTag.isNewer(progress.queue(), state.queue())
                ? snapshot(key, state.truncatedTo(terms.truncatedTo()), progress, nowMs)
                : record(key, state, progress, nowMs);
        boolean begins = state.startOffset() == ShareState.NO_OFFSET && progress.startOffset() >= 0;
        return answer(api, key, begins ? withFsync(reply) : reply, api.result(key.partition(), ApiError.NONE), record);
    }

    /// For the record that says where a group begins. If a power loss takes a later one, records are delivered again;
    /// without this one, the group would begin again at the log's end. A timed-out write is in the log too.
    private <A> Reply<A> withFsync(Reply<A> reply) {
        return result -> fsync.accept(() -> reply.complete(result));
    }

    /// Tells the state to the leader of the partition. From here on leaders of earlier epochs are fenced.
    CoordinatorResult read(
            SharePartitionKey key,
            ReadShareGroupStateRequestData.PartitionData question,
            Reply<ReadShareGroupStateResponseData.PartitionResult> reply,
            long nowMs) {
        var api = ShareStateApi.READ;
        var state = state(key);
        var refusal = refusal(key, question.leaderEpoch(), Integer.MAX_VALUE);
        if (state == null || refusal.isFailure()) {
            return answer(api, key, reply, api.result(key.partition(), refusal), null);
        }
        var told = new ReadShareGroupStateResponseData.PartitionResult()
                .setPartition(key.partition())
                .setStateEpoch(state.stateEpoch())
                .setStartOffset(state.startOffset())
                .setStateBatches(state.batches().stream()
                        .map(batch -> new ReadShareGroupStateResponseData.StateBatch()
                                .setFirstOffset(batch.first())
                                .setLastOffset(batch.last())
                                .setDeliveryState(batch.state())
                                .setDeliveryCount(batch.deliveries()))
                        .toList());
        QueueTag.put(state.queue(), told::addUnknownTaggedField);
        var record = state.highestLeaderEpoch() == question.leaderEpoch() && isStored(key, state)
                ? null
                : record(
                        key,
                        state,
                        new Progress(
                                question.leaderEpoch(), state.startOffset(), state.deliveryCompleteCount(), List.of()),
                        nowMs);
        return answer(api, key, reply, told, record);
    }

    /// Tells how far the group is, to whoever asks.
    CoordinatorResult summary(
            SharePartitionKey key,
            ReadShareGroupStateSummaryRequestData.PartitionData question,
            Reply<ReadShareGroupStateSummaryResponseData.PartitionResult> reply,
            long nowMs) {
        var api = ShareStateApi.SUMMARY;
        var refusal = unknownPartition(key);
        if (refusal.isFailure()) {
            return answer(api, key, reply, api.result(key.partition(), refusal), null);
        }
        var state = state(key);
        var told = new ReadShareGroupStateSummaryResponseData.PartitionResult().setPartition(key.partition());
        if (state == null) {
            told.setStartOffset(ShareState.NO_OFFSET);
        } else {
            told.setStateEpoch(state.stateEpoch())
                    .setLeaderEpoch(state.leaderEpoch())
                    .setStartOffset(state.startOffset())
                    .setDeliveryCompleteCount(state.deliveryCompleteCount());
        }
        return answer(api, key, reply, told, null);
    }

    /// Ends the state. One that is not there has ended.
    CoordinatorResult delete(
            SharePartitionKey key,
            DeleteShareGroupStateRequestData.PartitionData question,
            Reply<DeleteShareGroupStateResponseData.PartitionResult> reply,
            long nowMs) {
        var api = ShareStateApi.DELETE;
        var refusal = unknownPartition(key);
        return answer(
                api,
                key,
                reply,
                api.result(key.partition(), refusal),
                refusal.isFailure() || !states.containsKey(key) ? null : ShareRecords.tombstone(key));
    }

    /// An update, or a snapshot when there were updates enough.
    private CoordinatorRecord record(SharePartitionKey key, ShareState state, Progress said, long nowMs) {
        var progress = state.of(said);
        if (state.updates() < config.updatesPerSnapshot() && isStored(key, state)) {
            return ShareRecords.update(
                    key,
                    state.snapshotEpoch(),
                    new Progress(
                            progress.leaderEpoch(),
                            progress.startOffset(),
                            progress.deliveryCompleteCount(),
                            StateBatch.merge(List.of(), progress.batches(), progress.startOffset()),
                            progress.queue()));
        }
        return snapshot(key, state, said, nowMs);
    }

    /// False for what stands in for a lost partition's state. An update would apply to that one.
    private boolean isStored(SharePartitionKey key, ShareState state) {
        return state.equals(states.get(key));
    }

    private static CoordinatorRecord snapshot(SharePartitionKey key, ShareState state, Progress said, long nowMs) {
        return ShareRecords.snapshot(key, state.with(state.of(said)).rewritten(nowMs, nowMs));
    }

    private static <A> CoordinatorResult answer(
            ShareStateApi<?, ?, ?, A> api,
            SharePartitionKey key,
            Reply<A> reply,
            A answer,
            @Nullable CoordinatorRecord record) {
        var out = new CoordinatorResult.Builder();
        if (record != null) {
            out.write(record);
        }
        return out.then(Completion.answer(
                        reply, answer, error -> api.result(key.partition(), ApiError.of(StoreErrors.told(error)))))
                .build();
    }

    // ---- refusals ----

    /// Why a leader of this epoch may not use the state.
    private ApiError refusal(SharePartitionKey key, int leaderEpoch, int stateEpoch) {
        if (key.partition() < 0) {
            return negative("partition", key.partition());
        }
        if (leaderEpoch < 0) {
            return negative("leader epoch", leaderEpoch);
        }
        if (stateEpoch < 0) {
            return negative("state epoch", stateEpoch);
        }
        var state = state(key);
        if (state == null) {
            return new ApiError(
                    Errors.INVALID_REQUEST, "The state of " + key + " was not initialized, so there is none to use.");
        }
        if (state.highestLeaderEpoch() > leaderEpoch) {
            return new ApiError(
                    Errors.FENCED_LEADER_EPOCH,
                    "A leader of epoch " + state.highestLeaderEpoch() + " has read the state since, this one is of "
                            + leaderEpoch + ".");
        }
        if (state.stateEpoch() > stateEpoch) {
            return fenced(state, stateEpoch);
        }
        return unknownPartition(key);
    }

    private ApiError unknownPartition(SharePartitionKey key) {
        if (key.partition() < 0) {
            return negative("partition", key.partition());
        }
        return partitions.exist(key.topicId(), key.partition()) ? ApiError.NONE : unknown(key);
    }

    private static ApiError unknown(SharePartitionKey key) {
        return new ApiError(
                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                "There is no partition " + key.partition() + " of a topic with the id " + key.topicId() + ".");
    }

    private static ApiError fenced(ShareState state, int stateEpoch) {
        return new ApiError(
                Errors.FENCED_STATE_EPOCH,
                "The state was reinitialized in epoch " + state.stateEpoch() + ", the request is of " + stateEpoch
                        + ".");
    }

    private static ApiError negative(String what, int value) {
        return new ApiError(Errors.INVALID_REQUEST, "The " + what + " is " + value + ", and must not be negative.");
    }

    // ---- upkeep ----

    /// Deletes the states of deleted topics and lost partitions, and tries again until they are gone.
    CoordinatorResult forgetDeletedTopics() {
        var out = new CoordinatorResult.Builder().splittable();
        for (var entry : states.entries()) {
            var key = entry.getKey();
            if (lostStates.contains(entry.getValue()) || !partitions.exist(key.topicId(), key.partition())) {
                out.write(ShareRecords.tombstone(key));
            }
        }
        return out.records().isEmpty()
                ? CoordinatorResult.NOTHING
                : out.then(new OrphanRemoval(() -> {}, true, ShareTimer.REMOVE_ORPHANS))
                        .build();
    }

    /// The first operation after the load.
    CoordinatorResult forgetLostPartitions(int leaderEpoch, MetadataImage atElection) {
        lostStates.onEpoch(leaderEpoch, states::entries);
        lostStates.add(
                states.entries(),
                key -> atElection.hasLiveOrTrashed(key.topicId())
                        && atElection.liveOrTrashed(key.topicId(), key.partition()) == null);
        return forgetDeletedTopics();
    }

    /// Snapshots that are old hold the log: written anew, they let it go. Where nothing else was written there is
    /// nothing to gain, so a shard that is not used stays silent.
    private CoordinatorResult snapshotCold(long nowMs) {
        var out = new CoordinatorResult.Builder()
                .splittable()
                .schedule(ShareTimer.COLD_SNAPSHOTS, config.coldSnapshotIntervalMs());
        if (grown) {
            grown = false;
            for (var entry : states.entries()) {
                var state = entry.getValue();
                if (nowMs - state.writtenMs() >= config.coldSnapshotIntervalMs() && !lostStates.contains(state)) {
                    out.write(ShareRecords.snapshot(entry.getKey(), state.rewritten(state.createdMs(), nowMs)));
                }
            }
        }
        return out.build();
    }

    @Override
    public CoordinatorResult onTimer(TimerEvent event, long nowMs) {
        return switch ((ShareTimer) event) {
            case COLD_SNAPSHOTS -> snapshotCold(nowMs);
            case REMOVE_ORPHANS -> forgetDeletedTopics();
            case PRUNE -> {
                prune.accept(needed.oldest());
                yield new CoordinatorResult.Builder()
                        .schedule(ShareTimer.PRUNE, config.pruneIntervalMs())
                        .build();
            }
        };
    }

    // ---- the log ----

    @Override
    public Timeline timeline() {
        return timeline;
    }

    @Override
    public void onLoading(int leaderEpoch) {
        lostStarts.loading(leaderEpoch);
        lostStates.onEpoch(leaderEpoch, states::entries);
    }

    @Override
    public void replay(long producerId, short producerEpoch, CoordinatorRecord record) {
        switch (record.key()) {
            case ShareSnapshotKey snapshot -> {
                var key = ShareRecords.key(snapshot);
                var value = (ShareSnapshotValue) record.value();
                needed.written(timeline.sequence(), key, value == null);
                if (value == null) {
                    states.remove(key);
                    lostStarts.deleted(key);
                    grown = true;
                } else {
                    states.put(
                            key,
                            lostStarts.replayed(key, ShareRecords.state(value, states.get(key)), value.startOffset()));
                    grown |= value.createTimestamp() == value.writeTimestamp();
                }
            }
            case ShareUpdateKey update -> {
                var key = ShareRecords.key(update);
                var value = (ShareUpdateValue) record.value();
                if (value != null) {
                    var before = states.get(key);
                    if (before == null) {
                        needed.written(timeline.sequence(), key, false);
                    }
                    states.put(key, lostStarts.replayed(key, ShareRecords.state(value, before), value.startOffset()));
                }
                grown = true;
            }
            default -> throw new IllegalStateException("a record of type " + record.type() + " is none of ours");
        }
    }

    @Override
    public void replayEndTransaction(long producerId, short producerEpoch, boolean committed) {
        // Nobody writes states in transactions.
    }

    @Override
    public void onCommitted(long sequence, long firstOffset) {
        needed.committed(sequence, firstOffset);
    }

    @Override
    public CoordinatorResult onLoaded(long nowMs) {
        lostStarts.loaded();
        return new CoordinatorResult.Builder()
                .schedule(ShareTimer.COLD_SNAPSHOTS, config.coldSnapshotIntervalMs())
                .schedule(ShareTimer.PRUNE, config.pruneIntervalMs())
                .build();
    }

    @Override
    public CoordinatorResult onUnloaded(Errors error) {
        memory.release();
        return CoordinatorResult.NOTHING;
    }
}
