package io.moldau.log.dir;

import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.log.PartitionLog;
import io.moldau.log.recovery.PartitionMetadataFile;
import io.moldau.log.storage.DerivedFiles;
import io.moldau.log.storage.LogStorage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Corrects a checkpoint whose journal is lost or torn. Topics may have been deleted, undeleted or created again since,
/// and a log under another topic's id would be deleted with that topic.
final class MissedRenames {

    private static final Logger LOG = LoggerFactory.getLogger(MissedRenames.class);

    private static final int MAX_CORRUPT_BITS = 24;

    private MissedRenames() {}

    /// Whether the folder fails to confirm the topic id that the journal has for a log that was never opened.
    static boolean mayBeOfAnotherTopic(LogStorage storage, PartitionLog log) {
        try {
            Uuid found = PartitionMetadataFile.read(storage, log.directory());
            return !found.equals(Uuid.ZERO) && !found.equals(log.topicId());
        } catch (IOException e) {
            LOG.warn("The topic id of a log cannot be read partition={} cause={}", log.topicPartition(), e.toString());
            return true;
        }
    }

    /// The file has no checksum. Two random ids differ in about 64 bits, a corrupt one in few: that log is refused.
    private static boolean isAnotherTopic(Uuid found, Uuid remembered) {
        int differentBits = Long.bitCount(found.mostSignificantBits() ^ remembered.mostSignificantBits())
                + Long.bitCount(found.leastSignificantBits() ^ remembered.leastSignificantBits());
        return !found.equals(Uuid.ZERO) && differentBits > MAX_CORRUPT_BITS;
    }

    /// Reads every `partition.metadata`. An entry whose folder is just missing stays, so that its loss is reported.
    static void apply(LogStorage storage, Path logDir, Map<TopicPartition, RememberedLog> logs) throws IOException {
        var idOfFolder = new HashMap<String, Uuid>();
        var present = new HashSet<String>();
        for (String name : storage.list(logDir)) {
            int dash = name.lastIndexOf('-');
            if (dash >= 0 && storage.isDirectory(logDir.resolve(name))) {
                Uuid id = Objects.requireNonNullElse(
                        DerivedFiles.read(storage, () -> PartitionMetadataFile.read(storage, logDir.resolve(name))),
                        Uuid.ZERO);
                idOfFolder.put(name, id);
                present.add(id + name.substring(dash));
            }
        }
        for (var entry : List.copyOf(logs.entrySet())) {
            TopicPartition partition = entry.getKey();
            Uuid remembered = entry.getValue().topicId;
            Uuid found = idOfFolder.get(partition.toString());
            if (remembered.equals(Uuid.ZERO) || (found != null && !isAnotherTopic(found, remembered))) {
                continue;
            }
            if (found != null) {
                LOG.warn(
                        "A folder has another topic id than at the last checkpoint partition={} topicId={}",
                        partition,
                        found);
                // Not removed: Kafka's checkpoint files would then apply the earlier log's offsets to it.
                logs.put(partition, new RememberedLog(found));
            } else if (present.contains(remembered + "-" + partition.partition())) {
                logs.remove(partition);
            }
        }
    }
}
