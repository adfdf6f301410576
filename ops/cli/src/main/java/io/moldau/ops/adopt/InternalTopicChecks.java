package io.moldau.ops.adopt;

import io.moldau.broker.api.data.InternalRecords;
import io.moldau.broker.coordinator.runtime.RecordDecoder;
import io.moldau.common.TopicPartition;
import io.moldau.log.dir.OffsetCheckpoint;
import io.moldau.log.recovery.CleanShutdownMarker;
import io.moldau.log.storage.NioLogStorage;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.record.ControlRecord;
import io.moldau.wire.record.DecompressionLimits;
import io.moldau.wire.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// Decodes every record of a replica of an internal topic with its coordinator's decoder. One unreadable record would
/// keep that coordinator from loading after the start, when there is no way back. Changes nothing.
final class InternalTopicChecks {

    private InternalTopicChecks() {}

    static void check(TopicPartition partition, Path folder, Findings findings) throws IOException {
        RecordDecoder decoder = InternalRecords.decoder(partition.topic());
        if (decoder == null) {
            return;
        }
        long logStart = OffsetCheckpoint.read(new NioLogStorage(), folder.resolveSibling(OffsetCheckpoint.LOG_START))
                .getOrDefault(partition, 0L);
        try (var segments = Files.newDirectoryStream(folder, "*.log")) {
            for (Path segment : segments) {
                try {
                    KraftFile.read(segment, batch -> decode(batch, decoder, logStart));
                } catch (NoSuchFileException _) {
                    // A running Kafka has just deleted it. The adoption itself repeats the check.
                } catch (IOException e) {
                    reportCorruption(folder, e, findings);
                }
            }
        } catch (MalformedMessageException e) {
            findings.block(
                    "coordinator_record",
                    "Moldau's coordinator could not load " + folder + ": " + e.getMessage() + ".",
                    "Find its group or transactional id with kafka-dump-log.sh, delete that or let it expire, and wait"
                            + " until Kafka has removed the record. Otherwise use MirrorMaker 2.");
        }
    }

    private static void decode(RecordBatch batch, RecordDecoder decoder, long logStart) {
        long offset = batch.baseOffset();
        try {
            for (var record : batch.records(DecompressionLimits.DEFAULT)) {
                offset = record.offset();
                if (offset < logStart) {
                    continue;
                }
                ByteBuffer key = record.key();
                if (key == null) {
                    throw new MalformedMessageException("a record has no key");
                } else if (batch.isControl()) {
                    ControlRecord.parse(record);
                } else {
                    decoder.decode(key, record.value());
                }
            }
        } catch (MalformedMessageException e) {
            throw new MalformedMessageException("at offset " + offset + ", " + e.getMessage());
        }
    }

    /// A crash may leave a corrupt tail, which the start truncates.
    private static void reportCorruption(Path folder, IOException failure, Findings findings) {
        String problem = folder + " cannot be read to its end: " + failure.getMessage() + ".";
        if (Files.exists(folder.resolveSibling(CleanShutdownMarker.FILE_NAME))) {
            findings.block(
                    "corrupt_internal_topic",
                    problem,
                    "Let Kafka copy it from another replica, or restore it from a backup.");
        } else {
            findings.warn(
                    "corrupt_internal_topic",
                    problem,
                    "Let Kafka recover it, stop Kafka with SIGTERM and check again.");
        }
    }
}
