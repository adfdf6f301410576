package io.moldau.ops.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.NodeServices;
import io.moldau.broker.backup.BackupStore;
import io.moldau.broker.backup.CutName;
import io.moldau.broker.config.ConfiguredStores;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.store.RealStores;
import io.moldau.common.FaultHandler;
import io.moldau.log.storage.NioLogStorage;
import io.moldau.metadata.message.SavedCut;
import io.moldau.ops.AdministeredNode;
import io.moldau.ops.node.NodeProcess;
import io.moldau.ops.node.Ran;
import io.moldau.testing.Await;
import io.moldau.testing.LiveFiles;
import io.moldau.testing.Part;
import io.moldau.testing.RunsIn;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Backups of logs that are compacted meanwhile, or were compacted earlier.
@RunsIn(Part.BACKUP)
class CompactionBackupIT {
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);
    private static final String DELETED = "deleted-group";

    @TempDir
    private Path folder;

    private final String servers = "127.0.0.1:" + NodeProcess.freePort();
    private final AtomicLong committed = new AtomicLong();

    @Test
    void offsetsSurviveAndAGroupWhoseTombstoneIsGoneStaysDeleted() throws Exception {
        long before;
        long after;
        try (var _ = start("original");
                Admin admin = Admin.create(Map.of("bootstrap.servers", servers));
                var threads = Executors.newCachedThreadPool()) {
            admin.createTopics(List.of(new NewTopic(PARTITION.topic(), 1, (short) 1)))
                    .all()
                    .get();
            commit(admin, "quiet", 7);
            commit(admin, DELETED, 8);
            var over = new AtomicBoolean();
            Future<?> load = threads.submit(() -> {
                while (!over.get()) {
                    commit(admin, "busy", committed.get() + 1);
                    committed.incrementAndGet();
                }
                return null;
            });
            try {
                backup("create");
                assertThat(logNamesDeletedGroup()).isTrue();
                admin.deleteConsumerGroups(List.of(DELETED)).all().get();
                Await.until("compaction removes the tombstone", Duration.ofSeconds(60), () -> !logNamesDeletedGroup());
                backup("create");
                before = committed.get();
                backup("create");
                after = committed.get() + 1;
            } finally {
                over.set(true);
            }
            load.get();
        }
        try (var _ = start("restored");
                Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            backup("restore");
            assertThat(offsets(admin, "quiet")).containsExactly(7L);
            assertThat(offsets(admin, DELETED)).isEmpty();
            assertThat(offsets(admin, "busy").getFirst()).isBetween(before, after);
        }
    }

    @Test
    void theFirstBackupOfManyTopicsThatWereOnceCompactedSucceeds() throws Exception {
        List<String> topics = IntStream.range(0, 25).mapToObj(i -> "t" + i).toList();
        try (var _ = start("original");
                Admin admin = Admin.create(Map.of("bootstrap.servers", servers));
                var producer = producer()) {
            for (String topic : topics) {
                var compacted = new NewTopic(topic, 1, (short) 1).configs(Map.of("cleanup.policy", "compact"));
                admin.createTopics(List.of(compacted)).all().get();
                producer.send(new ProducerRecord<>(topic, "key", "replaced")).get();
            }
            Await.until("every topic is compacted", Duration.ofSeconds(60), () -> {
                boolean pending = false;
                for (String topic : topics) {
                    producer.send(new ProducerRecord<>(topic, "key", "current")).get();
                    pending |= logContains("original", topic, "replaced");
                }
                return !pending;
            });
            var delete = new AlterConfigOp(new ConfigEntry("cleanup.policy", "delete"), AlterConfigOp.OpType.SET);
            for (String topic : topics) {
                admin.incrementalAlterConfigs(
                                Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(delete)))
                        .all()
                        .get();
            }

            assertThat(Ran.command("backup", "create", "-b", servers).succeeded())
                    .contains("The newest cut");
        }
    }

    @Test
    void aKeyStaysDeletedIfItsTombstoneWasPurgedBetweenTwoBackups() throws Exception {
        var topic = new ConfigResource(ConfigResource.Type.TOPIC, "t");
        var day = new ConfigEntry("delete.retention.ms", "86400000");
        try (var _ = start("original");
                Admin admin = Admin.create(Map.of("bootstrap.servers", servers));
                var producer = producer()) {
            var compacted = new NewTopic("t", 1, (short) 1).configs(Map.of("cleanup.policy", "compact"));
            admin.createTopics(List.of(compacted)).all().get();
            producer.send(new ProducerRecord<>("t", "purged", "value")).get();
            backup("create");
            producer.send(new ProducerRecord<>("t", "purged", null)).get();
            Await.until("compaction removes the tombstone", Duration.ofSeconds(60), () -> {
                producer.send(new ProducerRecord<>("t", "kept", "value")).get();
                return !logContains("original", "t", "purged");
            });
            admin.incrementalAlterConfigs(Map.of(topic, List.of(new AlterConfigOp(day, AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            backup("create");
        }
        try (var _ = start("restored")) {
            backup("restore");
            assertThat(logContains("restored", "t", "kept")).isTrue();
            assertThat(logContains("restored", "t", "purged")).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anErasedValueLeavesTheStoreAfterADayUnlessTheLogIsCorrupt(boolean corrupt) throws Exception {
        try (var _ = start("original");
                var producer = producer()) {
            moldau("topics create t --config cleanup.policy=compact --config min.compaction.lag.ms=3600000");
            producer.send(new ProducerRecord<>("t", "stays", "untouched".repeat(100)))
                    .get();
            producer.send(new ProducerRecord<>("t", "key", "personal")).get();
            producer.send(new ProducerRecord<>("t", "key", "anonymous")).get();
            backup("create");
            moldau("configs set topic t min.compaction.lag.ms=0");
            // With new keys, so that compaction removes no record that the chain lacks.
            Await.until("compaction removes the value", Duration.ofSeconds(60), () -> {
                producer.send(new ProducerRecord<>("t", "key-" + committed.incrementAndGet(), ""))
                        .get();
                return !logContains("original", "t", "personal");
            });
            moldau("configs set topic t min.compaction.lag.ms=3600000");
            backup("create");
            assertThat(storeContainsAfterPrune("personal")).isTrue();
            if (corrupt) {
                try (var file = new RandomAccessFile(
                        folder.resolve("original/t-0/00000000000000000000.log").toFile(), "rw")) {
                    file.seek(500);
                    file.writeLong(-1);
                }
            }

            letADayPass();
            backup("create");

            assertThat(storeContainsAfterPrune("personal")).isEqualTo(corrupt);
            assertThat(storeContainsAfterPrune("untouched")).isTrue();
            assertThat(moldau("backup create")).contains("added 0 B");
        }
    }

    private void letADayPass() throws Exception {
        var config = NodeConfig.fromProperties(Map.of("moldau.backup.url", "file:" + folder.resolve("backups")));
        try (var objects = new RealStores(new NioLogStorage(), new SplittableRandom(1))
                .open(ConfiguredStores.backup(config).orElseThrow())) {
            var store = new BackupStore(objects);
            CutName newest = store.cuts().getFirst();
            SavedCut.Builder cut = store.read(newest).toBuilder();
            cut.getChainsBuilderList()
                    .forEach(chain -> chain.setRenewMs(
                            chain.getRenewMs() - Duration.ofDays(1).toMillis()));
            store.write(BackupStore.CUTS, newest, cut.build());
        }
    }

    private boolean storeContainsAfterPrune(String text) throws Exception {
        Ran.command("backup", "prune", "--keep-days", "0", "--url", "file:" + folder.resolve("backups"))
                .succeeded();
        for (Path file : LiveFiles.walk(folder.resolve("backups"))
                .filter(Files::isRegularFile)
                .toList()) {
            if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                return true;
            }
        }
        return false;
    }

    private String moldau(String command) throws Exception {
        return Ran.command((command + " -b " + servers).split(" ")).succeeded();
    }

    private KafkaProducer<String, String> producer() {
        return new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", servers), new StringSerializer(), new StringSerializer());
    }

    private boolean logNamesDeletedGroup() throws IOException {
        return logContains("original", "__consumer_offsets", DELETED);
    }

    private boolean logContains(String node, String topic, String text) throws IOException {
        try (Stream<Path> files = Files.list(folder.resolve(node + "/" + topic + "-0"))) {
            // A segment that a compaction has just written is called .log.swap.
            for (Path file : files.filter(it -> it.toString().matches(".*\\.log(\\.swap)?"))
                    .toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                    return true;
                }
            }
            return false;
        } catch (NoSuchFileException e) {
            return logContains(node, topic, text);
        }
    }

    private static void commit(Admin admin, String group, long offset) throws Exception {
        admin.alterConsumerGroupOffsets(group, Map.of(PARTITION, new OffsetAndMetadata(offset)))
                .all()
                .get();
    }

    private static List<Long> offsets(Admin admin, String group) throws Exception {
        return admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get().values().stream()
                .map(OffsetAndMetadata::offset)
                .toList();
    }

    private void backup(String command) throws Exception {
        assertThat(Ran.command("backup", command, "-b", servers).succeeded()).doesNotContain("Last error");
    }

    private AdministeredNode start(String name) throws Exception {
        var settings = Map.of(
                "listeners", "PLAINTEXT://" + servers,
                "admin.listener", "http://127.0.0.1:0",
                "log.dirs", folder.resolve(name).toString(),
                "moldau.backup.url", "file:" + folder.resolve("backups"),
                "offsets.topic.num.partitions", "1",
                "log.roll.ms", "100",
                "log.cleaner.backoff.ms", "10",
                "log.cleaner.min.cleanable.ratio", "0",
                "log.cleaner.delete.retention.ms", "100",
                "log.segment.delete.delay.ms", "0");
        var started = AdministeredNode.start(
                NodeConfig.fromProperties(settings),
                NodeServices.real().withFaults(new FaultHandler.Recording()),
                "test");
        started.node().awaitReady(Duration.ofSeconds(60));
        return started;
    }
}
