package io.moldau.broker.coordinator.share;

import io.moldau.common.Uuid;
import io.moldau.wire.message.DeleteShareGroupStateRequestData;
import io.moldau.wire.message.InitializeShareGroupStateRequestData;
import io.moldau.wire.message.ReadShareGroupStateRequestData;
import io.moldau.wire.message.ReadShareGroupStateSummaryRequestData;
import io.moldau.wire.message.WriteShareGroupStateRequestData;
import io.moldau.wire.message.WriteShareGroupStateRequestData.StateBatch;
import java.util.List;

/// Requests about one partition as a group reads it.
public record ShareRequests(String group, Uuid topic, int partition) {

    public static StateBatch batch(long first, long last, int state, int deliveries) {
        return new StateBatch()
                .setFirstOffset(first)
                .setLastOffset(last)
                .setDeliveryState((byte) state)
                .setDeliveryCount((short) deliveries);
    }

    private <P> List<ShareStateApi.Row<P>> row(P data) {
        return List.of(new ShareStateApi.Row<>(topic, partition, data));
    }

    public InitializeShareGroupStateRequestData initialize(int stateEpoch, long startOffset) {
        return ShareStateApi.INITIALIZE.ask(
                group,
                row(new InitializeShareGroupStateRequestData.PartitionData()
                        .setPartition(partition)
                        .setStateEpoch(stateEpoch)
                        .setStartOffset(startOffset)));
    }

    public WriteShareGroupStateRequestData write(
            int stateEpoch, int leaderEpoch, long startOffset, int completeCount, StateBatch... batches) {
        return ShareStateApi.WRITE.ask(
                group,
                row(new WriteShareGroupStateRequestData.PartitionData()
                        .setPartition(partition)
                        .setStateEpoch(stateEpoch)
                        .setLeaderEpoch(leaderEpoch)
                        .setStartOffset(startOffset)
                        .setDeliveryCompleteCount(completeCount)
                        .setStateBatches(List.of(batches))));
    }

    public ReadShareGroupStateRequestData read(int leaderEpoch) {
        return ShareStateApi.READ.ask(
                group,
                row(new ReadShareGroupStateRequestData.PartitionData()
                        .setPartition(partition)
                        .setLeaderEpoch(leaderEpoch)));
    }

    public ReadShareGroupStateSummaryRequestData summary() {
        return ShareStateApi.SUMMARY.ask(
                group, row(new ReadShareGroupStateSummaryRequestData.PartitionData().setPartition(partition)));
    }

    public DeleteShareGroupStateRequestData delete() {
        return ShareStateApi.DELETE.ask(
                group, row(new DeleteShareGroupStateRequestData.PartitionData().setPartition(partition)));
    }
}
