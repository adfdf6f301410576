package io.moldau.broker.api.data;

import io.moldau.broker.request.ProducerSession;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.time.Time;
import io.moldau.log.MemoryGate;
import io.moldau.log.PartitionLog;
import io.moldau.log.append.AppendOrigin;
import io.moldau.log.append.AppendRules;
import io.moldau.log.append.BatchValidator;
import io.moldau.log.append.Recompression;
import io.moldau.log.append.Rejection;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.record.Compression;
import io.moldau.wire.record.DecompressionCost;
import io.moldau.wire.record.DecompressionLimitException;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordScan;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Validates a client's batch before it enters its partition, and gives it the topic's codec.
///
/// A compressed batch is decompressed if a rule or its header calls for that, or its connection is not trusted. An
/// event loop does so within the connection's credit and with memory that is free; anything more is left to a
/// thread that may wait. Thread-safe, for callers that have the turn in the session they pass.
final class ProduceValidation {
    sealed interface Verdict {
        /// It can be appended as it is now.
        record Valid() implements Verdict {}

        /// The bytes are no whole batch; the log names the reason.
        record NoBatch() implements Verdict {}

        /// An event loop cannot decide.
        record Slow() implements Verdict {}

        record Refused(Rejection rejection) implements Verdict {}

        /// This is appended in its place.
        ///
        /// @param memory to be closed after that
        record Recompressed(ByteBuffer batch, MemoryGate.Lease memory) implements Verdict {}
    }

    private static final Verdict VALID = new Verdict.Valid();
    private static final Verdict NO_BATCH = new Verdict.NoBatch();
    private static final Verdict SLOW = new Verdict.Slow();

    /// A codec works through a whole block before its output can be counted.
    private static final int MAX_INLINE_MEMORY = 6 << 20;

    /// What setting up a codec costs, in decompressed bytes.
    private static final int SETUP_CREDIT = 16 << 10;

    /// A recompressed batch up to Kafka's default limit is built in one pass. A larger one is measured first.
    private static final int ONE_PASS_BYTES = 1_048_588;

    private final Time time;
    private final ThreadLocal<RecordScan> scans = ThreadLocal.withInitial(RecordScan::new);

    /// The first use of a codec may extract and load a native library, which no event loop should do.
    private final Set<Compression> loaded = ConcurrentHashMap.newKeySet();

    ProduceValidation(Time time) {
        this.time = time;
        loaded.add(Compression.GZIP);
    }

    /// On an event loop.
    Verdict quickly(ProducerSession session, PartitionLog log, ByteBuffer records, long receivedNanos) {
        RecordBatch batch = session.firstBatch(records);
        if (batch == null) {
            return NO_BATCH;
        }
        if (otherCodec(log, batch) != null) {
            return SLOW;
        }
        try {
            Verdict verdict = withoutDecompression(session, log, batch);
            return verdict != null ? verdict : withinCredit(session, log, batch, receivedNanos);
        } catch (MalformedMessageException e) {
            return unreadable(session, log, e);
        }
    }

    /// On a thread that may wait; never [Verdict.Slow].
    Verdict fully(ProducerSession session, PartitionLog log, ByteBuffer records) {
        RecordBatch batch = session.firstBatch(records);
        if (batch == null) {
            return NO_BATCH;
        }
        try {
            Compression wanted = otherCodec(log, batch);
            Verdict verdict = withoutDecompression(session, log, batch);
            boolean compressed = batch.compressionId() != Compression.NONE.id();
            if (verdict == null || (verdict instanceof Verdict.Valid && wanted != null && compressed)) {
                try (var _ = gate(log).reserve(cost(batch).memoryBytes())) {
                    verdict = decompress(
                            session, log, batch, log.appendRules().limits().maxBatchBytes());
                }
                loaded.add(batch.compression());
            }
            return verdict instanceof Verdict.Valid && wanted != null ? recompress(log, batch, wanted) : verdict;
        } catch (MalformedMessageException e) {
            return unreadable(session, log, e);
        } catch (ApiException e) {
            return new Verdict.Refused(new Rejection(e.error(), String.valueOf(e.getMessage())));
        }
    }

    /// Null if the records have to be decompressed.
    private @Nullable Verdict withoutDecompression(ProducerSession session, PartitionLog log, RecordBatch batch) {
        AppendRules rules = log.appendRules();
        Rejection rejection = BatchValidator.checkHeader(batch, rules, AppendOrigin.CLIENT, log.topicPartition());
        if (rejection != null) {
            return new Verdict.Refused(rejection);
        }
        long nowMs = time.milliseconds();
        if (batch.compression() == Compression.NONE) {
            long claimed = batch.maxTimestamp();
            rejection = BatchValidator.checkUncompressed(batch, rules, nowMs, log.topicPartition());
            if (batch.maxTimestamp() != claimed) {
                session.headerWasWrong();
            }
            return rejection == null ? VALID : new Verdict.Refused(rejection);
        }
        DecompressionCost cost = cost(batch);
        if (cost.memoryBytes() > gate(log).largest()) {
            // Also if it need not be read now: look-ups and compaction must be able to.
            return tooLarge(log, "Decompressing", cost.memoryBytes());
        }
        return session.isTrusted() && !BatchValidator.mustDecompress(batch, cost, rules, nowMs) ? VALID : null;
    }

    private Verdict withinCredit(ProducerSession session, PartitionLog log, RecordBatch batch, long receivedNanos) {
        long memoryBytes = cost(batch).memoryBytes();
        long credit = session.earnCredit(batch.sizeInBytes(), receivedNanos);
        if (credit < Math.max(batch.sizeInBytes(), SETUP_CREDIT)
                || memoryBytes > MAX_INLINE_MEMORY
                || !loaded.contains(batch.compression())) {
            return SLOW;
        }
        MemoryGate.Lease memory = gate(log).tryReserve(memoryBytes);
        if (memory == null) {
            return SLOW;
        }
        try (memory) {
            return decompress(session, log, batch, credit);
        } catch (DecompressionLimitException e) {
            return SLOW;
        } finally {
            session.spendCredit(SETUP_CREDIT + scans.get().bytesRead());
        }
    }

    private Verdict decompress(ProducerSession session, PartitionLog log, RecordBatch batch, long maxBytes) {
        long claimed = batch.maxTimestamp();
        try (RecordScan scan = scans.get()) {
            Rejection rejection = BatchValidator.checkRecords(
                    batch,
                    scan.open(batch, batch.payload(), maxBytes),
                    log.appendRules(),
                    time.milliseconds(),
                    log.topicPartition());
            if (rejection != null || batch.maxTimestamp() != claimed) {
                session.headerWasWrong();
            } else {
                session.headerWasRight();
            }
            return rejection == null ? VALID : new Verdict.Refused(rejection);
        }
    }

    private static Verdict recompress(PartitionLog log, RecordBatch batch, Compression codec) {
        AppendRules rules = log.appendRules();
        long codecBytes = cost(batch).memoryBytes() + codec.compressorBytes();
        var space = new Recompression.Space(0, Math.min(rules.maxMessageBytes(), ONE_PASS_BYTES));
        long spaceBytes = 2L * space.mostBytes();
        while (true) {
            MemoryGate.Lease memory = gate(log).reserve(codecBytes + spaceBytes);
            long keptBytes = 0;
            Recompression.Result result;
            try {
                result = Recompression.attempt(
                        batch,
                        codec,
                        log.config().levelOf(codec),
                        rules.limits().maxBatchBytes(),
                        rules.maxMessageBytes(),
                        space);
                if (result.batch() != null) {
                    keptBytes = result.batch().capacity();
                    return new Verdict.Recompressed(result.batch(), memory);
                }
            } finally {
                memory.shrinkTo(keptBytes);
            }
            if (result.sizeInBytes() > rules.maxMessageBytes()) {
                return new Verdict.Refused(
                        BatchValidator.tooLargeAfterRecompression(codec, rules, log.topicPartition()));
            }
            spaceBytes = result.sizeInBytes();
            if (codecBytes + spaceBytes > gate(log).largest()) {
                return tooLarge(log, "Recompressing", codecBytes + spaceBytes);
            }
            space = new Recompression.Space(result.sizeInBytes(), result.sizeInBytes());
        }
    }

    /// The topic's codec if it is not the batch's.
    private static @Nullable Compression otherCodec(PartitionLog log, RecordBatch batch) {
        Compression wanted = log.config().compression();
        return wanted == null || wanted.id() == batch.compressionId() ? null : wanted;
    }

    private static DecompressionCost cost(RecordBatch batch) {
        return batch.compression().cost(batch.payload());
    }

    private static MemoryGate gate(PartitionLog log) {
        return log.recordMemory().decompression();
    }

    private static Verdict tooLarge(PartitionLog log, String work, long bytes) {
        return new Verdict.Refused(new Rejection(
                Errors.MESSAGE_TOO_LARGE,
                work + " a batch for " + log.topicPartition() + " " + gate(log).refuseTooLarge(bytes)));
    }

    private static Verdict unreadable(ProducerSession session, PartitionLog log, MalformedMessageException cause) {
        session.headerWasWrong();
        return new Verdict.Refused(BatchValidator.unreadable(cause, log.topicPartition()));
    }
}
