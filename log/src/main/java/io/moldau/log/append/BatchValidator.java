package io.moldau.log.append;

import io.moldau.common.Errors;
import io.moldau.common.time.Durations;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.record.Compression;
import io.moldau.wire.record.DecompressionCost;
import io.moldau.wire.record.QueueHeaders;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordScan;
import io.moldau.wire.record.TimestampType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides whether a batch may be appended by a leader.
///
/// Every record of an uncompressed batch is checked, and its header gets the records' greatest timestamp, as in
/// Kafka. The same holds for a compressed batch only where [#mustDecompress] says so, or where the caller wants it.
/// Kafka decompresses every batch.
///
/// Pure, except that it corrects the header in place.
public final class BatchValidator {

    private static final int RECORDS_NAMED = 3;

    /// A few compressed bytes can hold millions of records, and each one that is blamed costs a message.
    private static final int MOST_RECORD_ERRORS = 1000;

    /// All checks in one: why the batch is refused, null if it is not.
    ///
    /// @param partition for the message
    public @Nullable Rejection validate(
            RecordBatch batch, AppendRules rules, AppendOrigin origin, long nowMs, Object partition) {
        var rejection = checkHeader(batch, rules, origin, partition);
        if (rejection != null) {
            return rejection;
        }
        try {
            if (batch.compression() == Compression.NONE) {
                return checkUncompressed(batch, rules, nowMs, partition);
            }
            if (!mustDecompress(batch, batch.compression().cost(batch.payload()), rules, nowMs)) {
                return null;
            }
            try (var scan = new RecordScan()) {
                scan.open(batch, batch.payload(), rules.limits().maxBatchBytes());
                return checkRecords(batch, scan, rules, nowMs, partition);
            }
        } catch (MalformedMessageException e) {
            return unreadable(e, partition);
        }
    }

    /// Size, checksum and the fields that need no record: why the batch is refused, null if it is not.
    public static @Nullable Rejection checkHeader(
            RecordBatch batch, AppendRules rules, AppendOrigin origin, Object partition) {
        int size = batch.sizeInBytes();
        if (size > rules.maxMessageBytes()) {
            return new Rejection(
                    Errors.MESSAGE_TOO_LARGE,
                    "A batch of " + size + " bytes for " + partition + " exceeds max.message.bytes, which is "
                            + rules.maxMessageBytes() + ": raise it or send smaller batches");
        }
        if (!batch.isCrcValid()) {
            return new Rejection(
                    Errors.CORRUPT_MESSAGE,
                    "A batch for " + partition + " has checksum " + batch.crc() + ", its bytes have "
                            + batch.computeCrc() + ": it was corrupted in transit");
        }
        if (batch.recordCount() <= 0 || batch.lastOffsetDelta() != batch.recordCount() - 1) {
            return invalid("A batch for " + partition + " says it has " + batch.recordCount()
                    + " records with offsets up to " + batch.lastOffsetDelta() + " after its first");
        }
        if (origin.isClient()) {
            if (batch.baseOffset() != 0) {
                return invalid(
                        "A batch for " + partition + " has base offset " + batch.baseOffset() + "; a producer sends 0");
            }
            if (batch.isControl()) {
                return invalid("Clients may not write control records, as one tried to " + partition);
            }
            if (batch.hasProducerId() && (batch.baseSequence() < 0 || batch.producerEpoch() < 0)) {
                return invalid("A batch for " + partition + " has producer id " + batch.producerId() + " but sequence "
                        + batch.baseSequence() + " and epoch " + batch.producerEpoch());
            }
        }
        if (batch.isTransactional() && !batch.hasProducerId()) {
            return invalid("A transactional batch for " + partition + " has no producer id");
        }
        return null;
    }

    /// Whether the records of a compressed batch have to be read, from any sender: a rule needs them, or the header
    /// is unset or implausible.
    public static boolean mustDecompress(RecordBatch batch, DecompressionCost cost, AppendRules rules, long nowMs) {
        return rules.needsRecords()
                || !batch.hasPlausibleCount()
                || batch.hasDeleteHorizon()
                || cost.maxOutputBytes() > RecordScan.MAX_BATCH_BYTES
                || (!rules.logAppendTime() && !hasPlausibleTimes(batch, latest(rules, nowMs)));
    }

    /// The base timestamp is the first record's.
    private static boolean hasPlausibleTimes(RecordBatch batch, long latest) {
        long base = batch.baseTimestamp();
        long max = batch.maxTimestamp();
        return batch.timestampType() == TimestampType.CREATE_TIME
                && base > 0
                && (batch.recordCount() == 1 ? max == base : max >= base)
                && max <= latest;
    }

    /// The rejection of a batch whose records could not be read.
    public static Rejection unreadable(MalformedMessageException cause, Object partition) {
        return invalid("A batch for " + partition + " holds records that cannot be read: " + cause.getMessage());
    }

    private static Rejection invalid(String message) {
        return new Rejection(Errors.INVALID_RECORD, message);
    }

    private static long earliest(AppendRules rules, long nowMs) {
        return rules.boundsOldTimestamps() ? nowMs - rules.timestampBeforeMaxMs() : Long.MIN_VALUE;
    }

    private static long latest(AppendRules rules, long nowMs) {
        return rules.boundsNewTimestamps() ? Durations.plus(nowMs, rules.timestampAfterMaxMs()) : Long.MAX_VALUE;
    }

    /// [#checkRecords] for an uncompressed batch, without allocation if it is valid.
    public static @Nullable Rejection checkUncompressed(
            RecordBatch batch, AppendRules rules, long nowMs, Object partition) {
        long max = rules.queueHeaders()
                ? PlainRecords.INVALID
                : PlainRecords.maxTimestamp(
                        batch, needsKeys(batch, rules), earliest(rules, nowMs), latest(rules, nowMs));
        if (max != PlainRecords.INVALID) {
            correctHeader(batch, rules, max);
            return null;
        }
        try (var scan = new RecordScan()) {
            return checkRecords(batch, scan.open(batch, batch.payload(), 0), rules, nowMs, partition);
        }
    }

    /// Checks every record of a batch that has passed [#checkHeader], and corrects the header's greatest timestamp.
    ///
    /// @param records a scan of the batch, before its first record
    /// @return why the batch is refused, null if it is not
    /// @throws MalformedMessageException if the records cannot be read
    public static @Nullable Rejection checkRecords(
            RecordBatch batch, RecordScan records, AppendRules rules, long nowMs, Object partition) {
        long earliest = earliest(rules, nowMs);
        long latest = latest(rules, nowMs);
        boolean needsKeys = needsKeys(batch, rules);
        List<Rejection.RecordError> errors = new ArrayList<>(0);
        boolean timestampAtFault = false;
        long max = RecordBatch.NO_TIMESTAMP;
        QueueHeaders headers = rules.queueHeaders() ? new QueueHeaders("") : null;
        // Offsets rise and end at the count less one, so the scan has checked that they are consecutive.
        while (errors.size() < MOST_RECORD_ERRORS && records.next()) {
            records.readBody(null, headers);
            if (headers != null) {
                String problem = headers.problem(
                        rules.logAppendTime() ? nowMs : records.createTime(), nowMs, rules.retentionMs());
                if (problem != null) {
                    errors.add(new Rejection.RecordError(records.index(), "Record " + records.index() + " " + problem));
                }
                headers.reset();
            }
            if (needsKeys && !records.hasKey()) {
                errors.add(new Rejection.RecordError(
                        records.index(),
                        "Record " + records.index() + " has no key, and the topic of " + partition
                                + " is compacted: every record needs one"));
            }
            long timestamp = records.createTime();
            max = Math.max(max, timestamp);
            if (timestamp != RecordBatch.NO_TIMESTAMP && (timestamp < earliest || timestamp > latest)) {
                timestampAtFault = true;
                errors.add(new Rejection.RecordError(
                        records.index(),
                        "Record " + records.index() + " has timestamp " + timestamp + ", allowed is "
                                + (earliest == Long.MIN_VALUE ? "anything" : earliest) + " to " + latest));
            }
        }
        if (errors.isEmpty()) {
            correctHeader(batch, rules, max);
            return null;
        }
        var named = new StringBuilder();
        for (var error : errors.subList(0, Math.min(RECORDS_NAMED, errors.size()))) {
            named.append("; ").append(error.message());
        }
        return new Rejection(
                timestampAtFault ? Errors.INVALID_TIMESTAMP : Errors.INVALID_RECORD,
                (errors.size() < MOST_RECORD_ERRORS ? "" : "At least ") + errors.size() + " records of a batch for "
                        + partition + " are refused" + named,
                errors);
    }

    /// The rejection of a batch that exceeds `max.message.bytes` once it has the topic's codec.
    public static Rejection tooLargeAfterRecompression(Compression codec, AppendRules rules, Object partition) {
        return new Rejection(
                Errors.MESSAGE_TOO_LARGE,
                "A batch for " + partition + " has more than " + rules.maxMessageBytes() + " bytes once "
                        + (codec == Compression.NONE ? "decompressed" : "compressed with " + codec.configName())
                        + ", which exceeds max.message.bytes: raise it or send smaller batches");
    }

    private static boolean needsKeys(RecordBatch batch, AppendRules rules) {
        return rules.compact() && !batch.isControl();
    }

    private static void correctHeader(RecordBatch batch, AppendRules rules, long maxTimestamp) {
        if (!rules.logAppendTime()) {
            batch.setMaxTimestampAndType(maxTimestamp, TimestampType.CREATE_TIME);
        }
    }
}
