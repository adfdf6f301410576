package io.moldau.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.common.hazard.Hazard;
import io.moldau.log.AppendOutcome;
import io.moldau.log.append.AppendOrigin;
import io.moldau.testing.Await;
import io.moldau.wire.record.BatchBuilder;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UndecodableRecordTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @Test
    void theRemedyOfTheHazardServesTheOtherRecords(@TempDir Path data) throws Exception {
        try (var cluster = TestCluster.combined(data, 1).set(1, "offsets.topic.num.partitions", "1")) {
            cluster.start();
            try (var admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
                admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                        .all()
                        .get();
                commit(admin, "before");
                appendGarbage(cluster);
            }
            cluster.stop(1);
            cluster.start();
            Await.until("the hazard", () -> cluster.hazards(1).count(Hazard.COORDINATOR_LOAD_FAILED) == 1);
            assertThat(cluster.hazards(1).all())
                    .anyMatch(it -> it.text().contains("moldau.coordinator.skip.undecodable=__consumer_offsets-0"));

            cluster.stop(1);
            cluster.set(1, "moldau.coordinator.skip.undecodable", "__consumer_offsets-0")
                    .start();

            try (var admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
                commit(admin, "after");
                for (String group : List.of("before", "after")) {
                    assertThat(admin.listConsumerGroupOffsets(group)
                                    .partitionsToOffsetAndMetadata()
                                    .get())
                            .hasEntrySatisfying(
                                    ORDERS, it -> assertThat(it.offset()).isEqualTo(7));
                }
            }
            assertThat(cluster.hazards(1).count(Hazard.COORDINATOR_LOAD_FAILED)).isZero();
        }
    }

    private static void commit(Admin admin, String group) throws Exception {
        admin.alterConsumerGroupOffsets(group, Map.of(ORDERS, new OffsetAndMetadata(7)))
                .all()
                .get();
    }

    /// The key of an offset commit that ends within its group's name. A produce request with it would be refused.
    private static void appendGarbage(TestCluster cluster) {
        var log = cluster.node(1).logDirs().get(new io.moldau.common.TopicPartition("__consumer_offsets", 0));
        var batch = new BatchBuilder()
                .append(1L, new byte[] {0, 1, 0, 50}, new byte[] {9})
                .build();
        assertThat(Objects.requireNonNull(log).appendAsLeader(batch, 0, AppendOrigin.CLIENT, 1L))
                .isInstanceOf(AppendOutcome.Appended.class);
    }
}
