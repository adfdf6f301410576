package io.moldau.ops.adopt;

import io.moldau.common.ApiException;
import io.moldau.wire.message.VotersRecord;
import io.moldau.wire.protocol.ByteBufferReadable;
import io.moldau.wire.record.DecompressionLimits;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordCursor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Reads one node's copy of Kafka's metadata log: the newest snapshot, then the segments after it. Changes nothing.
///
/// A tail that is not committed is read too. Kafka would have committed it as well, had this copy won the election.
final class KraftLog {

    private static final Pattern SNAPSHOT = Pattern.compile("00\\d{18}-0\\d{9}\\.checkpoint");
    private static final Pattern SEGMENT = Pattern.compile("00\\d{18}\\.log");
    private static final Pattern STATIC_VOTER = Pattern.compile("\"voterId\"\\s*:\\s*(\\d{1,9})");
    private static final int OFFSET_DIGITS = 20;
    private static final short SNAPSHOT_FOOTER = 4;
    private static final short VOTERS = 6;

    /// @param epoch of the last batch
    /// @param snapshotOffset at which the newest snapshot ends, 0 if there is none
    /// @param voters empty if the files do not name them
    record End(int epoch, long offset, long snapshotOffset, List<Integer> voters) {}

    private final Path folder;
    private final KraftReplay replay;
    private final Findings findings;
    private final Consumer<String> progress;
    private int epoch;
    private long endOffset;
    private List<Integer> voters = List.of();
    private boolean sawFooter;

    KraftLog(Path folder, KraftReplay replay, Findings findings, Consumer<String> progress) {
        this.folder = folder;
        this.replay = replay;
        this.findings = findings;
        this.progress = progress;
    }

    /// @throws IOException if a file is corrupt or missing
    End read() throws IOException {
        List<String> snapshots = names(SNAPSHOT);
        if (!snapshots.isEmpty()) {
            readSnapshot(snapshots.getLast());
        }
        long snapshotEnd = endOffset;
        List<String> segments = names(SEGMENT);
        for (int i = 0; i < segments.size(); i++) {
            boolean last = i == segments.size() - 1;
            if (last || offsetOf(segments.get(i + 1)) > snapshotEnd) {
                readSegment(segments.get(i), snapshotEnd, last);
            }
        }
        return new End(epoch, endOffset, snapshotEnd, voters.isEmpty() ? staticVoters() : voters);
    }

    private void readSnapshot(String name) throws IOException {
        Path file = folder.resolve(name);
        progress.accept("Reading " + file);
        endOffset = offsetOf(name);
        epoch = Integer.parseInt(name.substring(OFFSET_DIGITS + 1, name.indexOf('.')));
        int torn = KraftFile.read(file, batch -> {
            // What formatting has put into the snapshot at offset 0 counts only once it is in the log.
            if (batch.isControl() || endOffset > 0) {
                readRecords(file, batch, true);
            }
        });
        if (torn > 0 || !sawFooter) {
            throw new IOException(file + " is incomplete");
        }
    }

    private void readSegment(String name, long snapshotEnd, boolean last) throws IOException {
        Path file = folder.resolve(name);
        progress.accept("Reading " + file);
        if (offsetOf(name) > endOffset) {
            throw new IOException(
                    "offsets " + endOffset + " to " + (offsetOf(name) - 1) + " are missing before " + file);
        }
        int torn = KraftFile.read(file, batch -> {
            if (batch.nextOffset() <= snapshotEnd && endOffset == snapshotEnd) {
                return;
            }
            if (batch.baseOffset() != endOffset || batch.partitionLeaderEpoch() < epoch) {
                throw new IOException(file + " has offset " + batch.baseOffset() + " of epoch "
                        + batch.partitionLeaderEpoch() + " where offset " + endOffset + " of epoch " + epoch
                        + " or later must follow");
            }
            readRecords(file, batch, false);
            endOffset = batch.nextOffset();
            epoch = batch.partitionLeaderEpoch();
        });
        if (torn > 0 && !last) {
            throw new IOException(file + " is truncated, and is not the last segment");
        }
        if (torn > 0) {
            findings.warn(
                    "torn_metadata",
                    "The last " + torn + " bytes of " + file + " are an incomplete write and are ignored.",
                    "That is normal after a crash; Kafka would discard them too.");
        }
    }

    private void readRecords(Path file, RecordBatch batch, boolean ofSnapshot) throws IOException {
        try (RecordCursor records = batch.cursor(DecompressionLimits.DEFAULT)) {
            while (records.next()) {
                ByteBuffer key = records.key();
                ByteBuffer value = records.value();
                if (value == null) {
                    throw new IOException(file + " has a record without a value at offset " + records.offset());
                }
                if (!batch.isControl()) {
                    replay.accept(ofSnapshot ? -1 : records.offset(), value);
                } else if (key != null && key.remaining() >= 2 * Short.BYTES) {
                    readControl(key.getShort(key.position() + Short.BYTES), value);
                }
            }
        } catch (ApiException e) {
            throw new IOException(file + " is corrupt at offset " + batch.baseOffset() + ": " + e.getMessage(), e);
        }
    }

    private void readControl(short type, ByteBuffer value) {
        if (type == SNAPSHOT_FOOTER) {
            sawFooter = true;
        } else if (type == VOTERS) {
            var record = new VotersRecord(new ByteBufferReadable(value), value.getShort(value.position()));
            voters = record.voters().stream().map(VotersRecord.Voter::voterId).toList();
        }
    }

    private List<Integer> staticVoters() throws IOException {
        Path file = folder.resolve("quorum-state");
        if (!Files.exists(file)) {
            return List.of();
        }
        return STATIC_VOTER
                .matcher(Files.readString(file))
                .results()
                .map(voter -> Integer.valueOf(voter.group(1)))
                .toList();
    }

    private List<String> names(Pattern pattern) throws IOException {
        try (var files = Files.list(folder)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(pattern.asMatchPredicate())
                    .sorted()
                    .toList();
        }
    }

    private static long offsetOf(String name) {
        return Long.parseLong(name.substring(0, OFFSET_DIGITS));
    }
}
