package io.moldau.sim;

import io.moldau.common.Errors;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.hazard.Hazard;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.wire.message.DeleteRecordsRequestData;
import io.moldau.wire.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import io.moldau.wire.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import io.moldau.wire.message.DeleteRecordsResponseData;
import io.moldau.wire.protocol.ApiKey;
import java.util.List;

/// Sends DeleteRecords now and then: up to any committed offset, and often up to the last one.
final class SimulatedDeleter extends SimulatedClient {

    private static final int TIMEOUT_MS = 2_000;

    private final List<TopicIdPartition> partitions;
    private final Deletions deletions;
    private final int meanPauseMs;
    private boolean calm;

    SimulatedDeleter(SimulatedCluster cluster, List<TopicIdPartition> partitions) {
        super(cluster, "deleter", 800);
        this.partitions = partitions;
        this.deletions = cluster.checks().deletions();
        this.meanPauseMs = random().nextInt(100, 2_000);
    }

    @Override
    void start() {
        later(random().nextInt(calm ? 200 : 2 * meanPauseMs), "delete records", this::delete);
    }

    void calmDown() {
        calm = true;
    }

    private void delete() {
        boolean givesUp = calm && isTierStalledByRecovery();
        AgreementChecker agreement = cluster().agreement();
        boolean hasRequests = agreement == null
                ? Deletions.hasRequests(cluster().seed())
                : cluster().seed() % 2 == 0;
        if (!givesUp && (calm || !hasRequests)) {
            start();
            return;
        }
        TopicIdPartition id = partitions.get(random().nextInt(partitions.size()));
        PartitionRegistration registration = registration(id);
        if (registration == null || !registration.hasLeader()) {
            refreshMetadata();
            start();
            return;
        }
        long end = agreement == null ? cluster().checks().commits().history(id).size() : agreement.committedEnd(id);
        long offset = givesUp
                ? deletions.highestStart(id)
                : random().nextInt(3) == 0 ? end : random().nextLong(Math.min(deletions.requested(id), end), end + 1);
        deletions.requested(id, offset);
        Runnable ended = agreement == null ? () -> {} : agreement.deleting(id, offset);
        var topic = new DeleteRecordsTopic().setName(id.topic());
        topic.partitions()
                .add(new DeleteRecordsPartition()
                        .setPartitionIndex(id.partition())
                        .setOffset(offset));
        var request = new DeleteRecordsRequestData().setTimeoutMs(TIMEOUT_MS);
        request.topics().add(topic);
        var _ = send(registration.leader(), ApiKey.DELETE_RECORDS, 2, request, DeleteRecordsResponseData.class)
                .whenComplete((response, failure) -> {
                    ended.run();
                    Errors error = response == null
                            ? error(failure)
                            : Errors.forCode(response.topics()
                                    .getFirst()
                                    .partitions()
                                    .getFirst()
                                    .errorCode());
                    if (error == Errors.NONE) {
                        deletions.acknowledged(id, offset);
                    } else {
                        failed(id, offset, error);
                    }
                    start();
                });
    }

    /// Recovered metadata can lack a deletion whose records are gone. The hazard then asks for DeleteRecords.
    private boolean isTierStalledByRecovery() {
        return !cluster().checks().metadata().image().history().recovery().isNone()
                && cluster().nodes().stream()
                        .map(SimulatedNode::process)
                        .anyMatch(
                                process -> process != null && process.hazards().count(Hazard.TIER_STALLED) > 0);
    }

    private void failed(TopicIdPartition id, long offset, Errors error) {
        cluster().log().note(this, "not deleted", id.topicPartition() + " " + error, offset);
        switch (error) {
            case NOT_LEADER_OR_FOLLOWER,
                    UNKNOWN_TOPIC_OR_PARTITION,
                    UNKNOWN_TOPIC_ID,
                    FENCED_LEADER_EPOCH,
                    // A new or replaced leader can have a lower high watermark.
                    OFFSET_OUT_OF_RANGE,
                    REQUEST_TIMED_OUT,
                    NETWORK_EXCEPTION,
                    KAFKA_STORAGE_ERROR -> refreshMetadata();
            default -> cluster().fail("DeleteRecords in " + id.topicPartition() + " failed with " + error, null);
        }
    }
}
