package io.moldau.broker.coordinator.share;

import com.google.protobuf.ByteString;
import io.moldau.broker.coordinator.runtime.CoordinatorMemory;
import io.moldau.broker.coordinator.runtime.CoordinatorResult;
import io.moldau.broker.coordinator.runtime.CoordinatorRuntime;
import io.moldau.broker.coordinator.runtime.Effect;
import io.moldau.broker.coordinator.runtime.Gather;
import io.moldau.broker.coordinator.share.ShareStateApi.Row;
import io.moldau.common.ApiError;
import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import io.moldau.common.time.Time;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.wire.protocol.Message;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Serves the state of share groups that this node coordinates: finds the shard of each partition that a
/// request names, runs the request in it, and says what to say when the shard is elsewhere or not loaded yet.
///
/// Thread-safe; replies come on any thread, often the caller's before the call returns.
public final class ShareCoordinator implements AutoCloseable {

    /// Lets the log of a partition of [ShareStateTopic#NAME] go.
    @FunctionalInterface
    public interface Pruner {

        /// Called inside a shard, so it must hand the work on.
        ///
        /// @param offset what is below it is not needed
        void deleteBefore(int partition, long offset);
    }

    /// Fsyncs a partition of [ShareStateTopic#NAME]. Called inside a shard, so it must hand the work on.
    @FunctionalInterface
    public interface Fsync {
        /// @param done runs once, on any thread, also if the fsync fails or takes too long
        void fsync(int partition, Runnable done);
    }

    /// @param queue the state of a work queue; empty for a plain group
    public record Start(long offset, ByteString queue) {}

    private final Supplier<MetadataImage> image;
    private final Time time;
    private final int defaultPartitions;
    private final CoordinatorRuntime<ShareStateShard> runtime;

    /// @param defaultPartitions `share.coordinator.state.topic.num.partitions`, for as long as the topic does
    ///     not exist
    public ShareCoordinator(
            ShareCoordinatorConfig config,
            CoordinatorRuntime.Services services,
            Supplier<MetadataImage> image,
            Pruner pruner,
            int defaultPartitions) {
        this(config, services, image, pruner, defaultPartitions, CoordinatorMemory.unlimited());
    }

    /// Without an fsync of the record that says where a group begins.
    public ShareCoordinator(
            ShareCoordinatorConfig config,
            CoordinatorRuntime.Services services,
            Supplier<MetadataImage> image,
            Pruner pruner,
            int defaultPartitions,
            CoordinatorMemory memory) {
        this(config, services, image, pruner, _ -> {}, defaultPartitions, memory);
    }

    /// @param fsync of a partition of [ShareStateTopic#NAME]; no response waits for it
    public ShareCoordinator(
            ShareCoordinatorConfig config,
            CoordinatorRuntime.Services services,
            Supplier<MetadataImage> image,
            Pruner pruner,
            IntConsumer fsync,
            int defaultPartitions,
            CoordinatorMemory memory) {
        this(config, services, image, pruner, withoutWaiting(fsync), defaultPartitions, memory);
    }

    private static Fsync withoutWaiting(IntConsumer fsync) {
        return (partition, done) -> {
            fsync.accept(partition);
            done.run();
        };
    }

    public ShareCoordinator(
            ShareCoordinatorConfig config,
            CoordinatorRuntime.Services services,
            Supplier<MetadataImage> image,
            Pruner pruner,
            Fsync fsync,
            int defaultPartitions,
            CoordinatorMemory memory) {
        this.image = image;
        this.time = services.time();
        this.defaultPartitions = defaultPartitions;
        this.runtime = new CoordinatorRuntime<>(
                ShareStateTopic.NAME,
                partition -> new ShareStateShard(
                        config,
                        (topicId, index) -> image.get().liveOrTrashed(topicId, index) != null,
                        offset -> pruner.deleteBefore(partition, offset),
                        done -> fsync.fsync(partition, done),
                        () -> uncleanEpoch(image.get(), partition),
                        image,
                        memory),
                services);
    }

    private static int uncleanEpoch(MetadataImage image, int partition) {
        var registration = image.topics().partition(new TopicPartition(ShareStateTopic.NAME, partition));
        return registration == null ? 0 : registration.uncleanEpoch();
    }

    private int statePartition(SharePartitionKey key) {
        var topic = image.get().topics().topic(ShareStateTopic.NAME);
        return key.statePartition(
                topic == null || topic.partitions().isEmpty()
                        ? defaultPartitions
                        : topic.partitions().size());
    }

    /// Serves the request, each of its partitions on its own.
    public <Q extends Message, P, R extends Message, A> void serve(
            ShareStateApi<Q, P, R, A> api, Q request, Consumer<? super R> reply) {
        String group = api.group(request);
        if (group.isEmpty()) {
            reply.accept(api.refused(request, new ApiError(Errors.INVALID_REQUEST, "The group id is empty.")));
            return;
        }
        Gather.<Row<P>, Row<A>>all(
                api.questions(request),
                (row, answer) -> {
                    var key = new SharePartitionKey(group, row.topicId(), row.partition());
                    Consumer<A> told = result -> answer.complete(new Row<>(row.topicId(), row.partition(), result));
                    runtime.submit(
                            statePartition(key),
                            shard -> api.run(shard, key, row.data(), told::accept, time.milliseconds()),
                            error -> told.accept(api.result(row.partition(), ApiError.of(error))));
                },
                rows -> reply.accept(api.answer(rows)));
    }

    /// How many partitions of groups the shards of this node remember, those that are loaded.
    public void count(Consumer<Integer> reply) {
        Gather.<Integer, Integer>all(
                List.copyOf(runtime.partitions()),
                (partition, answer) -> runtime.submit(
                        partition,
                        shard -> CoordinatorResult.of(new Effect.Answer<>(answer, shard.size())),
                        error -> answer.complete(0)),
                counts ->
                        reply.accept(counts.stream().mapToInt(Integer::intValue).sum()));
    }

    /// The partitions of work queues in the loaded shards of this node.
    public void queues(Consumer<List<SharePartitionKey>> reply) {
        Gather.<Integer, List<SharePartitionKey>>all(
                List.copyOf(runtime.partitions()),
                (partition, keys) -> runtime.submit(
                        partition,
                        shard -> CoordinatorResult.of(new Effect.Answer<>(keys, shard.queues())),
                        error -> keys.complete(List.of())),
                all -> reply.accept(all.stream().flatMap(List::stream).toList()));
    }

    /// The committed start offsets of the wanted states, by shard. A shard that is still loading is left out.
    public void startOffsets(
            Predicate<SharePartitionKey> wanted, Consumer<Map<Integer, Map<SharePartitionKey, Start>>> reply) {
        List<Integer> shards = List.copyOf(runtime.partitions());
        Gather.<Integer, Optional<Map<SharePartitionKey, Start>>>all(
                shards,
                (partition, offsets) -> runtime.submit(
                        partition,
                        shard -> CoordinatorResult.of(
                                new Effect.Answer<>(offsets, Optional.of(shard.startOffsets(wanted)))),
                        _ -> offsets.complete(Optional.empty())),
                all -> {
                    var byShard = new TreeMap<Integer, Map<SharePartitionKey, Start>>();
                    for (int i = 0; i < shards.size(); i++) {
                        int shard = shards.get(i);
                        all.get(i).ifPresent(offsets -> byShard.put(shard, offsets));
                    }
                    reply.accept(byShard);
                });
    }

    // ---- metadata ----

    /// This node leads the partition.
    void elected(int partition, int leaderEpoch, MetadataImage atElection) {
        // Topics may have gone while nobody coordinated. A partition that a recovery of the quorum has taken back may
        // be added again during the load, and must not get its old start.
        runtime.elected(partition, leaderEpoch, shard -> shard.forgetLostPartitions(leaderEpoch, atElection));
    }

    /// This node leads the partition no longer.
    void resigned(int partition) {
        runtime.resigned(partition);
    }

    /// Some topics are gone.
    void topicsDeleted() {
        runtime.submitToAll(ShareStateShard::forgetDeletedTopics);
    }

    @Override
    public void close() {
        runtime.close();
    }
}
