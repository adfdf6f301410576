package io.moldau.broker.coordinator.share;

import io.moldau.broker.coordinator.runtime.CoordinatorRecord;
import io.moldau.common.Uuid;
import io.moldau.wire.protocol.ByteBufferReadable;
import io.moldau.wire.protocol.ByteBufferWritable;
import io.moldau.wire.protocol.Message;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetadataDelta;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetadataImage;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.share.ShareCoordinatorConfig;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordSerde;
import org.apache.kafka.coordinator.share.ShareCoordinatorShard;
import org.apache.kafka.coordinator.share.metrics.ShareCoordinatorMetrics;
import org.apache.kafka.timeline.SnapshotRegistry;

/// A shard of the reference's share coordinator, spoken to in our messages and records: they go there and back as
/// bytes.
final class ReferenceShare {

    static {
        // It logs each refusal as an error, and refusals are half of what it is asked for.
        System.setProperty("org.slf4j.simpleLogger.log.org.apache.kafka.coordinator.share", "off");
    }

    private final ShareCoordinatorRecordSerde serde = new ShareCoordinatorRecordSerde();
    private final ShareCoordinatorShard shard;
    private long offset;

    /// @param topic the only one there is
    ReferenceShare(int updatesPerSnapshot, Uuid topic, int partitions) {
        var config = new ShareCoordinatorConfig(new AbstractConfig(
                ShareCoordinatorConfig.CONFIG_DEF,
                Map.of(ShareCoordinatorConfig.SNAPSHOT_UPDATE_RECORDS_PER_SNAPSHOT_CONFIG, updatesPerSnapshot),
                false));
        this.shard = new ShareCoordinatorShard.Builder(config)
                .withLogContext(new LogContext())
                .withTime(Time.SYSTEM)
                .withSnapshotRegistry(new SnapshotRegistry(new LogContext()))
                .withCoordinatorMetrics(new ShareCoordinatorMetrics())
                .withTopicPartition(new TopicPartition(ShareStateTopic.NAME, 0))
                .build();
        shard.onLoaded(new OneTopic(
                new org.apache.kafka.common.Uuid(topic.mostSignificantBits(), topic.leastSignificantBits()),
                partitions));
    }

    /// What it answers about the partition; its records are replayed.
    <Q extends Message, P, R extends Message, A> A ask(ShareStateApi<Q, P, R, A> api, Q request) {
        short version = api.key().highestVersion();
        var out = new ByteBufferWritable();
        request.write(out, version);
        var in = new ByteBufferAccessor(ByteBuffer.wrap(out.toByteArray()));
        var result = switch (api.key()) {
            case INITIALIZE_SHARE_GROUP_STATE ->
                shard.initializeState(new InitializeShareGroupStateRequestData(in, version));
            case READ_SHARE_GROUP_STATE ->
                shard.readStateAndMaybeUpdateLeaderEpoch(new ReadShareGroupStateRequestData(in, version));
            case WRITE_SHARE_GROUP_STATE -> shard.writeState(new WriteShareGroupStateRequestData(in, version));
            case DELETE_SHARE_GROUP_STATE -> shard.deleteState(new DeleteShareGroupStateRequestData(in, version));
            case READ_SHARE_GROUP_STATE_SUMMARY ->
                shard.readStateSummary(new ReadShareGroupStateSummaryRequestData(in, version));
            default -> throw new IllegalArgumentException(api.key().name());
        };
        replay(result);
        R response = api.response().cast(api.key().newResponse());
        response.read(
                new ByteBufferReadable(MessageUtil.toByteBufferAccessor((ApiMessage) result.response(), version)
                        .buffer()),
                version);
        return api.answers(response).getFirst().data();
    }

    private void replay(CoordinatorResult<?, org.apache.kafka.coordinator.common.runtime.CoordinatorRecord> result) {
        for (var record : result.records()) {
            shard.replay(offset++, -1L, (short) -1, record);
        }
    }

    /// Loads a record of ours.
    void replay(CoordinatorRecord record) {
        var value = record.encodedValue();
        shard.replay(
                offset++,
                -1L,
                (short) -1,
                serde.deserialize(ByteBuffer.wrap(record.encodedKey()), value == null ? null : ByteBuffer.wrap(value)));
    }

    private record OneTopic(org.apache.kafka.common.Uuid id, int partitionCount)
            implements CoordinatorMetadataImage, CoordinatorMetadataImage.TopicMetadata {

        @Override
        public String name() {
            return "t";
        }

        @Override
        public List<String> partitionRacks(int partition) {
            return List.of();
        }

        @Override
        public Set<org.apache.kafka.common.Uuid> topicIds() {
            return Set.of(id);
        }

        @Override
        public Set<String> topicNames() {
            return Set.of(name());
        }

        @Override
        public Optional<TopicMetadata> topicMetadata(String topic) {
            return topic.equals(name()) ? Optional.of(this) : Optional.empty();
        }

        @Override
        public Optional<TopicMetadata> topicMetadata(org.apache.kafka.common.Uuid topic) {
            return Objects.equals(topic, id) ? Optional.of(this) : Optional.empty();
        }

        @Override
        public CoordinatorMetadataDelta emptyDelta() {
            return CoordinatorMetadataDelta.EMPTY;
        }

        @Override
        public long version() {
            return 1;
        }

        @Override
        public boolean isEmpty() {
            return false;
        }
    }
}
