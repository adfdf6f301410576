package io.moldau.broker.lifecycle;

import io.moldau.common.MoldauVersion;
import io.moldau.common.TopicIdPartition;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.LogConfig;
import io.moldau.log.LogMetrics;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.dir.LogDirs;
import io.moldau.log.dir.LogDirsConfig;
import io.moldau.log.storage.SimulatedStorage;
import io.moldau.metadata.controller.BrokerProcesses;
import io.moldau.metadata.controller.ControllerSettings;
import io.moldau.metadata.controller.TestImages;
import io.moldau.metadata.controller.op.RegisterBroker;
import io.moldau.metadata.controller.op.StoreWriteCounts;
import io.moldau.metadata.image.ConfigResource;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.partition.LeaderRecoveryState;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.metadata.record.BrokerRegistrationChangeRecord;
import io.moldau.metadata.record.ConfigRecord;
import io.moldau.metadata.record.FeatureLevelRecord;
import io.moldau.metadata.record.FeatureRange;
import io.moldau.metadata.record.FormatLevels;
import io.moldau.metadata.record.MetadataRecord;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.metadata.record.TopicRecord;
import io.moldau.testing.MockTime;
import io.moldau.wire.record.BatchBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;

/// Broker 0 with real log directories on a simulated disk, and the controller's side of its registrations. Directory N
/// has partition N of both topics. The other replica is down, so the broker is their only eligible leader.
final class ReturningBroker {

    static final String REPLICATED = "replicated";
    static final String FLUSHED = "flushed";
    static final List<String> TOPICS = List.of(REPLICATED, FLUSHED);

    final MockTime time = new MockTime();
    private final Random random = new Random(1);
    final SimulatedStorage disk = new SimulatedStorage(time, random);
    final Map<Path, Uuid> directories = new LinkedHashMap<>();
    private final BrokerProcesses processes = new BrokerProcesses();
    private final Map<TopicPartition, Long> acknowledged = new LinkedHashMap<>();
    private MetadataImage image = TestImages.withEligibleLeaders(TestImages.empty());
    LogDirs logs;

    ReturningBroker(int directoryCount, MoldauVersion level) throws IOException {
        apply(MetadataRecords.of(FeatureLevelRecord.newBuilder()
                .setName(MoldauVersion.FEATURE)
                .setLevel(level.level())
                .build()));
        IntStream.range(0, directoryCount).forEach(this::addDirectory);
        logs = open();
        register();
        mark();
        logs.runMarks().flushedTopics().update(List.of(idOf(FLUSHED)), _ -> true);
        for (String topic : TOPICS) {
            apply(MetadataRecords.of(TopicRecord.newBuilder()
                    .setName(topic)
                    .setTopicId(MetadataRecords.id(idOf(topic)))
                    .build()));
            setDurability(topic, topic);
            for (int index = 0; index < directoryCount; index++) {
                assign(topic, index, index);
                logs.prefer(new TopicPartition(topic, index), path(index));
                acknowledged.put(new TopicPartition(topic, index), 0L);
            }
        }
    }

    static Path path(int directory) {
        return Path.of("/disk" + directory);
    }

    private static Uuid idOf(String topic) {
        return new Uuid(4, TOPICS.indexOf(topic));
    }

    void addDirectory(int index) {
        directories.put(path(index), new Uuid(70, index));
    }

    /// Changes only the metadata.
    void setDurability(String topic, String value) {
        apply(MetadataRecords.of(ConfigRecord.newBuilder()
                .setResourceType(ConfigResource.Type.TOPIC.code())
                .setResourceName(topic)
                .setName("moldau.durability")
                .setValue(value)
                .build()));
    }

    /// Changes only the metadata.
    void assign(String topic, int index, int directory) {
        List<Integer> none = List.of();
        var partition = new PartitionRegistration(
                List.of(0, 1),
                List.of(new Uuid(70, directory), new Uuid(60, 1)),
                none,
                none,
                none,
                List.of(0),
                List.of(0),
                PartitionRegistration.NO_LEADER,
                LeaderRecoveryState.RECOVERED,
                3,
                3);
        apply(MetadataRecords.of(partition.toRecord(MetadataRecords.id(idOf(topic)), index)));
    }

    private void apply(MetadataRecord record) {
        FormatLevels.CURRENT.require(image.features().moldauVersion(), record);
        image = TestImages.apply(image, List.of(record));
    }

    private LogDirs open() throws IOException {
        time.advanceMillis(1);
        return LogDirs.open(
                List.copyOf(directories.keySet()), disk, time, LogDirsConfig.defaults(random), LogMetrics.NONE);
    }

    /// Opens the directories and registers, unless the disk has crashed by then.
    void start() throws IOException {
        logs = open();
        if (!disk.hasCrashed()) {
            register();
        }
    }

    private void register() {
        Uuid incarnation = Uuid.random(random);
        var request = TestImages.registration(0, incarnation).toBuilder()
                .addFeatures(FeatureRange.newBuilder()
                        .setName(MoldauVersion.FEATURE)
                        .setMaxLevel(MoldauVersion.LATEST.level()))
                .clearLogDirs()
                .addAllLogDirs(MetadataRecords.ids(List.copyOf(directories.values())))
                .setPreviousBrokerEpoch(logs.previousBrokerEpoch());
        new DirectoryEvidence(0, incarnation, logs, directories).addTo(request);
        new RegisterBroker(ControllerSettings.DEFAULTS, processes)
                .plan(image, request.build(), false)
                .records()
                .forEach(this::apply);
    }

    private long epoch() {
        return Objects.requireNonNull(image.cluster().broker(0)).epoch();
    }

    /// The broker sees its registration in the metadata.
    void mark() {
        logs.runMarks().registered(epoch());
    }

    void unfence() {
        apply(MetadataRecords.of(BrokerRegistrationChangeRecord.newBuilder()
                .setBrokerId(0)
                .setBrokerEpoch(epoch())
                .setFenced(false)
                .build()));
    }

    /// Acknowledges a record in each partition.
    void produce() {
        acknowledged.replaceAll((partition, _) -> append(partition));
    }

    long append(TopicPartition partition) {
        PartitionLog log = logOf(partition);
        log.appendAsLeader(
                new BatchBuilder()
                        .append(time.milliseconds(), null, new byte[10])
                        .build(),
                1,
                AppendOrigin.CLIENT,
                time.milliseconds());
        if (partition.topic().equals(FLUSHED)) {
            log.flush();
        }
        return log.logEndOffset();
    }

    private PartitionLog logOf(TopicPartition partition) {
        return logs.getOrCreate(new TopicIdPartition(idOf(partition.topic()), partition), LogConfig.DEFAULTS);
    }

    /// A round of maintenance and a heartbeat.
    void round() {
        time.advanceMillis(1);
        logs.runMaintenance(time.milliseconds());
        if (!disk.hasCrashed()) {
            processes.heard(0, epoch(), logs.runMarks().writeCount(), 0);
        }
    }

    void serve(int rounds) {
        for (int i = 0; i < rounds; i++) {
            produce();
            round();
        }
    }

    void stop() {
        logs.close(epoch());
    }

    /// @return whether there was a new count
    boolean storeWriteCounts() {
        List<MetadataRecord> records = StoreWriteCounts.records(image, processes);
        records.forEach(this::apply);
        return !records.isEmpty();
    }

    /// The next controller has the registration from a snapshot, and has heard no heartbeat.
    void changeController() {
        apply(MetadataRecords.of(
                Objects.requireNonNull(image.cluster().broker(0)).toRecord()));
        processes.clear();
    }

    boolean isEligible(String topic, int index) {
        return TestImages.partition(image, topic, index).elr().contains(0);
    }

    boolean isComplete(String topic, int index) {
        var partition = new TopicPartition(topic, index);
        return logOf(partition).logEndOffset() >= acknowledged.getOrDefault(partition, 0L);
    }
}
