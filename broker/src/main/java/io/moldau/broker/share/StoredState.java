package io.moldau.broker.share;

import io.moldau.broker.share.SharePartition.Answer;
import io.moldau.common.Errors;
import io.moldau.wire.message.ReadShareGroupStateRequestData;
import io.moldau.wire.message.ReadShareGroupStateResponseData;
import io.moldau.wire.message.WriteShareGroupStateRequestData;
import io.moldau.wire.message.WriteShareGroupStateResponseData;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// What the share coordinator keeps of one group and partition: questions and answers of [ShareGroupState] about that
/// one alone, with the errors in terms of those who asked for records.
final class StoredState {

    /// How reading it ended.
    sealed interface Loaded {

        /// @param startOffset -1 if the group has never been here
        record Found(int stateEpoch, long startOffset, List<RecordRun> runs, QueueState queue) implements Loaded {}

        /// The coordinator cannot be had now.
        record Later(String reason) implements Loaded {}

        record Failed(Errors error, String reason) implements Loaded {}
    }

    private final ShareGroupState state;
    private final SharePartition.Key key;
    private final int leaderEpoch;

    /// Of what was read; how often the group's offsets were set from outside.
    private volatile int stateEpoch;

    /// Writes follow each other, so these need no lock.
    private volatile QueueWriteTerms terms = QueueWriteTerms.NONE;

    private volatile boolean hasPosition;

    StoredState(ShareGroupState state, SharePartition.Key key, int leaderEpoch) {
        this.state = state;
        this.key = key;
        this.leaderEpoch = leaderEpoch;
    }

    /// What is written from now on continues that state.
    ///
    /// @return whether it reaches beyond the log's end, so that a work queue's next write truncates it
    boolean begin(Loaded.Found found, long logEnd) {
        boolean beyond = found.startOffset() > logEnd || found.runs().stream().anyMatch(run -> run.last() >= logEnd);
        stateEpoch = found.stateEpoch();
        hasPosition = found.queue().writtenAt() != null;
        terms = new QueueWriteTerms(found.queue().sequence() > 0, beyond ? logEnd : -1);
        return beyond;
    }

    int stateEpoch() {
        return stateEpoch;
    }

    /// Whether the state that was last read or sent has a [WriterPosition].
    boolean hasPosition() {
        return hasPosition;
    }

    /// Whether nobody has reset or deleted the state of a work queue since it was loaded.
    boolean isSameQueue(Loaded now) {
        return now instanceof Loaded.Found found
                && found.stateEpoch() == stateEpoch
                && found.queue().sequence() > 0;
    }

    CompletableFuture<Loaded> read() {
        return state.read(new ReadShareGroupStateRequestData()
                        .setGroupId(key.groupId())
                        .setTopics(List.of(new ReadShareGroupStateRequestData.ReadStateData()
                                .setTopicId(key.topicId())
                                .setPartitions(List.of(new ReadShareGroupStateRequestData.PartitionData()
                                        .setPartition(key.partition())
                                        .setLeaderEpoch(leaderEpoch))))))
                .thenApply(StoredState::loaded);
    }

    private static Loaded loaded(ReadShareGroupStateResponseData response) {
        for (var topic : response.results()) {
            for (var it : topic.partitions()) {
                Errors error = Errors.forCode(it.errorCode());
                if (error == Errors.NONE) {
                    return found(it);
                }
                return isPassing(error)
                        ? new Loaded.Later(reason(error, it.errorMessage()))
                        : new Loaded.Failed(forClient(error), reason(error, it.errorMessage()));
            }
        }
        return new Loaded.Failed(Errors.UNKNOWN_SERVER_ERROR, "the share coordinator's response has no such partition");
    }

    private static Loaded found(ReadShareGroupStateResponseData.PartitionResult it) {
        var runs = new ArrayList<RecordRun>();
        for (var batch : it.stateBatches()) {
            runs.add(RecordRun.restored(
                    batch.firstOffset(), batch.lastOffset(), batch.deliveryState(), batch.deliveryCount()));
        }
        try {
            QueueState queue = QueueState.decode(QueueTag.of(it.unknownTaggedFields()));
            return new Loaded.Found(it.stateEpoch(), it.startOffset(), runs, queue);
        } catch (IOException e) {
            return new Loaded.Failed(
                    Errors.UNKNOWN_SERVER_ERROR,
                    "the stored state of the work queue cannot be read (" + e.getMessage()
                            + "): use the release that wrote it, or reset the group's offsets");
        }
    }

    /// @param position stored with a work queue's state; null for none
    CompletableFuture<Answer> write(InFlightRecords.Snapshot snapshot, @Nullable WriterPosition position) {
        var batches = new ArrayList<WriteShareGroupStateRequestData.StateBatch>();
        for (RecordRun run : snapshot.runs()) {
            batches.add(new WriteShareGroupStateRequestData.StateBatch()
                    .setFirstOffset(run.first())
                    .setLastOffset(run.last())
                    .setDeliveryState(run.state().id())
                    .setDeliveryCount((short) run.deliveryCount()));
        }
        var data = new WriteShareGroupStateRequestData.PartitionData()
                .setPartition(key.partition())
                .setStateEpoch(stateEpoch)
                .setLeaderEpoch(leaderEpoch)
                .setStartOffset(snapshot.startOffset())
                .setDeliveryCompleteCount(snapshot.doneAboveStart())
                .setStateBatches(batches);
        if (!snapshot.queue().isEmpty()) {
            QueueTag.put(
                    position == null ? snapshot.queue() : QueueState.withPosition(snapshot.queue(), position),
                    data::addUnknownTaggedField);
            terms.put(data::addUnknownTaggedField);
            hasPosition = position != null;
        }
        return state.write(new WriteShareGroupStateRequestData()
                        .setGroupId(key.groupId())
                        .setTopics(List.of(new WriteShareGroupStateRequestData.WriteStateData()
                                .setTopicId(key.topicId())
                                .setPartitions(List.of(data)))))
                .thenApply(this::written);
    }

    private Answer written(WriteShareGroupStateResponseData response) {
        for (var topic : response.results()) {
            for (var it : topic.partitions()) {
                Errors error = Errors.forCode(it.errorCode());
                if (error != Errors.NONE) {
                    return new Answer(forClient(error), reason(error, it.errorMessage()));
                }
                terms = QueueWriteTerms.CONTINUES;
                return Answer.ACCEPTED;
            }
        }
        return new Answer(Errors.UNKNOWN_SERVER_ERROR, "the share coordinator's response has no such partition");
    }

    private static String reason(Errors error, @Nullable String message) {
        return "the share coordinator returned " + error + (message == null ? "" : ": " + message);
    }

    private static boolean isPassing(Errors error) {
        return switch (error) {
            case COORDINATOR_NOT_AVAILABLE,
                    COORDINATOR_LOAD_IN_PROGRESS,
                    NOT_COORDINATOR,
                    REQUEST_TIMED_OUT,
                    NETWORK_EXCEPTION -> true;
            default -> false;
        };
    }

    /// Share consumers know few errors, and look for another leader at the first.
    private static Errors forClient(Errors error) {
        return switch (error) {
            case FENCED_LEADER_EPOCH, FENCED_STATE_EPOCH -> Errors.NOT_LEADER_OR_FOLLOWER;
            case GROUP_ID_NOT_FOUND, UNKNOWN_TOPIC_OR_PARTITION -> Errors.UNKNOWN_TOPIC_OR_PARTITION;
            default -> Errors.UNKNOWN_SERVER_ERROR;
        };
    }

    /// Whether who got this answer may not write any more.
    static boolean isFenced(Errors error) {
        return error == Errors.NOT_LEADER_OR_FOLLOWER || error == Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }
}
