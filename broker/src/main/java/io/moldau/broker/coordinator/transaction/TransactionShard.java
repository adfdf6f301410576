package io.moldau.broker.coordinator.transaction;

import io.moldau.broker.coordinator.runtime.CoordinatorMemory;
import io.moldau.broker.coordinator.runtime.CoordinatorRecord;
import io.moldau.broker.coordinator.runtime.CoordinatorResult;
import io.moldau.broker.coordinator.runtime.CoordinatorShard;
import io.moldau.broker.coordinator.runtime.Effect;
import io.moldau.broker.coordinator.runtime.Reply;
import io.moldau.broker.coordinator.runtime.Timeline;
import io.moldau.broker.coordinator.runtime.TimerEvent;
import io.moldau.broker.coordinator.transaction.generated.TransactionLogKey;
import io.moldau.broker.coordinator.transaction.generated.TransactionLogValue;
import io.moldau.common.Errors;
import io.moldau.common.Invariant;
import io.moldau.common.TopicPartition;
import io.moldau.common.memory.Claim;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TrashImage;
import io.moldau.wire.message.DescribeTransactionsResponseData;
import io.moldau.wire.message.DescribeTransactionsResponseData.TopicData;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The transactional ids that fall on one partition of `__transaction_state`: who may write under them, and how their
/// transactions end (KIP-98, KIP-360, KIP-890).
///
/// A pure state machine: each method takes a request and the time, and returns records, answers and timers. What is
/// known of an id changes by replaying its record alone, and nobody is told of a change before it is committed; until
/// then other requests for the id are told CONCURRENT_TRANSACTIONS. Owned by whoever calls it, one call at a time: the
/// [io.moldau.broker.coordinator.runtime].
///
/// An end is decided by a record in a prepared state. From then on nothing can change it: the markers go out, again
/// and again, by this shard or by the one that loads its log, until every partition has its own. Then the transaction
/// is complete.
public final class TransactionShard implements CoordinatorShard {

    /// What goes out of a shard besides answers.
    ///
    /// @param markers takes care that every partition gets its marker
    /// @param producerIds fetches a producer id and goes on with what needs it
    /// @param unloaded told when the shard will send no more: its number and coordinator epoch
    record Outlets(Reply<EndMarkers> markers, Reply<IdWanted> producerIds, Reply<Term> unloaded) {}

    /// One leadership of one shard.
    record Term(int shard, int coordinatorEpoch) {}

    /// Something that can only be decided with a producer id nobody has had.
    ///
    /// @param then run in the shard, with the id
    record IdWanted(int shard, Resumption then, Refusal refused) {}

    @FunctionalInterface
    interface Resumption {
        CoordinatorResult with(TransactionShard shard, long producerId, long nowMs);
    }

    @FunctionalInterface
    interface Refusal {
        void because(Errors error);
    }

    /// The producer that a client takes itself to be.
    record ProducerIdAndEpoch(long producerId, short epoch) {}

    /// What a client, or another broker, asks for by its producer.
    record ProducerRequest(String transactionalId, long producerId, short producerEpoch) {}

    /// @param producerId, producerEpoch to write with from now on; -1 with an error
    record ProducerAnswer(Errors error, long producerId, short producerEpoch) {
        static ProducerAnswer failed(Errors error) {
            return new ProducerAnswer(error, TransactionState.NO_PRODUCER_ID, TransactionState.NO_EPOCH);
        }

        static ProducerAnswer of(TransactionState state) {
            return new ProducerAnswer(Errors.NONE, state.producerId(), state.producerEpoch());
        }
    }

    private static final long NO_ID = TransactionState.NO_PRODUCER_ID;
    private static final long COMPLETION_RETRY_MS = 100;

    private final int number;
    private final TransactionCoordinatorConfig config;
    private final IntSupplier transactionVersion;
    private final Outlets outlets;
    private final TransactionMetrics metrics;

    private final Timeline timeline = new Timeline();
    private final TransactionTable transactions;
    private final IdExpiry expiry;
    private final Refusals refusals = new Refusals();
    private final Supplier<MetadataImage> image;

    /// The ids whose markers were handed to the sender in this term, until their completion is committed. The sweep
    /// skips them: a second set of markers could arrive late and end the producer's next transaction. With each,
    /// the trash as it was then.
    private final Map<String, TrashImage> ending = new HashMap<>();

    private boolean sweepScheduled;
    private int coordinatorEpoch = -1;

    /// @param transactionVersion the finalized level of `transaction.version`
    TransactionShard(
            int number,
            TransactionCoordinatorConfig config,
            IntSupplier transactionVersion,
            Outlets outlets,
            TransactionMetrics metrics) {
        this(number, config, transactionVersion, outlets, metrics, CoordinatorMemory.unlimited());
    }

    TransactionShard(
            int number,
            TransactionCoordinatorConfig config,
            IntSupplier transactionVersion,
            Outlets outlets,
            TransactionMetrics metrics,
            CoordinatorMemory nodeMemory) {
        this(number, config, transactionVersion, outlets, metrics, nodeMemory, () -> MetadataImage.EMPTY);
    }

    /// @param image has the topics that were deleted and may come back
    TransactionShard(
            int number,
            TransactionCoordinatorConfig config,
            IntSupplier transactionVersion,
            Outlets outlets,
            TransactionMetrics metrics,
            CoordinatorMemory nodeMemory,
            Supplier<MetadataImage> image) {
        this.image = image;
        this.transactions = new TransactionTable(timeline, nodeMemory);
        this.expiry = new IdExpiry(transactions, config, metrics);
        this.number = number;
        this.config = config;
        this.transactionVersion = transactionVersion;
        this.outlets = outlets;
        this.metrics = metrics;
    }

    @Override
    public Timeline timeline() {
        return timeline;
    }

    @Override
    public void settle() {
        transactions.publishMemory();
    }

    // ---- producers ----

    /// Gives a producer its id and epoch, and fences those before it.
    ///
    /// @param expected what the producer was, if it is to go on
    CoordinatorResult initProducer(
            String transactionalId,
            int timeoutMs,
            @Nullable ProducerIdAndEpoch expected,
            Reply<ProducerAnswer> reply,
            long nowMs) {
        return initProducer(transactionalId, timeoutMs, expected, NO_ID, reply, nowMs);
    }

    private CoordinatorResult initProducer(
            String id,
            int timeoutMs,
            @Nullable ProducerIdAndEpoch expected,
            long freshId,
            Reply<ProducerAnswer> reply,
            long nowMs) {
        if (isOnItsWay(id)) {
            return refused(reply, Errors.CONCURRENT_TRANSACTIONS);
        }
        var state = transactions.get(id);
        var wanted = new IdWanted(
                number,
                (shard, producerId, now) -> shard.initProducer(id, timeoutMs, expected, producerId, reply, now),
                error -> reply.complete(ProducerAnswer.failed(error)));
        if (state == null) {
            if (transactions.size() >= config.maxTransactionalIds() || !transactions.admits(Claim.NEW, id, Set.of())) {
                return expiry.afterRefusal(nowMs)
                        .answer(reply, ProducerAnswer.failed(Errors.COORDINATOR_NOT_AVAILABLE))
                        .build();
            }
            return freshId == NO_ID
                    ? fetchId(wanted)
                    : initialize(id, TransactionState.first(freshId, timeoutMs, nowMs), null, reply);
        }
        if (expected != null && !mayBe(expected, state)) {
            return refused(reply, Errors.PRODUCER_FENCED);
        }
        return switch (state.status()) {
            case EMPTY, COMPLETE_COMMIT, COMPLETE_ABORT -> {
                if (expected != null && expected.epoch() != state.producerEpoch()) {
                    // Either a retry of what has been done, or somebody else has taken over.
                    yield expected.epoch() == lastEpoch(id, state)
                            ? initialize(
                                    id, state.initialized(state.producerEpoch(), timeoutMs, nowMs), expected, reply)
                            : refused(reply, Errors.PRODUCER_FENCED);
                }
                if (state.isExhausted()) {
                    yield freshId == NO_ID
                            ? fetchId(wanted)
                            : initialize(id, state.rotated(freshId, timeoutMs, nowMs), expected, reply);
                }
                yield initialize(
                        id, state.initialized((short) (state.producerEpoch() + 1), timeoutMs, nowMs), expected, reply);
            }
            // The open transaction is aborted first. The client tries again, so the epoch that this costs is never a
            // client's.
            case ONGOING -> {
                var out = new CoordinatorResult.Builder();
                fence(
                        id,
                        state,
                        freshId,
                        wanted,
                        error -> reply.complete(ProducerAnswer.failed(afterFence(error))),
                        nowMs,
                        out);
                yield out.build();
            }
            case PREPARE_COMMIT, PREPARE_ABORT, DEAD, PREPARE_EPOCH_FENCE -> throw outOfPlace(state);
        };
    }

    /// Whether the id is between two states in which something can be asked of it: a change is not
    /// committed yet, or an end is decided that the partitions do not all know of. Who asks is to ask
    /// again, whoever that is: it may be the producer of the state to come.
    private boolean isOnItsWay(String id) {
        var state = transactions.get(id);
        return transactions.isUncommitted(id) || state != null && state.status().isPrepared();
    }

    private Errors afterFence(Errors error) {
        if (error != Errors.NONE) {
            return error;
        }
        metrics.takenOver();
        return Errors.CONCURRENT_TRANSACTIONS;
    }

    /// A producer may go on if its id is the present one, or was until its epochs were used up: it may not know that it
    /// has been given another. Its epoch is looked at later.
    private static boolean mayBe(ProducerIdAndEpoch expected, TransactionState state) {
        return expected.producerId() == state.producerId()
                || expected.producerId() == state.previousProducerId()
                        && TransactionState.isExhausted(expected.epoch());
    }

    /// The epoch before the present one of the producer that has the present one, if that went on from it.
    private int lastEpoch(String id, TransactionState state) {
        var last = transactions.lastEpoch(id);
        if (last != null) {
            return last;
        }
        // A transaction of version 2 counts up by itself when it ends, and its producer may not have heard of it.
        boolean ended = state.bumpsEpochs() && state.status() != TransactionStatus.EMPTY;
        if (!ended) {
            return TransactionState.NO_EPOCH;
        }
        return state.producerId() == state.previousProducerId() ? state.producerEpoch() - 1 : Short.MAX_VALUE - 1;
    }

    private CoordinatorResult initialize(
            String id, TransactionState next, @Nullable ProducerIdAndEpoch expected, Reply<ProducerAnswer> reply) {
        return write(
                id,
                next,
                out -> {
                    if (expected == null) {
                        transactions.clearLastEpoch(id);
                    } else {
                        transactions.setLastEpoch(id, expected.epoch());
                    }
                    metrics.producerInitialized();
                },
                error -> reply.complete(error == Errors.NONE ? ProducerAnswer.of(next) : ProducerAnswer.failed(error)));
    }

    // ---- partitions ----

    /// Makes the partitions part of the producer's transaction, which begins if it is not open.
    ///
    /// @param version of the client: 0, or 2 if the broker adds them for it
    CoordinatorResult addPartitions(
            ProducerRequest producer, Set<TopicPartition> added, short version, Reply<Errors> reply, long nowMs) {
        var id = producer.transactionalId();
        if (isOnItsWay(id)) {
            return answered(reply, Errors.CONCURRENT_TRANSACTIONS);
        }
        var state = transactions.get(id);
        var refusal = refusal(producer, state);
        if (refusal != Errors.NONE || state == null) {
            return refusals.of(refusal, reply);
        }
        if (ParkedEnds.blocks(state.producerId(), added, image.get(), parked -> transactions.get(parked) != null)) {
            return answered(reply, Errors.CONCURRENT_TRANSACTIONS);
        }
        boolean grows = state.status().isIdle() || !state.partitions().containsAll(added);
        if (grows && !transactions.admits(Claim.UPKEEP, id, added)) {
            return answered(reply, Errors.COORDINATOR_NOT_AVAILABLE);
        }
        return switch (state.status()) {
            case ONGOING ->
                state.partitions().containsAll(added)
                        ? answered(reply, Errors.NONE)
                        : write(id, state.with(added, version, nowMs), out -> {}, reply);
            case EMPTY, COMPLETE_COMMIT, COMPLETE_ABORT -> {
                var next = state.with(added, version, nowMs);
                yield write(id, next, out -> out.schedule(timeoutOf(id, next), next.timeoutMs()), reply);
            }
            case PREPARE_COMMIT, PREPARE_ABORT, DEAD, PREPARE_EPOCH_FENCE -> throw outOfPlace(state);
        };
    }

    private static Errors refusal(ProducerRequest producer, @Nullable TransactionState state) {
        if (state == null || state.producerId() != producer.producerId()) {
            return Errors.INVALID_PRODUCER_ID_MAPPING;
        }
        return state.producerEpoch() == producer.producerEpoch() ? Errors.NONE : Errors.PRODUCER_FENCED;
    }

    /// Whether each of the partitions is in the producer's open transaction. What is still to be committed does not
    /// count: the partition itself has the last word (KIP-890).
    Map<TopicPartition, Errors> verify(ProducerRequest producer, Set<TopicPartition> partitions) {
        var state = transactions.committed(producer.transactionalId());
        var refusal = refusal(producer, state);
        var all = refusal == Errors.NONE && state != null && state.status().isPrepared()
                ? Errors.CONCURRENT_TRANSACTIONS
                : refusal;
        var errors = new HashMap<TopicPartition, Errors>();
        for (var partition : partitions) {
            boolean there = state != null && state.partitions().contains(partition);
            errors.put(partition, all != Errors.NONE ? all : there ? Errors.NONE : Errors.TRANSACTION_ABORTABLE);
        }
        return errors;
    }

    CoordinatorResult verify(
            ProducerRequest producer, Set<TopicPartition> partitions, Reply<Map<TopicPartition, Errors>> reply) {
        var errors = verify(producer, partitions);
        if (errors.values().stream().noneMatch(Refusals::isFinal)) {
            return answered(reply, errors);
        }
        return refusals.confirmLeadership(failure -> {
            if (failure != Errors.NONE) {
                errors.replaceAll((_, _) -> failure);
            }
            reply.complete(errors);
        });
    }

    // ---- ends ----

    /// Commits or aborts. The answer comes when that is decided for good; the markers follow.
    ///
    /// @param version of the client: 0, or 2 if its epoch is counted up by this
    CoordinatorResult endTransaction(
            ProducerRequest producer, boolean commit, short version, Reply<ProducerAnswer> reply, long nowMs) {
        return version >= TransactionState.EPOCH_BUMP_VERSION
                ? endInEpoch(producer, commit, version, NO_ID, reply, nowMs)
                : endClassic(producer, commit, reply, nowMs);
    }

    /// By state alone: the next transaction has the same epoch, so a delayed request may end the wrong one.
    private CoordinatorResult endClassic(
            ProducerRequest producer, boolean commit, Reply<ProducerAnswer> reply, long nowMs) {
        var id = producer.transactionalId();
        var state = transactions.committed(id);
        var refusal = refusal(producer, state);
        if (refusal != Errors.NONE || state == null) {
            return refused(reply, refusal);
        }
        if (isOnItsWay(id)) {
            return refused(reply, Errors.CONCURRENT_TRANSACTIONS);
        }
        return switch (state.status()) {
            case ONGOING -> end(id, state.prepared(commit, (short) 0, NO_ID, nowMs), reply);
            case COMPLETE_COMMIT ->
                commit ? answered(reply, ProducerAnswer.of(state)) : refused(reply, Errors.INVALID_TXN_STATE);
            case COMPLETE_ABORT ->
                commit ? refused(reply, Errors.INVALID_TXN_STATE) : answered(reply, ProducerAnswer.of(state));
            case EMPTY -> refused(reply, Errors.INVALID_TXN_STATE);
            case PREPARE_COMMIT, PREPARE_ABORT, DEAD, PREPARE_EPOCH_FENCE -> throw outOfPlace(state);
        };
    }

    /// By epoch (KIP-890): each transaction has its own, so a retry is told from a request for the next one.
    private CoordinatorResult endInEpoch(
            ProducerRequest producer,
            boolean commit,
            short version,
            long freshId,
            Reply<ProducerAnswer> reply,
            long nowMs) {
        var id = producer.transactionalId();
        if (isOnItsWay(id)) {
            return refused(reply, Errors.CONCURRENT_TRANSACTIONS);
        }
        var state = transactions.get(id);
        if (state == null) {
            return refused(reply, Errors.INVALID_PRODUCER_ID_MAPPING);
        }
        boolean sameEpoch = producer.producerEpoch() == state.producerEpoch();
        boolean retryAfterRotation = producer.producerId() == state.previousProducerId()
                && producer.producerEpoch() == Short.MAX_VALUE - 1
                && state.producerEpoch() == 0;
        boolean retryAfterBump = producer.producerEpoch() + 1 == state.producerEpoch();
        boolean isRetry = retryAfterBump || retryAfterRotation;
        if (producer.producerId() != state.producerId() && !retryAfterRotation) {
            return refused(reply, Errors.INVALID_PRODUCER_ID_MAPPING);
        }
        if (!sameEpoch && !(isRetry && isComplete(state))) {
            return refused(reply, Errors.PRODUCER_FENCED);
        }
        // Null where there is something to end. An abort of nothing is how a client makes sure that nothing is open.
        var answer = switch (state.status()) {
            case ONGOING -> null;
            case EMPTY -> commit ? Errors.INVALID_TXN_STATE : null;
            case COMPLETE_COMMIT -> isRetry == commit ? (commit ? Errors.NONE : null) : Errors.INVALID_TXN_STATE;
            case COMPLETE_ABORT -> commit ? Errors.INVALID_TXN_STATE : isRetry ? Errors.NONE : null;
            case PREPARE_COMMIT, PREPARE_ABORT, DEAD, PREPARE_EPOCH_FENCE -> throw outOfPlace(state);
        };
        if (answer == Errors.NONE) {
            return answered(reply, ProducerAnswer.of(state));
        }
        if (answer != null) {
            return refused(reply, answer);
        }
        if (state.isExhausted() && freshId == NO_ID) {
            return fetchId(new IdWanted(
                    number,
                    (shard, producerId, now) -> shard.endInEpoch(producer, commit, version, producerId, reply, now),
                    error -> reply.complete(ProducerAnswer.failed(error))));
        }
        return end(id, state.prepared(commit, version, state.isExhausted() ? freshId : NO_ID, nowMs), reply);
    }

    private static boolean isComplete(TransactionState state) {
        return state.status() == TransactionStatus.COMPLETE_COMMIT
                || state.status() == TransactionStatus.COMPLETE_ABORT;
    }

    private CoordinatorResult end(String id, TransactionState prepared, Reply<ProducerAnswer> reply) {
        // What the producer goes on with, whenever the markers are written.
        var after = prepared.completed(prepared.updateMs());
        return write(
                id,
                prepared,
                out -> decided(id, prepared, out),
                error ->
                        reply.complete(error == Errors.NONE ? ProducerAnswer.of(after) : ProducerAnswer.failed(error)));
    }

    /// Aborts what is open and leaves its producer behind.
    private void fence(
            String id,
            TransactionState state,
            long freshId,
            IdWanted wanted,
            Reply<Errors> reply,
            long nowMs,
            CoordinatorResult.Builder out) {
        short version = (short) transactionVersion.getAsInt();
        boolean rotates = version >= TransactionState.EPOCH_BUMP_VERSION && state.isExhausted();
        if (rotates && freshId == NO_ID) {
            out.answer(outlets.producerIds(), wanted);
            return;
        }
        var prepared = state.fenced(version, rotates ? freshId : NO_ID, nowMs);
        write(id, prepared, after -> decided(id, prepared, after), reply, out);
    }

    private void decided(String id, TransactionState prepared, CoordinatorResult.Builder out) {
        metrics.ended(prepared.status() == TransactionStatus.PREPARE_COMMIT);
        if (prepared.bumpsEpochs()) {
            transactions.clearLastEpoch(id);
        }
        out.cancel(new TransactionTimer.TimeoutOf(id));
        sendMarkers(id, prepared, out);
    }

    private void sendMarkers(String id, TransactionState prepared, CoordinatorResult.Builder out) {
        ending.put(id, image.get().trash());
        out.answer(outlets.markers(), markers(id, prepared));
    }

    /// The sender has given up on these markers. If this shard is still the coordinator, the sweep sends them again.
    CoordinatorResult abandoned(EndMarkers markers) {
        var state = transactions.get(markers.transactionalId());
        if (state != null
                && state.status().isPrepared()
                && markers(markers.transactionalId(), state).equals(markers)) {
            ending.remove(markers.transactionalId());
        }
        return CoordinatorResult.NOTHING;
    }

    /// Sends the markers of every decided transaction that has no sender. Runs for as long as any is decided and not
    /// complete, so an idle shard has no timer for it.
    CoordinatorResult sweep() {
        var out = new CoordinatorResult.Builder();
        transactions.forEachActive((id, state) -> {
            if (state.status().isPrepared()) {
                scheduleSweep(out);
                if (!transactions.isUncommitted(id) && !ending.containsKey(id)) {
                    sendMarkers(id, state, out);
                }
            }
        });
        return out.build();
    }

    private void scheduleSweep(CoordinatorResult.Builder out) {
        if (!sweepScheduled) {
            sweepScheduled = true;
            out.schedule(new TransactionTimer.Sweep(), config.abortRetryIntervalMs());
        }
    }

    private EndMarkers markers(String id, TransactionState prepared) {
        return new EndMarkers(
                number,
                coordinatorEpoch,
                id,
                prepared.producerId(),
                prepared.producerEpoch(),
                prepared.status() == TransactionStatus.PREPARE_COMMIT,
                prepared.clientVersion(),
                prepared.partitions());
    }

    /// Every partition has its marker.
    CoordinatorResult completed(EndMarkers markers, long nowMs) {
        var id = markers.transactionalId();
        var state = transactions.get(id);
        if (state == null
                || transactions.isUncommitted(id)
                || !state.status().isPrepared()
                || !markers(id, state).equals(markers)) {
            return CoordinatorResult.NOTHING; // Known already, or of an earlier term.
        }
        var records = new CoordinatorResult.Builder();
        var parked = new LinkedHashMap<>(ParkedEnds.of(state, ending.getOrDefault(id, TrashImage.EMPTY), image.get()));
        // Only a producer's first transaction after the deletion can have records in the deleted topic.
        parked.keySet().removeIf(parkedId -> transactions.get(parkedId) != null);
        if (!parked.isEmpty()) {
            // They may not fit into one batch. They come first, so none is lost if the rest is.
            records.splittable();
        }
        parked.forEach((parkedId, end) ->
                records.write(TransactionRecords.state(parkedId, end, transactionVersion.getAsInt())));
        Consumer<CoordinatorResult.Builder> committed = out -> {
            ending.remove(id);
            for (var parkedId : parked.keySet()) {
                var end = transactions.committed(parkedId);
                scheduleSweep(out);
                if (end != null && !ending.containsKey(parkedId)) {
                    sendMarkers(parkedId, end, out);
                }
            }
        };
        var written = new Written(committed, error -> {}, out -> {
            out.schedule(new TransactionTimer.Completion(markers), COMPLETION_RETRY_MS);
            scheduleSweep(out);
        });
        return records.write(
                        ParkedEnds.isParked(id)
                                ? TransactionRecords.tombstone(id)
                                : TransactionRecords.state(id, state.completed(nowMs), transactionVersion.getAsInt()))
                .then(written)
                .build();
    }

    // ---- time ----

    private static TransactionTimer.Timeout timeoutOf(String id, TransactionState open) {
        return new TransactionTimer.Timeout(id, open.producerId(), open.producerEpoch(), open.startMs());
    }

    @Override
    public CoordinatorResult onTimer(TimerEvent event, long nowMs) {
        if (!(event instanceof TransactionTimer timer)) {
            throw Invariant.unreachable("a transaction shard does not know the timer " + event);
        }
        return switch (timer) {
            case TransactionTimer.Timeout timeout -> onTimeout(timeout, NO_ID, nowMs);
            case TransactionTimer.Completion(EndMarkers markers) -> completed(markers, nowMs);
            case TransactionTimer.Sweep() -> {
                sweepScheduled = false;
                yield sweep();
            }
            case TransactionTimer.Expiration() -> expiry.step(nowMs);
        };
    }

    private CoordinatorResult onTimeout(TransactionTimer.Timeout timeout, long freshId, long nowMs) {
        var id = timeout.transactionalId();
        var state = transactions.get(id);
        // Until it is known how the transaction ends: what is under way, or is begun here, may fail.
        var out = new CoordinatorResult.Builder().schedule(timeout, config.abortRetryIntervalMs());
        if (!transactions.isUncommitted(id)) {
            if (state == null
                    || state.status() != TransactionStatus.ONGOING
                    || !timeoutOf(id, state).equals(timeout)) {
                return CoordinatorResult.NOTHING;
            }
            var wanted = new IdWanted(
                    number, (shard, producerId, now) -> shard.onTimeout(timeout, producerId, now), error -> {});
            fence(
                    id,
                    state,
                    freshId,
                    wanted,
                    error -> {
                        if (error == Errors.NONE) {
                            metrics.timedOut();
                        }
                    },
                    nowMs,
                    out);
        }
        return out.build();
    }

    // ---- writing ----

    private CoordinatorResult write(
            String id, TransactionState next, Consumer<CoordinatorResult.Builder> committed, Reply<Errors> reply) {
        var out = new CoordinatorResult.Builder();
        write(id, next, committed, reply, out);
        return out.build();
    }

    /// @param committed what follows from it
    /// @param reply told NONE when the state is committed
    private void write(
            String id,
            TransactionState next,
            Consumer<CoordinatorResult.Builder> committed,
            Reply<Errors> reply,
            CoordinatorResult.Builder out) {
        if (next.status().isPrepared()) {
            scheduleSweep(out);
        }
        // Known late, it may be past already.
        Consumer<CoordinatorResult.Builder> follow = after -> {
            var current = transactions.committed(id);
            if (current != null && current.isStep(next)) {
                committed.accept(after);
            }
        };
        out.write(TransactionRecords.state(id, next, transactionVersion.getAsInt()))
                .then(new Written(follow, reply, lost -> {}));
    }

    private CoordinatorResult fetchId(IdWanted wanted) {
        return answered(outlets.producerIds(), wanted);
    }

    private CoordinatorResult refused(Reply<ProducerAnswer> reply, Errors error) {
        return refusals.of(error, confirmed -> reply.complete(ProducerAnswer.failed(confirmed)));
    }

    private static <T> CoordinatorResult answered(Reply<T> reply, T answer) {
        return CoordinatorResult.of(new Effect.Answer<>(reply, answer));
    }

    /// Prepared states were answered before, the others are never written.
    private static RuntimeException outOfPlace(TransactionState state) {
        return Invariant.unreachable("a request was let through to a transaction in the state " + state.status());
    }

    // ---- log ----

    @Override
    public void replay(long producerId, short producerEpoch, CoordinatorRecord record) {
        if (!(record.key() instanceof TransactionLogKey key)) {
            throw Invariant.unreachable("a record of type " + record.type() + " was decoded but is not handled");
        }
        if (record.value() instanceof TransactionLogValue value) {
            transactions.put(key.transactionalId(), TransactionRecords.state(value));
        } else {
            transactions.remove(key.transactionalId());
        }
    }

    /// The record that ends a transaction lists the same partitions and may have more tagged fields. If it did not
    /// fit, the transaction would hold back read_committed consumers for good.
    @Override
    public int headroomBytes(CoordinatorRecord record) {
        return record.value() instanceof TransactionLogValue value
                        && value.transactionStatus() == TransactionStatus.ONGOING.id()
                ? TransactionRecords.TAGGED_FIELDS_BYTES
                : 0;
    }

    /// Nobody writes transactions to this topic.
    @Override
    public void replayEndTransaction(long producerId, short producerEpoch, boolean committed) {}

    @Override
    public CoordinatorResult onLoaded(long nowMs) {
        return expiry.scheduled().build();
    }

    /// The shard serves in this epoch. What its log leaves open is taken up: markers are sent, perhaps for another
    /// time, and time-outs go on from when their transactions began.
    CoordinatorResult takeUp(int leaderEpoch, long nowMs) {
        return takeUp(leaderEpoch, 0, nowMs);
    }

    /// @param restoredMs an open transaction that began earlier is from a backup. It may lack records, so it is aborted
    ///     before its producer can commit it
    CoordinatorResult takeUp(int leaderEpoch, long restoredMs, long nowMs) {
        coordinatorEpoch = leaderEpoch;
        var out = new CoordinatorResult.Builder();
        transactions.forEachActive((id, state) -> {
            if (state.status().isPrepared()) {
                sendMarkers(id, state, out);
                scheduleSweep(out);
            } else if (state.status() == TransactionStatus.ONGOING && state.startMs() < restoredMs) {
                var timeout = timeoutOf(id, state);
                var wanted = new IdWanted(
                        number, (shard, producerId, now) -> shard.onTimeout(timeout, producerId, now), error -> {});
                fence(
                        id,
                        state,
                        NO_ID,
                        wanted,
                        error -> {},
                        nowMs,
                        out.schedule(timeout, config.abortRetryIntervalMs()));
            } else if (state.status() == TransactionStatus.ONGOING) {
                // The start is by the previous coordinator's clock, which may be ahead of this one.
                long elapsedMs = Math.max(0, nowMs - state.startMs());
                out.schedule(timeoutOf(id, state), Math.max(0, state.timeoutMs() - elapsedMs));
            }
        });
        return out.build();
    }

    /// Who waits is told by what he waits for.
    @Override
    public CoordinatorResult onUnloaded(Errors error) {
        transactions.releaseMemory();
        return answered(outlets.unloaded(), new Term(number, coordinatorEpoch));
    }

    // ---- administration ----

    DescribeTransactionsResponseData.TransactionState describe(String transactionalId) {
        var described = new DescribeTransactionsResponseData.TransactionState().setTransactionalId(transactionalId);
        var state = transactions.committed(transactionalId);
        if (state == null) {
            return described.setErrorCode(Errors.TRANSACTIONAL_ID_NOT_FOUND.code());
        }
        var topics = new TreeMap<String, TopicData>();
        state.partitions().stream()
                .sorted()
                .forEach(
                        partition -> topics.computeIfAbsent(partition.topic(), topic -> new TopicData().setTopic(topic))
                                .partitions()
                                .add(partition.partition()));
        return described
                .setProducerId(state.producerId())
                .setProducerEpoch(state.producerEpoch())
                .setTransactionState(state.status().toString())
                .setTransactionTimeoutMs(state.timeoutMs())
                .setTransactionStartTimeMs(state.startMs())
                .setTopics(new ArrayList<>(topics.values()));
    }

    IdListing.Part list(IdListing listing) {
        return listing.of(transactions);
    }

    // ---- lookups, for metrics and tests ----

    TransactionCensus census() {
        return transactions.census();
    }

    @Nullable
    TransactionState state(String transactionalId) {
        return transactions.get(transactionalId);
    }

    Set<String> ids() {
        return transactions.latest().map(Map.Entry::getKey).collect(Collectors.toSet());
    }
}
