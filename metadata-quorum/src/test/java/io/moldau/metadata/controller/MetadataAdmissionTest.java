package io.moldau.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.memory.MemoryShare;
import io.moldau.common.memory.MemoryUse;
import io.moldau.metadata.controller.op.CreateTopics;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataWeight;
import io.moldau.metadata.partition.StripedReplicaPlacer;
import io.moldau.metadata.record.ConfigRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.RemoveTopicRecord;
import io.moldau.wire.message.CreateTopicsRequestData;
import io.moldau.wire.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import io.moldau.wire.message.CreateTopicsRequestData.CreatableTopic;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MetadataAdmissionTest {
    private static final int CONTROLLER = 9;
    private static final int SMALL_BROKER = 0;
    private static final int OLD_BROKER = 1;

    private final MemoryShare own = new MemoryShare(MemoryUse.PARTITIONS, 2_000_000);
    private final MetadataAdmission admission = new MetadataAdmission(CONTROLLER, own);
    private final CreateTopics create = new CreateTopics(
            ControllerSettings.DEFAULTS,
            new StripedReplicaPlacer(),
            ConfigValidator.acceptAll(),
            TopicConfigDescriber.none(),
            new Random(1));
    private MetadataImage image = TestImages.apply(
            TestImages.withBrokers(2),
            List.of(MetadataRecords.of(TestImages.broker(SMALL_BROKER, false).toRecord().toBuilder()
                    .setPartitionMemoryBytes(1_000_000)
                    .build())));

    private void commit(ControllerResult<?> result) {
        assertThat(result.records()).isNotEmpty();
        image = TestImages.apply(image, admission.admit(image, result).records());
    }

    private void create(String name, int partitions, int broker) {
        var topic = new CreatableTopic()
                .setName(name)
                .setNumPartitions(-1)
                .setReplicationFactor((short) -1)
                .setAssignments(IntStream.range(0, partitions)
                        .mapToObj(index -> new CreatableReplicaAssignment()
                                .setPartitionIndex(index)
                                .setBrokerIds(List.of(broker)))
                        .toList());
        commit(create.plan(image, new CreateTopicsRequestData().setTopics(List.of(topic))));
    }

    private void set(String topic, String value) {
        commit(ControllerResult.atomic(
                List.of(MetadataRecords.of(ConfigRecord.newBuilder()
                        .setResourceType(ConfigResource.Type.TOPIC.code())
                        .setResourceName(topic)
                        .setName("k")
                        .setValue(value)
                        .build())),
                true));
    }

    @Test
    void aBrokerGetsNoMoreReplicasThanItsHeapHolds() {
        create("first", 100, SMALL_BROKER);
        assertThatThrownBy(() -> create("second", 100, SMALL_BROKER)).isInstanceOfSatisfying(ApiException.class, e -> {
            assertThat(e.error()).isEqualTo(Errors.POLICY_VIOLATION);
            assertThat(e.getMessage()).contains("Broker 0", "MOLDAU_HEAP");
        });
        assertThat(own.refusals()).isEqualTo(1);
        create("elsewhere", 100, OLD_BROKER);

        var id = Objects.requireNonNull(image.topics().topic("first")).id();
        image = TestImages.apply(
                image,
                List.of(MetadataRecords.of(RemoveTopicRecord.newBuilder()
                        .setTopicId(MetadataRecords.id(id))
                        .build())));
        create("second", 100, SMALL_BROKER);
    }

    @Test
    void everyNodeMustHoldTheMetadataOfAllPartitions() {
        assertThatThrownBy(() -> create("wide", 2000, OLD_BROKER)).hasMessageContaining("Broker 0");

        image = TestImages.withBrokers(2);
        create("wide", 2000, OLD_BROKER);
        assertThatThrownBy(() -> create("wider", 2000, OLD_BROKER)).hasMessageContaining("Controller 9");
    }

    @Test
    void aFullClusterStillGetsItsInternalTopicsAndSettings() {
        create("first", 140, SMALL_BROKER);
        create("__consumer_offsets", 50, SMALL_BROKER);
        assertThat(MetadataWeight.of(image).bytesOf(SMALL_BROKER)).isGreaterThan(1_000_000);

        set("first", "x".repeat(30_000));
        assertThatThrownBy(() -> set("__consumer_offsets", "x".repeat(30_000))).isInstanceOf(ApiException.class);
        set("first", "y".repeat(30_000));
    }
}
