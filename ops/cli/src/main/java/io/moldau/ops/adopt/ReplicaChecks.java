package io.moldau.ops.adopt;

import io.moldau.broker.lifecycle.KafkaTakeover;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.recovery.CleanShutdownMarker;
import io.moldau.log.recovery.PartitionMetadataFile;
import io.moldau.log.storage.NioLogStorage;
import io.moldau.metadata.image.BrokerRegistration;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TopicImage;
import io.moldau.metadata.partition.PartitionRegistration;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Compares a broker's partition folders with the metadata. Changes nothing.
final class ReplicaChecks {

    private static final int REPLICAS_PER_PROGRESS_LINE = 1000;
    private static final Pattern PARTITION = Pattern.compile("(.+)-(\\d{1,9})");

    private ReplicaChecks() {}

    /// @param logDirs by their directory ids
    /// @return the number of replicas on this broker
    static int check(
            int brokerId, Map<Uuid, Path> logDirs, MetadataImage image, Findings findings, Consumer<String> progress)
            throws IOException {
        checkDirectories(image.cluster().broker(brokerId), logDirs, findings);
        if (!findings.has("running")) {
            for (Path directory : logDirs.values()) {
                checkKnown(directory, image, findings);
            }
        }
        int replicas = 0;
        for (TopicImage topic : image.topics().topics()) {
            for (Map.Entry<Integer, PartitionRegistration> entry :
                    topic.partitions().entrySet()) {
                PartitionRegistration partition = entry.getValue();
                if (!partition.replicas().contains(brokerId)) {
                    continue;
                }
                String name = topic.name() + "-" + entry.getKey();
                List<Path> folders = logDirs.values().stream()
                        .map(directory -> directory.resolve(name))
                        .filter(Files::isDirectory)
                        .toList();
                if (folders.isEmpty()
                        && (partition.isr().contains(brokerId)
                                || partition.elr().contains(brokerId))) {
                    findings.block(
                            "missing_replica",
                            "This broker may lead " + name + ", but has no folder for it.",
                            "Restore the folder, or add its directory to log.dirs. For a topic that was just"
                                    + " created, start Kafka once more.");
                }
                for (Path folder : folders) {
                    if (checkFormat(folder, findings)) {
                        InternalTopicChecks.check(new TopicPartition(topic.name(), entry.getKey()), folder, findings);
                    }
                }
                if (++replicas % REPLICAS_PER_PROGRESS_LINE == 0) {
                    progress.accept("Checked " + replicas + " replicas");
                }
            }
        }
        return replicas;
    }

    private static void checkDirectories(
            @Nullable BrokerRegistration broker, Map<Uuid, Path> logDirs, Findings findings) {
        if (broker != null && !logDirs.keySet().containsAll(broker.logDirs())) {
            findings.block(
                    "missing_directory",
                    "Kafka last ran this broker with " + broker.logDirs().size()
                            + " log directories, and not all of them are in log.dirs.",
                    "List all of them. If a disk is lost, start Kafka once without it.");
        }
        if (!findings.has("running")
                && logDirs.values().stream().anyMatch(it -> !Files.exists(it.resolve(CleanShutdownMarker.FILE_NAME)))) {
            findings.warn(
                    "unclean_shutdown",
                    "This broker has not shut down cleanly. Moldau will recover its logs, and a partition with no"
                            + " cleanly stopped in-sync replica gets a leader only when all its replicas are back.",
                    "Stop Kafka with SIGTERM to avoid that.");
        }
    }

    /// Kafka creates a folder only for a partition in its metadata, so another one shows that the metadata log has
    /// lost its end. A log that ends early looks complete in itself.
    private static void checkKnown(Path directory, MetadataImage image, Findings findings) throws IOException {
        var storage = new NioLogStorage();
        Set<Uuid> deleted = Set.copyOf(image.history().deletedTopics());
        for (String name : storage.list(directory)) {
            var parts = PARTITION.matcher(name);
            Path folder = directory.resolve(name);
            if (!parts.matches() || name.equals(KafkaTakeover.KRAFT_LOG) || !storage.isDirectory(folder)) {
                continue;
            }
            Uuid id = PartitionMetadataFile.read(storage, folder);
            TopicImage topic = id.equals(Uuid.ZERO)
                    ? image.topics().topic(parts.group(1))
                    : image.topics().topic(id);
            if (!deleted.contains(id) && (topic == null || topic.partition(Integer.parseInt(parts.group(2))) == null)) {
                findings.block(
                        "unknown_replica",
                        folder + " belongs to no partition in this node's metadata log, which may have lost its end.",
                        "Restore the metadata log. If other controllers have it complete, starting Kafka once does that."
                                + " If the topic was deleted, move the folder out of the log directory.");
            }
        }
    }

    /// A KRaft broker writes only v2, so older batches come first: the first batch of each segment shows them.
    ///
    /// @return whether all batches are v2
    private static boolean checkFormat(Path folder, Findings findings) throws IOException {
        try (var segments = Files.newDirectoryStream(folder, "*.log")) {
            for (Path segment : segments) {
                if (beginsBeforeV2(segment)) {
                    findings.block(
                            "old_message_format",
                            folder + " has records in a message format from before Kafka 0.11.",
                            "Let them expire, delete them with kafka-delete-records.sh, or copy the topic to a new"
                                    + " one.");
                    return false;
                }
            }
        }
        return true;
    }

    private static boolean beginsBeforeV2(Path segment) throws IOException {
        try (var in = Files.newInputStream(segment)) {
            byte[] start = in.readNBytes(RecordBatch.MAGIC_OFFSET + 1);
            // A preallocated segment begins with zeros, which is a length of 0.
            return start.length > RecordBatch.MAGIC_OFFSET
                    && ByteBuffer.wrap(start).getInt(RecordBatch.LENGTH_OFFSET) > 0
                    && start[RecordBatch.MAGIC_OFFSET] < RecordBatch.MAGIC_V2;
        } catch (NoSuchFileException _) {
            // A running Kafka has just deleted it.
            return false;
        }
    }
}
