package io.moldau.broker.component.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.coordinator.group.generated.OffsetCommitKey;
import io.moldau.broker.coordinator.group.generated.OffsetCommitValue;
import io.moldau.broker.coordinator.runtime.CoordinatorRecord;
import io.moldau.broker.coordinator.share.generated.ShareSnapshotKey;
import io.moldau.broker.coordinator.share.generated.ShareSnapshotValue;
import io.moldau.broker.coordinator.share.generated.ShareUpdateKey;
import io.moldau.broker.coordinator.share.generated.ShareUpdateValue;
import io.moldau.broker.metadata.TopicNames;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.wire.record.BatchBuilder;
import io.moldau.wire.record.Compression;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LoweredOffsetsTest {
    private static final Uuid STALE = new Uuid(1, 1);
    private static final Uuid DELETED = new Uuid(1, 2);

    private final LoweredOffsets offsets = new LoweredOffsets();

    @BeforeEach
    void limit() {
        offsets.limit(MetadataRecords.id(STALE), new TopicPartition("t", 0), 10);
    }

    @Test
    void onlyCommitsBeyondTheEndChange() {
        ByteBuffer saved =
                batch(commit(STALE, 11, 3), commit(Uuid.ZERO, 11, 3), commit(STALE, 10, 3), commit(DELETED, 11, 3));

        assertThat(offsets.lower(TopicNames.CONSUMER_OFFSETS, saved))
                .isEqualTo(batch(
                        commit(STALE, 10, -1),
                        commit(Uuid.ZERO, 10, -1),
                        commit(STALE, 10, 3),
                        commit(DELETED, 11, 3)));
    }

    @Test
    void aShareGroupHasFinishedNothingBeyondTheEnd() {
        ByteBuffer saved = batch(snapshot(5, 8, 12), update(5, 8, 12), snapshot(11, 12, 13), update(11, 12, 13));

        assertThat(offsets.lower(TopicNames.SHARE_GROUP_STATE, saved))
                .isEqualTo(batch(snapshot(5, 8, 9), update(5, 8, 9), snapshot(10, 0, -1), update(10, 0, -1)));
    }

    @Test
    void otherTopicsAndUnreadableRecordsStay() {
        ByteBuffer unreadable =
                new BatchBuilder().append(1, new byte[] {0, 1, 9}, new byte[1]).build();

        assertThat(offsets.lower("t", batch(commit(STALE, 11, 3)))).isEqualTo(batch(commit(STALE, 11, 3)));
        assertThat(offsets.lower(TopicNames.CONSUMER_OFFSETS, unreadable.duplicate()))
                .isEqualTo(unreadable);
    }

    /// Transactional, compressed and compacted, all of which must stay.
    private static ByteBuffer batch(CoordinatorRecord... records) {
        var batch = new BatchBuilder()
                .baseOffset(100)
                .partitionLeaderEpoch(2)
                .producer(7, (short) 1, 0)
                .transactional(true)
                .compression(Compression.GZIP)
                .deleteHorizon(99);
        for (CoordinatorRecord record : records) {
            batch.append(1, record.encodedKey(), record.encodedValue());
        }
        return batch.lastOffset(120).build();
    }

    private static CoordinatorRecord commit(Uuid topicId, long offset, int epoch) {
        return CoordinatorRecord.of(
                1,
                new OffsetCommitKey().setGroup("g").setTopic("t"),
                new OffsetCommitValue().setTopicId(topicId).setOffset(offset).setLeaderEpoch(epoch),
                4);
    }

    private static CoordinatorRecord snapshot(long start, long first, long last) {
        var finished = new ShareSnapshotValue.StateBatch().setFirstOffset(first).setLastOffset(last);
        return CoordinatorRecord.of(
                0,
                new ShareSnapshotKey().setTopicId(STALE),
                new ShareSnapshotValue()
                        .setStartOffset(start)
                        .setDeliveryCompleteCount(0)
                        .setStateBatches(last < 0 ? List.of() : List.of(finished)),
                0);
    }

    private static CoordinatorRecord update(long start, long first, long last) {
        var finished = new ShareUpdateValue.StateBatch().setFirstOffset(first).setLastOffset(last);
        return CoordinatorRecord.of(
                1,
                new ShareUpdateKey().setTopicId(STALE),
                new ShareUpdateValue()
                        .setStartOffset(start)
                        .setDeliveryCompleteCount(0)
                        .setStateBatches(last < 0 ? List.of() : List.of(finished)),
                0);
    }
}
