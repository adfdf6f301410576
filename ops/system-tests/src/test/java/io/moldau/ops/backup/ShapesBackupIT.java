package io.moldau.ops.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.NodeServices;
import io.moldau.broker.config.NodeConfig;
import io.moldau.common.FaultHandler;
import io.moldau.ops.AdministeredNode;
import io.moldau.ops.node.NodeProcess;
import io.moldau.ops.node.Ran;
import io.moldau.testing.Await;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What is not a plain log: tiered records, a log start inside a batch, and rights.
@RunsIn({Part.VERIFY, Part.BACKUP})
class ShapesBackupIT {
    private static final TopicPartition TIERED = new TopicPartition("tiered", 0);
    private static final TopicPartition TRIMMED = new TopicPartition("trimmed", 0);
    private static final int RECORDS = 300;
    private static final AclBinding ACL = new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, "tiered", PatternType.LITERAL),
            new AccessControlEntry("User:alice", "*", AclOperation.READ, AclPermissionType.ALLOW));
    private static final ClientQuotaEntity ALICE = new ClientQuotaEntity(Map.of("user", "alice"));

    @TempDir
    private Path folder;

    @Test
    void aClusterWithoutTieringGetsThemAll() throws Exception {
        String servers = "127.0.0.1:" + NodeProcess.freePort();
        var tiering = Map.of(
                "remote.log.storage.system.enable",
                "true",
                "moldau.store.url",
                "file:" + folder.resolve("tier"),
                "remote.log.manager.task.interval.ms",
                "100",
                "log.retention.check.interval.ms",
                "100",
                "log.initial.task.delay.ms",
                "100");
        try (var _ = start(servers, "original", tiering);
                Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            fill(servers, admin);
            Await.until(
                    "old records are only in the tier",
                    Duration.ofSeconds(60),
                    () -> admin.listOffsets(Map.of(TIERED, OffsetSpec.earliestLocal()))
                                    .partitionResult(TIERED)
                                    .get()
                                    .offset()
                            > 0);
            Ran.command("backup", "create", "-b", servers).succeeded();
        }
        try (var _ = start(servers, "restored", Map.of());
                Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            assertThat(Ran.command("backup", "restore", "-b", servers).succeeded())
                    .contains("remote.storage.enable of topic tiered");
            assertThat(keys(servers, TIERED))
                    .isEqualTo(IntStream.range(0, RECORDS).boxed().toList());
            assertThat(keys(servers, TRIMMED)).containsExactly(3, 4, 5, 6, 7, 8, 9);
            assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get()).containsExactly(ACL);
            assertThat(admin.describeUserScramCredentials().users().get()).containsExactly("alice");
            assertThat(admin.describeClientQuotas(ClientQuotaFilter.all())
                            .entities()
                            .get())
                    .containsEntry(ALICE, Map.of("producer_byte_rate", 1e6));
        }
    }

    private static void fill(String servers, Admin admin) throws Exception {
        var tiered = Map.of("remote.storage.enable", "true", "segment.bytes", "1048576", "local.retention.bytes", "1");
        admin.createTopics(List.of(
                        new NewTopic("tiered", 1, (short) 1).configs(tiered), new NewTopic("trimmed", 1, (short) 1)))
                .all()
                .get();
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", servers, "linger.ms", 1000),
                new StringSerializer(),
                new StringSerializer())) {
            IntStream.range(0, RECORDS).forEach(key -> {
                var _ = producer.send(new ProducerRecord<>("tiered", "" + key, "x".repeat(10_000)));
            });
            IntStream.range(0, 10).forEach(key -> {
                var _ = producer.send(new ProducerRecord<>("trimmed", "" + key, "x"));
            });
        }
        admin.deleteRecords(Map.of(TRIMMED, RecordsToDelete.beforeOffset(3)))
                .all()
                .get();
        admin.createAcls(List.of(ACL)).all().get();
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                        "alice", new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), "secret")))
                .all()
                .get();
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        ALICE, List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e6)))))
                .all()
                .get();
    }

    private AdministeredNode start(String servers, String name, Map<String, String> more) throws Exception {
        var settings = new HashMap<>(more);
        settings.put("listeners", "PLAINTEXT://" + servers);
        settings.put("admin.listener", "http://127.0.0.1:0");
        settings.put("log.dirs", folder.resolve(name).toString());
        settings.put("moldau.backup.url", "file:" + folder.resolve("backups"));
        settings.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("super.users", "User:ANONYMOUS");
        var node = AdministeredNode.start(
                NodeConfig.fromProperties(settings),
                NodeServices.real().withFaults(new FaultHandler.Recording()),
                "test");
        node.node().awaitReady(Duration.ofSeconds(60));
        return node;
    }

    /// Each record's key is its offset.
    private static List<Integer> keys(String servers, TopicPartition partition) {
        try (var consumer = new KafkaConsumer<>(
                Map.<String, Object>of("bootstrap.servers", servers, "fetch.max.wait.ms", 10),
                new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end = Objects.requireNonNull(
                    consumer.endOffsets(List.of(partition)).get(partition));
            var keys = new ArrayList<Integer>();
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(50)).forEach(record -> {
                    assertThat(record.key()).isEqualTo("" + record.offset());
                    keys.add(Integer.parseInt(record.key()));
                });
            }
            return keys;
        }
    }
}
