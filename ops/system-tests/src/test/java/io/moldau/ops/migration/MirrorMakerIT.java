package io.moldau.ops.migration;

import io.moldau.ops.migration.MigratingCluster.Layout;
import io.moldau.ops.migration.MigratingCluster.Release;
import io.moldau.ops.node.NodeProcess;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs MirrorMaker 2 with the file and the command of `migration.md`.
@Timeout(900)
@RunsIn(Part.MIGRATION)
class MirrorMakerIT {

    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    /// The page's clusters have three brokers.
    private static final String SINGLE_BROKERS = """
            replication.factor = 1
            checkpoints.topic.replication.factor = 1
            heartbeats.topic.replication.factor = 1
            offset-syncs.topic.replication.factor = 1
            offset.storage.replication.factor = 1
            status.storage.replication.factor = 1
            config.storage.replication.factor = 1
            """;

    @Test
    void copiesRecordsAndGroupOffsets(@TempDir Path folder) throws Exception {
        try (var kafka = new MigratingCluster(folder, Release.KAFKA_3_9, Layout.ONE_NODE);
                var tenant = new Tenant(kafka);
                var moldau = NodeProcess.start(folder.resolve("moldau"), "admin.listener=");
                var admin = Admin.create(Map.of("bootstrap.servers", moldau.bootstrap()))) {
            kafka.formatAndStartKafka();
            tenant.moveIn();
            Files.writeString(
                    folder.resolve("mm2.properties"),
                    MigrationPage.block("MirrorMaker 2", "properties")
                                    .replace("kafka-1:9092", kafka.bootstrap())
                                    .replace("moldau-1:9092", moldau.bootstrap())
                            + SINGLE_BROKERS);
            String java = Release.KAFKA_3_9.java("org.apache.kafka.connect.mirror.MirrorMaker").stream()
                    .collect(Collectors.joining("' '", "'", "'"));
            Path script = Files.writeString(
                    folder.resolve("connect-mirror-maker.sh"), "#!/bin/sh\nexec " + java + " \"$@\"\n");
            Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
            Process mirror = MigrationPage.commands("MirrorMaker 2", folder)
                    .redirectErrorStream(true)
                    .redirectOutput(folder.resolve("mirror.log").toFile())
                    .start();
            try {
                Await.until(
                        "the group",
                        MigratingCluster.PATIENCE,
                        () -> admin.listConsumerGroupOffsets("billing")
                                .partitionsToOffsetAndMetadata()
                                .get()
                                .containsKey(ORDERS));
                Await.until(
                        "the records",
                        MigratingCluster.PATIENCE,
                        () -> admin.listOffsets(Map.of(ORDERS, OffsetSpec.latest()))
                                        .partitionResult(ORDERS)
                                        .get()
                                        .offset()
                                == 10);
            } finally {
                mirror.destroyForcibly().waitFor();
                System.out.println(Files.readString(folder.resolve("mirror.log")));
            }
        }
    }
}
