package io.moldau.broker.api.data;

import io.moldau.broker.peer.PartitionClient;
import io.moldau.broker.replica.HostedPartition;
import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.PartitionRegistry;
import io.moldau.broker.request.RequestContext;
import io.moldau.broker.request.RequestHandler;
import io.moldau.broker.request.RequestTasks;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.TopicPartition;
import io.moldau.common.acl.AclOperation;
import io.moldau.log.LogView;
import io.moldau.log.TimestampAndOffset;
import io.moldau.log.storage.StorageException;
import io.moldau.metadata.image.TierPointer;
import io.moldau.wire.message.ListOffsetsRequestData;
import io.moldau.wire.message.ListOffsetsRequestData.ListOffsetsPartition;
import io.moldau.wire.message.ListOffsetsRequestData.ListOffsetsTopic;
import io.moldau.wire.message.ListOffsetsResponseData;
import io.moldau.wire.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import io.moldau.wire.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// ListOffsets, versions 1 to 11. Timestamps below zero ask for a place instead of a time; which of them a version
/// knows is in [#lowestVersion].
///
/// Answers that need no look into a segment are made on the event loop, the others by a reader thread.
public final class ListOffsetsHandler implements RequestHandler<ListOffsetsRequestData> {

    static final long LATEST = -1L;
    static final long EARLIEST = -2L;

    /// KIP-734: the record with the greatest timestamp.
    static final long MAX_TIMESTAMP = -3L;

    /// KIP-405: the first offset on the broker's own disk.
    static final long EARLIEST_LOCAL = -4L;

    /// KIP-1005: the last offset in remote storage.
    static final long LATEST_TIERED = -5L;

    /// KIP-1023: the first offset that is not in remote storage yet.
    static final long EARLIEST_PENDING_UPLOAD = -6L;

    private static final int CONSUMER = -1;
    private static final byte READ_COMMITTED = 1;
    private static final long UNKNOWN = -1L;
    private static final int UNKNOWN_EPOCH = -1;
    private static final short LEADER_EPOCH_VERSION = 4;
    private static final short OFFSET_NOT_AVAILABLE_VERSION = 5;

    private static final TimestampAndOffset NOT_FOUND = new TimestampAndOffset(UNKNOWN, UNKNOWN, UNKNOWN_EPOCH);

    private final PartitionRegistry partitions;
    private final Executor readers;

    /// @param readers threads that may wait for the disk
    public ListOffsetsHandler(PartitionRegistry partitions, Executor readers) {
        this.partitions = partitions;
        this.readers = readers;
    }

    @Override
    public void handle(RequestContext context, ListOffsetsRequestData request) {
        Executor threads = threadsFor(request);
        if (threads != null) {
            RequestTasks.answer(threads, context, () -> answer(context, request));
        } else {
            context.respond(answer(context, request));
        }
    }

    /// Null if the request needs neither the disk nor the store.
    private @Nullable Executor threadsFor(ListOffsetsRequestData request) {
        Executor threads = null;
        for (ListOffsetsTopic topic : request.topics()) {
            for (ListOffsetsPartition partition : topic.partitions()) {
                if (partition.timestamp() >= 0 || partition.timestamp() == MAX_TIMESTAMP) {
                    Executor remote = partitions.get(new TopicPartition(topic.name(), partition.partitionIndex()))
                                    instanceof HostedPartition.Online(Partition replica)
                            ? replica.tier().searchThreads()
                            : null;
                    if (remote != null) {
                        return remote;
                    }
                    threads = readers;
                }
            }
        }
        return threads;
    }

    private ListOffsetsResponseData answer(RequestContext context, ListOffsetsRequestData request) {
        Set<TopicPartition> twice = namedTwice(request);
        var response = new ListOffsetsResponseData();
        boolean isNode = request.replicaId() != CONSUMER && context.rights().mayCluster(AclOperation.CLUSTER_ACTION);
        for (ListOffsetsTopic topic : request.topics()) {
            boolean allowed = isNode || context.rights().allowTopic(AclOperation.DESCRIBE, topic.name());
            var answers = new ArrayList<ListOffsetsPartitionResponse>();
            response.topics()
                    .add(new ListOffsetsTopicResponse().setName(topic.name()).setPartitions(answers));
            for (ListOffsetsPartition it : topic.partitions()) {
                var answer = new ListOffsetsPartitionResponse()
                        .setPartitionIndex(it.partitionIndex())
                        .setTimestamp(UNKNOWN)
                        .setOffset(UNKNOWN)
                        .setLeaderEpoch(UNKNOWN_EPOCH);
                answers.add(answer);
                if (!allowed) {
                    answer.setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
                    continue;
                }
                try {
                    var partition = new TopicPartition(topic.name(), it.partitionIndex());
                    if (twice.contains(partition)) {
                        throw new ApiException(Errors.INVALID_REQUEST, partition + " is named more than once");
                    }
                    TimestampAndOffset found = find(context.apiVersion(), request, it, partition);
                    answer.setTimestamp(found.timestamp()).setOffset(found.offset());
                    if (context.apiVersion() >= LEADER_EPOCH_VERSION) {
                        answer.setLeaderEpoch(found.leaderEpoch());
                    }
                } catch (ApiException e) {
                    answer.setErrorCode(e.error().code());
                } catch (StorageException e) {
                    answer.setErrorCode(Errors.KAFKA_STORAGE_ERROR.code());
                }
            }
        }
        return response;
    }

    private static Set<TopicPartition> namedTwice(ListOffsetsRequestData request) {
        var once = new HashSet<TopicPartition>();
        var twice = new HashSet<TopicPartition>();
        for (ListOffsetsTopic topic : request.topics()) {
            for (ListOffsetsPartition it : topic.partitions()) {
                var partition = new TopicPartition(topic.name(), it.partitionIndex());
                if (!once.add(partition)) {
                    twice.add(partition);
                }
            }
        }
        return twice;
    }

    private TimestampAndOffset find(
            short version, ListOffsetsRequestData request, ListOffsetsPartition asked, TopicPartition name) {
        long timestamp = asked.timestamp();
        if (timestamp == PartitionClient.COMPACTED && request.replicaId() != CONSUMER) {
            return compactedUpTo(partitions.online(name), asked.currentLeaderEpoch());
        }
        if (timestamp < 0 && version < lowestVersion(timestamp)) {
            throw new ApiException(
                    Errors.UNSUPPORTED_VERSION, "timestamp " + timestamp + " is not supported in version " + version);
        }
        Partition partition = partitions.online(name);
        Errors refused = partition.checkLeader(asked.currentLeaderEpoch());
        if (refused != Errors.NONE) {
            throw new ApiException(refused);
        }
        long highWatermark = partition.highWatermark();
        LogView view = partition.log().view();
        long end = request.replicaId() != CONSUMER
                ? view.logEndOffset()
                : request.isolationLevel() == READ_COMMITTED ? view.lastStableOffset(highWatermark) : highWatermark;
        // An election must not take a client back behind what it has been told (KIP-207).
        boolean lags = request.replicaId() == CONSUMER && partition.highWatermarkLags();
        if (timestamp == LATEST) {
            if (lags) {
                throw notAvailable(version, name);
            }
            return new TimestampAndOffset(UNKNOWN, end, partition.leaderEpoch());
        }
        if (timestamp == EARLIEST
                && request.replicaId() == CONSUMER
                && partition.tier().isStartUnknown()) {
            throw new ApiException(Errors.KAFKA_STORAGE_ERROR, "the tier of " + name + " has not been rebuilt yet");
        }
        if (timestamp == EARLIEST || timestamp == EARLIEST_LOCAL) {
            long start = Math.max(partition.logStartOffset(), timestamp == EARLIEST ? 0 : view.localLogStartOffset());
            return new TimestampAndOffset(UNKNOWN, start, partition.log().epochForOffset(start));
        }
        if (timestamp == LATEST_TIERED || timestamp == EARLIEST_PENDING_UPLOAD) {
            TierPointer tier = partition.tier().pointer();
            if (!tier.hasRecords()) {
                return NOT_FOUND;
            }
            return timestamp == LATEST_TIERED
                    ? new TimestampAndOffset(UNKNOWN, tier.endOffset() - 1, tier.endEpoch())
                    : new TimestampAndOffset(
                            UNKNOWN, tier.endOffset(), partition.log().epochForOffset(tier.endOffset()));
        }
        TimestampAndOffset found = timestamp == MAX_TIMESTAMP
                ? partition.tier().maxTimestamp()
                : partition.tier().offsetForTimestamp(timestamp, end);
        if (found != null && found.offset() < end) {
            return found;
        }
        if (lags) {
            throw notAvailable(version, name);
        }
        return NOT_FOUND;
    }

    /// Followers serve this too. The leader epoch shows that both replicas' offsets are of the same history.
    private static TimestampAndOffset compactedUpTo(Partition partition, int leaderEpoch) {
        if (leaderEpoch != partition.leaderEpoch()) {
            throw new ApiException(
                    leaderEpoch < partition.leaderEpoch() ? Errors.FENCED_LEADER_EPOCH : Errors.UNKNOWN_LEADER_EPOCH);
        }
        return new TimestampAndOffset(
                UNKNOWN, Math.max(partition.log().cleanedUpTo(), partition.logStartOffset()), leaderEpoch);
    }

    private static ApiException notAvailable(short version, TopicPartition partition) {
        return new ApiException(
                version >= OFFSET_NOT_AVAILABLE_VERSION ? Errors.OFFSET_NOT_AVAILABLE : Errors.LEADER_NOT_AVAILABLE,
                "the new leader of " + partition + " does not know its high watermark yet");
    }

    /// Since which version a timestamp below zero has a meaning.
    private static int lowestVersion(long timestamp) {
        if (timestamp == LATEST || timestamp == EARLIEST) {
            return 1;
        }
        if (timestamp == MAX_TIMESTAMP) {
            return 7;
        }
        if (timestamp == EARLIEST_LOCAL) {
            return 8;
        }
        if (timestamp == LATEST_TIERED) {
            return 9;
        }
        return timestamp == EARLIEST_PENDING_UPLOAD ? 11 : Integer.MAX_VALUE;
    }
}
