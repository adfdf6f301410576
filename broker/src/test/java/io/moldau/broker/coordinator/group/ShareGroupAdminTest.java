package io.moldau.broker.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.TestNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What administrators do to share groups of a whole node, with the reference's client.
class ShareGroupAdminTest {

    private static final String GROUP = "g";
    private static final TopicPartition FIRST = new TopicPartition("t", 0);
    private static final TopicPartition SECOND = new TopicPartition("t", 1);

    private static <T> T get(KafkaFuture<T> future) throws Exception {
        return future.get(30, TimeUnit.SECONDS);
    }

    private static Map<TopicPartition, SharePartitionOffsetInfo> offsets(Admin admin) throws Exception {
        return get(admin.listShareGroupOffsets(Map.of(GROUP, new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo(GROUP));
    }

    @Test
    void offsetsAreAlteredToldAndDeleted(@TempDir Path data) throws Exception {
        try (var node = TestNode.start(data);
                var admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()))) {
            get(admin.createTopics(List.of(new NewTopic("t", 2, (short) 1))).all());
            try (var producer = new KafkaProducer<>(
                    Map.of("bootstrap.servers", node.bootstrapServers()),
                    new StringSerializer(),
                    new StringSerializer())) {
                for (int i = 0; i < 5; i++) {
                    producer.send(new ProducerRecord<>("t", 0, "", "v" + i)).get(30, TimeUnit.SECONDS);
                }
            }
            get(admin.alterShareGroupOffsets(GROUP, Map.of(FIRST, 2L, SECOND, 0L))
                    .all());
            var offsets = offsets(admin);
            assertThat(offsets).containsOnlyKeys(FIRST, SECOND);
            assertThat(offsets.get(FIRST)).satisfies(info -> {
                assertThat(info.startOffset()).isEqualTo(2);
                assertThat(info.lag()).hasValue(3L);
            });

            var described = get(admin.describeShareGroups(List.of(GROUP)).all()).get(GROUP);
            assertThat(described).satisfies(it -> {
                assertThat(it.groupState()).isEqualTo(GroupState.EMPTY);
                assertThat(it.members()).isEmpty();
            });
            assertThat(get(admin.listGroups(ListGroupsOptions.forShareGroups()).all()))
                    .singleElement()
                    .satisfies(it -> {
                        assertThat(it.groupId()).isEqualTo(GROUP);
                        assertThat(it.type()).contains(GroupType.SHARE);
                        assertThat(it.protocol()).isEqualTo("share");
                    });

            get(admin.deleteShareGroupOffsets(GROUP, Set.of("t")).all());
            assertThat(offsets(admin)).isEmpty();
            assertThatThrownBy(() -> get(
                            admin.deleteShareGroupOffsets(GROUP, Set.of("t")).all()))
                    .hasCauseInstanceOf(UnknownTopicOrPartitionException.class);

            get(admin.alterShareGroupOffsets(GROUP, Map.of(FIRST, 1L)).all());
            get(admin.deleteShareGroups(List.of(GROUP)).all());
            assertThat(get(admin.listGroups().all())).isEmpty();
            assertThatThrownBy(
                            () -> get(admin.describeShareGroups(List.of(GROUP)).all()))
                    .hasCauseInstanceOf(GroupIdNotFoundException.class);
            assertThat(node.faults()).isEmpty();
        }
    }

    @Test
    void groupsHaveSettings(@TempDir Path data) throws Exception {
        try (var node = TestNode.start(data);
                var admin = Admin.create(Map.of("bootstrap.servers", node.bootstrapServers()))) {
            var group = new ConfigResource(ConfigResource.Type.GROUP, GROUP);
            get(admin.incrementalAlterConfigs(Map.of(
                            group,
                            List.of(
                                    set("share.auto.offset.reset", "earliest"),
                                    set("share.session.timeout.ms", "50000"))))
                    .all());
            assertThat(get(admin.describeConfigs(List.of(group)).all()).get(group))
                    .satisfies(config -> {
                        assertThat(config.get("share.auto.offset.reset").value())
                                .isEqualTo("earliest");
                        assertThat(config.get("share.session.timeout.ms").value())
                                .isEqualTo("50000");
                        assertThat(config.get("share.heartbeat.interval.ms").value())
                                .isEqualTo("5000");
                    });
            assertThatThrownBy(() -> get(
                            admin.incrementalAlterConfigs(Map.of(group, List.of(set("share.session.timeout.ms", "1"))))
                                    .all()))
                    .hasCauseInstanceOf(InvalidConfigurationException.class);
        }
    }

    private static AlterConfigOp set(String key, String value) {
        return new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
    }
}
