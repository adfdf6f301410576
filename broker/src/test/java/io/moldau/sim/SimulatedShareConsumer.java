package io.moldau.sim;

import io.moldau.broker.coordinator.group.OffsetsTopic;
import io.moldau.broker.metadata.TopicNames;
import io.moldau.broker.share.Acknowledgement;
import io.moldau.common.Errors;
import io.moldau.common.TopicIdPartition;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.wire.message.ShareFetchRequestData;
import io.moldau.wire.message.ShareFetchResponseData;
import io.moldau.wire.message.ShareFetchResponseData.AcquiredRecords;
import io.moldau.wire.message.ShareGroupHeartbeatRequestData;
import io.moldau.wire.message.ShareGroupHeartbeatResponseData;
import io.moldau.wire.protocol.ApiKey;
import io.moldau.wire.protocol.BufferRecords;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A member of the share group (KIP-932). It fetches from one broker at a time, and with its next fetch there accepts
/// most of the records; some it rejects, releases, or keeps until their lock runs out.
final class SimulatedShareConsumer extends SimulatedClient {
    static final String GROUP = "queue";

    /// Its share session at one broker.
    private static final class Session {
        private int epoch;
        private final Map<TopicIdPartition, List<AcquiredRecords>> held = new HashMap<>();
    }

    /// What a request said of one partition.
    private record Sent(TopicIdPartition id, BitSet settled, BitSet rejected, BitSet forbidden) {}

    private final List<TopicIdPartition> partitions;
    private final ShareChecker checker;
    private final @Nullable QueueChecker queue;
    private final Map<Integer, Session> sessions = new HashMap<>();
    private List<TopicIdPartition> assigned = List.of();
    private int memberEpoch;
    private boolean calm;

    SimulatedShareConsumer(SimulatedCluster cluster, int number, List<TopicIdPartition> partitions) {
        super(cluster, "share-" + number, 600 + number);
        this.partitions = partitions;
        this.checker = cluster.checks().shares();
        this.queue = cluster.checks().queue();
    }

    @Override
    void start() {
        later(1, "heartbeat", this::heartbeat);
        later(1, "share fetch", this::fetch);
    }

    /// With its pauses a member is slower than the producers, and a fetch returns one small segment.
    void calmDown() {
        calm = true;
    }

    /// What the group has still to do, null if nothing.
    @Nullable
    String complaint() {
        return partitions.stream()
                .map(checker::complaint)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    // ---- membership

    private void heartbeat() {
        int coordinator = coordinator(OffsetsTopic.NAME, GROUP);
        if (coordinator < 0) {
            refreshMetadata();
            later(100, "heartbeat", this::heartbeat);
            return;
        }
        var request = new ShareGroupHeartbeatRequestData()
                .setGroupId(GROUP)
                .setMemberId(name())
                .setMemberEpoch(memberEpoch)
                .setSubscribedTopicNames(partitions.stream()
                        .map(TopicIdPartition::topic)
                        .distinct()
                        .toList());
        var _ = send(coordinator, ApiKey.SHARE_GROUP_HEARTBEAT, 1, request, ShareGroupHeartbeatResponseData.class)
                .whenComplete((response, failure) -> {
                    if (response != null && response.errorCode() == 0) {
                        joined(response);
                    } else {
                        // The lost response may have had an assignment.
                        memberEpoch = 0;
                        failed(response == null ? error(failure) : Errors.forCode(response.errorCode()));
                    }
                    later(200 + random().nextInt(400), "heartbeat", this::heartbeat);
                });
    }

    private void joined(ShareGroupHeartbeatResponseData response) {
        memberEpoch = response.memberEpoch();
        var assignment = response.assignment();
        if (assignment != null) {
            assigned = partitions.stream()
                    .filter(id -> assignment.topicPartitions().stream()
                            .anyMatch(topic -> topic.topicId().equals(id.topicId())
                                    && topic.partitions().contains(id.partition())))
                    .toList();
            cluster().log().note(this, "share assignment", "", memberEpoch, assigned.size());
        }
    }

    // ---- records

    private int leader(TopicIdPartition id) {
        PartitionRegistration registration = registration(id);
        return registration == null ? -1 : registration.leader();
    }

    /// A calm member stays with a broker for as long as it gets records there. A fetch from an idle broker waits 200
    /// ms, and one of those for each small segment would make a backlog outlast the time that recovery is given.
    private int nextBroker() {
        if (calm) {
            for (var session : sessions.entrySet()) {
                if (!session.getValue().held.isEmpty()) {
                    return session.getKey();
                }
            }
        }
        return assigned.isEmpty() ? -1 : leader(assigned.get(random().nextInt(assigned.size())));
    }

    private void fetch() {
        int broker = nextBroker();
        if (broker < 0) {
            refreshMetadata();
            later(200, "share fetch", this::fetch);
            return;
        }
        Session session = sessions.computeIfAbsent(broker, _ -> new Session());
        var request = new ShareFetchRequestData()
                .setGroupId(GROUP)
                .setMemberId(name())
                .setShareSessionEpoch(session.epoch++)
                .setMaxWaitMs(200)
                .setMinBytes(1)
                .setMaxBytes(1 << 20)
                .setMaxRecords(20 + random().nextInt(300))
                .setBatchSize(20);
        List<Sent> sent = new ArrayList<>();
        for (TopicIdPartition id : partitions) {
            // A partition stays in the session, so any of them may have records in the response.
            var it = new Sent(id, new BitSet(), new BitSet(), checker.forbidden(broker, id));
            sent.add(it);
            List<AcquiredRecords> held = session.held.remove(id);
            if (held != null || (assigned.contains(id) && leader(id) == broker)) {
                add(request, it, held == null ? List.of() : held);
            }
        }
        SimulatedNode node = cluster().node(broker);
        long sentMs = milliseconds();
        long aheadMs = node.milliseconds() - sentMs;
        var _ = send(broker, ApiKey.SHARE_FETCH, 1, request, ShareFetchResponseData.class)
                .whenComplete((response, failure) -> {
                    Errors error = response == null ? error(failure) : Errors.forCode(response.errorCode());
                    if (response != null && error == Errors.NONE) {
                        long nowAheadMs = node.milliseconds() - milliseconds();
                        error = received(
                                session,
                                sent,
                                response,
                                sentMs + Math.min(aheadMs, nowAheadMs),
                                milliseconds() + Math.max(aheadMs, nowAheadMs));
                    }
                    if (error != Errors.NONE) {
                        sessions.remove(broker);
                        failed(error);
                    }
                    boolean hurries = calm && error == Errors.NONE;
                    later(hurries ? 5 : 20 + random().nextInt(150), "share fetch", this::fetch);
                });
    }

    private void add(ShareFetchRequestData request, Sent sent, List<AcquiredRecords> held) {
        var partition = new ShareFetchRequestData.FetchPartition()
                .setPartitionIndex(sent.id().partition());
        for (AcquiredRecords records : held) {
            // Only first deliveries come back on purpose, so that only poisoned records need to reach the limit.
            boolean mayReturn = records.deliveryCount() == 1 && !(calm && queue != null);
            int dice = random().nextInt(mayReturn ? 0 : 2, 12);
            if (dice == 0) {
                continue;
            }
            byte type =
                    dice == 1 ? Acknowledgement.RELEASE : dice == 2 ? Acknowledgement.REJECT : Acknowledgement.ACCEPT;
            var types = new ArrayList<Byte>();
            for (int offset = (int) records.firstOffset(); offset <= records.lastOffset(); offset++) {
                byte own = queue != null && queue.isPoisoned(sent.id(), offset) ? Acknowledgement.RELEASE : type;
                types.add(own);
                sent.settled().set(offset, own != Acknowledgement.RELEASE);
                sent.rejected().set(offset, own == Acknowledgement.REJECT);
            }
            partition
                    .acknowledgementBatches()
                    .add(new ShareFetchRequestData.AcknowledgementBatch()
                            .setFirstOffset(records.firstOffset())
                            .setLastOffset(records.lastOffset())
                            .setAcknowledgeTypes(types.stream().allMatch(it -> it == type) ? List.of(type) : types));
        }
        checker.settled(sent.id(), sent.settled(), sent.rejected());
        var topic = request.topics().stream()
                .filter(it -> it.topicId().equals(sent.id().topicId()))
                .findFirst()
                .orElse(null);
        if (topic == null) {
            topic = new ShareFetchRequestData.FetchTopic().setTopicId(sent.id().topicId());
            request.topics().add(topic);
        }
        topic.partitions().add(partition);
    }

    /// @return the error of any partition, after which the session is given up
    private Errors received(
            Session session, List<Sent> sent, ShareFetchResponseData response, long earliestMs, long latestMs) {
        Errors error = Errors.NONE;
        for (var topic : response.responses()) {
            for (ShareFetchResponseData.PartitionData data : topic.partitions()) {
                Sent it = sent.stream()
                        .filter(one -> one.id().topicId().equals(topic.topicId())
                                && one.id().partition() == data.partitionIndex())
                        .findFirst()
                        .orElseThrow();
                if (data.acknowledgeErrorCode() == 0 && !it.settled().isEmpty()) {
                    checker.confirmed(it.id(), it.settled(), it.rejected());
                    it.forbidden().or(it.settled());
                    cluster()
                            .log()
                            .note(
                                    this,
                                    "share settled",
                                    it.id().topicPartition(),
                                    it.settled().nextSetBit(0),
                                    it.settled().length());
                }
                if (data.errorCode() != 0) {
                    error = Errors.forCode(data.errorCode());
                } else if (!data.acquiredRecords().isEmpty()) {
                    session.held.put(it.id(), data.acquiredRecords());
                    data.acquiredRecords()
                            .forEach(acquired ->
                                    delivered(it, acquired, (BufferRecords) Objects.requireNonNull(data.records())));
                    if (queue != null) {
                        queue.responded(
                                it.id(),
                                ((BufferRecords) Objects.requireNonNull(data.records())).buffer(),
                                earliestMs,
                                latestMs);
                    }
                }
            }
        }
        return error;
    }

    private void delivered(Sent sent, AcquiredRecords acquired, BufferRecords records) {
        cluster()
                .log()
                .note(
                        this,
                        acquired.deliveryCount() > 1 ? "share redelivered" : "share delivered",
                        sent.id().topicPartition(),
                        acquired.firstOffset(),
                        acquired.lastOffset(),
                        acquired.deliveryCount());
        var given = new BitSet();
        long end = Records.each(records.buffer().duplicate(), found -> {
            given.set((int) found.offset());
            if (found.offset() >= acquired.firstOffset() && found.offset() <= acquired.lastOffset()) {
                checker.delivered(this, sent.id(), found, acquired.deliveryCount(), sent.forbidden());
            }
        });
        for (long offset = acquired.firstOffset(); offset <= acquired.lastOffset(); offset++) {
            if (!given.get((int) offset) && !cluster().checks().tables().isRemovable(sent.id(), offset)) {
                cluster().fail(this + " acquired " + offset + " without its record, among those below " + end, null);
            }
        }
    }

    private void failed(Errors error) {
        cluster().log().note(this, "share error", error);
        switch (error) {
            case NOT_LEADER_OR_FOLLOWER,
                    UNKNOWN_TOPIC_OR_PARTITION,
                    UNKNOWN_TOPIC_ID,
                    FENCED_LEADER_EPOCH,
                    LEADER_NOT_AVAILABLE,
                    KAFKA_STORAGE_ERROR,
                    REQUEST_TIMED_OUT,
                    NETWORK_EXCEPTION,
                    COORDINATOR_LOAD_IN_PROGRESS,
                    COORDINATOR_NOT_AVAILABLE,
                    NOT_COORDINATOR,
                    UNKNOWN_MEMBER_ID,
                    FENCED_MEMBER_EPOCH,
                    SHARE_SESSION_NOT_FOUND,
                    INVALID_SHARE_SESSION_EPOCH -> refreshMetadata();
            case GROUP_MAX_SIZE_REACHED -> cluster().expectSqueeze(error);
            default -> {
                // Until the group's coordinator has created the lost state again. Clients retry this error too.
                boolean lacksState = error == Errors.UNKNOWN_SERVER_ERROR
                        && cluster().restore() instanceof Restore restore
                        && restore.cut().isStale(TopicNames.SHARE_GROUP_STATE);
                if (!lacksState) {
                    cluster().fail(this + " was answered " + error, null);
                }
            }
        }
    }
}
