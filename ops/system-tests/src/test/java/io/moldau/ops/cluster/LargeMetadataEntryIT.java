package io.moldau.ops.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.ops.chaos.cluster.ClusterPlan;
import io.moldau.ops.chaos.cluster.ClusterProcesses;
import io.moldau.ops.chaos.cluster.Subject;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Voters replicate an entry that is larger than `socket.request.max.bytes`.
@Timeout(180)
@RunsIn(Part.OPERATIONS)
class LargeMetadataEntryIT {

    @Test
    void aSmallLimitOnRequestsDoesNotStopTheQuorum(@TempDir Path folder) throws Exception {
        var plan = ClusterPlan.of(Subject.MOLDAU, folder).combined(3).with("socket.request.max.bytes", "100000");
        try (var cluster = ClusterProcesses.start(plan);
                var admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            // Each of the records repeats the name.
            var group = new ConfigResource(ConfigResource.Type.GROUP, "g".repeat(30_000));
            var changes = Stream.of(
                            "consumer.session.timeout.ms",
                            "share.session.timeout.ms",
                            "streams.session.timeout.ms",
                            "share.record.lock.duration.ms")
                    .map(key -> new AlterConfigOp(new ConfigEntry(key, "50000"), AlterConfigOp.OpType.SET))
                    .toList();

            admin.incrementalAlterConfigs(Map.of(group, changes)).all().get();

            assertThat(admin.createTopics(List.of(new NewTopic("after", 1, (short) 3)))
                            .replicationFactor("after")
                            .get())
                    .isEqualTo(3);
        }
    }
}
