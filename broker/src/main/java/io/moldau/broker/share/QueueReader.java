package io.moldau.broker.share;

import static io.moldau.broker.share.ShareReader.READ_BYTES;

import io.moldau.broker.replica.FetchIsolation;
import io.moldau.broker.replica.FileReads;
import io.moldau.broker.replica.MemorySource;
import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.RemoteLog;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.log.BatchReader;
import io.moldau.log.scrub.Damage;
import io.moldau.wire.protocol.BufferRecords;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.protocol.RecordBytes;
import io.moldau.wire.record.BatchPayload;
import io.moldau.wire.record.DecompressionLimitException;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordScan;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads a partition's log for a work queue: the facts of new records, and the records of a delivery. Any thread that
/// may wait.
final class QueueReader {

    private static final Logger LOG = LoggerFactory.getLogger(QueueReader.class);

    private static final int MIN_READ_BYTES = 16 << 10;

    /// Wanted records that are closer together are read at once.
    private static final int NEAR_OFFSETS = 64;

    /// In the tier, they must also have fewer bytes between them.
    private static final int NEAR_REMOTE_BYTES = 32 << 10;

    /// How many downloads one delivery starts.
    private static final int MAX_DOWNLOADS = 16;

    private static final int RESCAN_RECORDS = 8_192;
    private static final int REPEATED_RECORDS = 2_048;

    // What one background task prefetches.
    private static final int PREFETCH_RECORDS = 2_048;
    private static final int PREFETCH_BYTES = 256 << 10;

    static final long DOWNLOAD_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long FAILURE_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// What was read for the records of a [QueueRecords.Taken].
    ///
    /// @param handled how many of the first ones are in `records` or `missing`
    /// @param missing by index: not in the log any more
    /// @param paused how many of the next ones cannot be read now
    /// @param failure why, unless they are being downloaded
    record Delivery(
            RecordBytes records,
            int handled,
            BitSet missing,
            int paused,
            long pauseNanos,
            @Nullable String failure) {}

    private final Partition partition;
    private final MemorySource buffers;
    private final ShareCounters counters;
    private final boolean onlyAsLeader;

    /// Of the last scan or prefetch.
    private volatile int averageRecordBytes = 1 << 10;

    static QueueReader ofLeader(Partition partition, MemorySource buffers, ShareCounters counters) {
        return new QueueReader(partition, buffers, counters, true);
    }

    static QueueReader ofFollower(Partition partition, MemorySource buffers, ShareCounters counters) {
        return new QueueReader(partition, buffers, counters, false);
    }

    private QueueReader(Partition partition, MemorySource buffers, ShareCounters counters, boolean onlyAsLeader) {
        this.onlyAsLeader = onlyAsLeader;
        this.partition = partition;
        this.buffers = buffers;
        this.counters = counters;
    }

    private BatchReader batchReader() {
        return new BatchReader(partition.log().recordMemory().decompression());
    }

    long readableEnd(FetchIsolation isolation) {
        return isolation == FetchIsolation.LAST_STABLE_OFFSET
                ? partition.lastStableOffset()
                : partition.highWatermark();
    }

    private enum Kind {
        FIRST,
        AGAIN,
        ONLY_DELAYED
    }

    /// @param most records in the result
    /// @return null if the log has nothing at `from` now
    RecordFacts.@Nullable Scan scan(long from, long end, int most, FetchIsolation isolation, FactsReader facts)
            throws IOException {
        return scan(from, end, most, isolation, facts, Kind.FIRST);
    }

    /// A scan of records that have been counted before.
    RecordFacts.@Nullable Scan scanAgain(long from, long end, FetchIsolation isolation, FactsReader facts)
            throws IOException {
        return scan(from, end, REPEATED_RECORDS, isolation, facts, Kind.AGAIN);
    }

    /// A scan for delayed records alone.
    RecordFacts.@Nullable Scan rescan(long from, long end, FetchIsolation isolation, FactsReader facts)
            throws IOException {
        return scan(from, end, RESCAN_RECORDS, isolation, facts, Kind.ONLY_DELAYED);
    }

    private RecordFacts.@Nullable Scan scan(
            long from, long end, int most, FetchIsolation isolation, FactsReader facts, Kind kind) throws IOException {
        FetchedRecords read;
        try {
            int bytes = Math.clamp((long) most * averageRecordBytes, MIN_READ_BYTES, READ_BYTES);
            read = records(reader(isolation).read(from, bytes, true));
        } catch (ApiException e) {
            return new RecordFacts.Scan(from, Math.min(skipLost(from, e), end), List.of());
        }
        if (read == null) {
            return null;
        }
        var scan = new Scanning(from, end, most, facts, kind);
        try {
            read.forEach(scan);
        } catch (IOException | ApiException | OversizedBatchException e) {
            // The records before a bad batch are delivered; the next scan begins with it.
            if (scan.next == from) {
                throw e;
            }
        } finally {
            read.release();
        }
        if (scan.seen > 0) {
            averageRecordBytes = (int) (scan.bytes / scan.seen) + QueueResponse.RECORD_OVERHEAD;
        }
        return new RecordFacts.Scan(from, Math.min(scan.next, end), scan.found);
    }

    private final class Scanning implements FetchedRecords.Visitor {
        private final BatchReader reader = batchReader();
        private final List<RecordFacts> found = new ArrayList<>();
        private final long end;
        private final int most;
        private final FactsReader facts;
        private final Kind kind;
        private long next;
        private long seen;
        private long bytes;

        Scanning(long from, long end, int most, FactsReader facts, Kind kind) {
            this.next = from;
            this.end = end;
            this.most = most;
            this.facts = facts;
            this.kind = kind;
        }

        @Override
        public boolean visit(RecordBatch batch, BatchPayload payload, boolean hidden) {
            try (reader) {
                if (!hidden && !readAll(reader.open(batch, payload))) {
                    return false;
                }
            } catch (DecompressionLimitException e) {
                if (!facts.needsNoBody()) {
                    throw new OversizedBatchException(e, batch.nextOffset());
                }
                if (!addOffsets(batch)) {
                    return false;
                }
            } catch (MalformedMessageException e) {
                // Its checksum is right, so no repair would change it.
                LOG.warn(
                        "A share group skips an unreadable batch partition={} offsets={}-{} reason={}",
                        partition.topicPartition(),
                        batch.baseOffset(),
                        batch.lastOffset(),
                        e.getMessage());
            }
            next = Math.max(next, batch.nextOffset());
            return next < end && found.size() < most;
        }

        /// The batch is delivered as it is stored, since a consumer may have more memory than this node.
        private boolean addOffsets(RecordBatch batch) {
            for (next = Math.max(next, batch.baseOffset()); next <= batch.lastOffset(); next++) {
                if (next >= end || found.size() == most) {
                    return false;
                }
                found.add(facts.withoutBody(next, batch.maxTimestamp()));
            }
            return true;
        }

        private boolean readAll(RecordScan records) {
            while (records.next()) {
                if (records.offset() < next) {
                    continue;
                }
                if (records.offset() >= end || found.size() == most) {
                    next = records.offset();
                    return false;
                }
                RecordFacts record = facts.read(records);
                if (record == null) {
                    counters.filtered(kind == Kind.FIRST ? 1 : 0);
                } else if (kind != Kind.ONLY_DELAYED || record.isDelayed()) {
                    found.add(record);
                }
                next = records.offset() + 1;
                seen++;
                bytes += records.recordSize();
            }
            return true;
        }
    }

    /// @param wanted in the order of offsets
    /// @param maxBytes a first batch may be larger
    Delivery deliver(List<RecordFacts> wanted, int maxBytes, List<PrefetchedBatches> prefetched) {
        long expected = MIN_READ_BYTES;
        for (RecordFacts record : wanted) {
            expected += sizeOf(record) + RecordBatch.HEADER_SIZE;
        }
        var response = new QueueResponse(buffers, Math.clamp(Math.min(expected, maxBytes), 1, READ_BYTES), wanted);
        try {
            return fill(response, wanted, prefetched);
        } catch (IOException | ApiException | MalformedMessageException e) {
            return new Delivery(
                    response.records(),
                    response.handled(),
                    response.missing(),
                    1,
                    FAILURE_PAUSE_NANOS,
                    String.valueOf(e.getMessage()));
        } finally {
            response.release();
        }
    }

    /// @param batches null if none of these records can be kept
    /// @param handled how many offsets that covers; 0 if the log cannot be read now, which a delivery will report
    /// @param downloading whether the next ones are on their way from the tier
    record Prefetched(@Nullable PrefetchedBatches batches, int handled, boolean downloading) {}

    /// Reads the records of some offsets.
    ///
    /// @param offsets ascending
    Prefetched prefetch(long[] offsets, int from) {
        var wanted = new ArrayList<RecordFacts>();
        for (int i = from; i < Math.min(offsets.length, from + PREFETCH_RECORDS); i++) {
            // They are delayed; the time does not matter here.
            wanted.add(new RecordFacts(offsets[i], 0, 0, -1, 0, RecordFacts.NEVER));
        }
        Delivery read = deliver(wanted, PREFETCH_BYTES, List.of());
        boolean downloading = read.paused() > 0 && read.failure() == null;
        try {
            int size = read.records().sizeInBytes();
            if (!(read.records() instanceof BufferRecords inMemory) || size == 0 || size > PREFETCH_BYTES) {
                return new Prefetched(null, read.handled(), downloading);
            }
            byte[] bytes = new byte[size];
            inMemory.buffer().get(inMemory.buffer().position(), bytes);
            long[] found = IntStream.range(0, read.handled())
                    .filter(i -> !read.missing().get(i))
                    .mapToLong(i -> offsets[from + i])
                    .toArray();
            // A leader that was a standby may never have scanned.
            averageRecordBytes = size / found.length;
            return new Prefetched(new PrefetchedBatches(bytes, found), read.handled(), downloading);
        } finally {
            FileReads.release(read.records());
        }
    }

    /// As [DivergenceSearch.Batches].
    DivergenceSearch.@Nullable Batch batchAt(long offset) throws IOException {
        FetchedRecords read = records(reader(FetchIsolation.HIGH_WATERMARK).readScattered(offset, 1));
        if (read == null) {
            return null;
        }
        var first = new ArrayList<DivergenceSearch.Batch>(1);
        try {
            read.forEach((batch, _, _) -> {
                first.add(new DivergenceSearch.Batch(
                        batch.baseOffset(), batch.nextOffset(), batch.partitionLeaderEpoch()));
                return false;
            });
        } finally {
            read.release();
        }
        return first.getFirst();
    }

    int averageRecordBytes() {
        return averageRecordBytes;
    }

    private long sizeOf(RecordFacts record) {
        return record.size() == 0 ? averageRecordBytes : (long) record.size() + QueueResponse.RECORD_OVERHEAD;
    }

    private Delivery fill(QueueResponse response, List<RecordFacts> wanted, List<PrefetchedBatches> prefetched)
            throws IOException {
        BatchReader reader = batchReader();
        response.missBelow(partition.logStartOffset());
        while (response.wantsMore()) {
            if (response.addPrefetched(prefetched, reader)) {
                continue;
            }
            FetchedRecords read;
            try {
                read = read(runAt(wanted, response.handled()));
            } catch (ApiException e) {
                response.missBelow(skipLost(response.next(), e));
                continue;
            }
            if (read == null) {
                return new Delivery(
                        response.records(),
                        response.handled(),
                        response.missing(),
                        startDownloads(wanted, response.handled(), prefetched),
                        DOWNLOAD_PAUSE_NANOS,
                        null);
            }
            var tooLarge = new long[] {-1};
            try {
                read.forEach((batch, payload, _) -> {
                    response.missBelow(batch.baseOffset());
                    if (response.wantsMore() && response.next() <= batch.lastOffset()) {
                        response.add(batch, payload, read.isInMemory(), reader);
                        if (response.isEmpty() && response.handled() < wanted.size() && !response.wantsMore()) {
                            tooLarge[0] = response.next();
                            response.sentWhole(batch);
                        }
                    }
                    return response.wantsMore();
                });
            } catch (IOException | RuntimeException e) {
                read.release();
                throw e;
            }
            if (tooLarge[0] >= 0) {
                return new Delivery(
                        read.between(tooLarge[0], tooLarge[0]), response.handled(), response.missing(), 0, 0, null);
            }
            read.release();
        }
        return new Delivery(response.records(), response.handled(), response.missing(), 0, 0, null);
    }

    /// The offset after corrupt records that no repair can bring back, since a share group cannot seek.
    ///
    /// @throws ApiException the failure, if it has another cause
    private long skipLost(long offset, ApiException failure) throws IOException {
        Damage lost =
                onlyAsLeader && failure.error() == Errors.CORRUPT_MESSAGE ? LostRecords.at(partition, offset) : null;
        if (lost == null) {
            throw failure;
        }
        LOG.error(
                "A share group skips corrupt records partition={} offsets={}-{} reason={}",
                partition.topicPartition(),
                offset,
                lost.toOffset() - 1,
                lost.what());
        counters.readFailed();
        return lost.toOffset();
    }

    /// Wanted records that follow each other closely.
    ///
    /// @param bytes enough for them; 1 reads one batch
    /// @param end the index of the next wanted record
    /// @param scattered whether it begins with a delayed record. Others are taken in order, so reading ahead pays
    private record Run(long offset, int bytes, int end, boolean scattered) {}

    private Run runAt(List<RecordFacts> wanted, int from) {
        long offset = wanted.get(from).offset();
        boolean scattered = wanted.get(from).isDelayed();
        boolean remote = scattered && partition.tier().isRemote(offset);
        long bytes = 1;
        int i = from + 1;
        for (; i < wanted.size() && bytes < READ_BYTES; i++) {
            long distance = wanted.get(i).offset() - wanted.get(i - 1).offset();
            if (distance > NEAR_OFFSETS || (remote && (distance - 1) * averageRecordBytes > NEAR_REMOTE_BYTES)) {
                break;
            }
            bytes += (distance + (i == from + 1 ? 1 : 0)) * (sizeOf(wanted.get(i)) + RecordBatch.HEADER_SIZE);
        }
        return new Run(offset, (int) Math.min(bytes, READ_BYTES), i, scattered);
    }

    /// Has the records after one that is being downloaded come at the same time, since each would take a round trip.
    ///
    /// @return how many records have to wait: those before the first that can be read now
    private int startDownloads(List<RecordFacts> wanted, int from, List<PrefetchedBatches> prefetched) {
        Run run = runAt(wanted, from);
        for (int started = 1; started < MAX_DOWNLOADS && run.end() < wanted.size(); started++) {
            int next = run.end();
            // Large downloads are worth their round trips, and would keep the first one out of the cache.
            if (!run.scattered() || run.bytes() > RemoteLog.MAX_EXACT_BYTES) {
                break;
            }
            run = runAt(wanted, next);
            if (prefetched.stream().anyMatch(it -> it.batchOf(wanted, next) != null) || !awaitsDownload(run)) {
                return next - from;
            }
        }
        return wanted.size() - from;
    }

    private boolean awaitsDownload(Run run) {
        if (!partition.tier().isRemote(run.offset())) {
            return false;
        }
        try {
            FetchedRecords read = read(run);
            if (read != null) {
                read.release();
            }
            return read == null;
        } catch (IOException | ApiException | MalformedMessageException e) {
            LOG.debug("A failed read is left to its own delivery offset={}", run.offset(), e);
            return false;
        }
    }

    private @Nullable FetchedRecords read(Run run) throws IOException {
        ShareReader reader = reader(FetchIsolation.HIGH_WATERMARK);
        return records(
                run.scattered()
                        ? reader.readScattered(run.offset(), run.bytes())
                        : reader.read(run.offset(), run.bytes(), true));
    }

    private ShareReader reader(FetchIsolation isolation) {
        return new ShareReader(partition, new FileReads(buffers), isolation, onlyAsLeader, true);
    }

    /// @return null if the records are deleted, not committed yet, or being downloaded
    private static @Nullable FetchedRecords records(ShareReader.Result result) {
        return switch (result) {
            case ShareReader.Loaded loaded -> loaded.records();
            case ShareReader.Failed(Errors error) -> throw new ApiException(error, "the log cannot be read: " + error);
            case ShareReader.NoRecords _ -> null;
        };
    }
}
