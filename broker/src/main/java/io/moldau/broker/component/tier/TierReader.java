package io.moldau.broker.component.tier;

import io.moldau.broker.replica.MemorySource;
import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.PartitionTier;
import io.moldau.broker.replica.ReadMode;
import io.moldau.broker.replica.RemoteLog;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.memory.MemoryShare;
import io.moldau.common.time.Time;
import io.moldau.log.AbortedTransaction;
import io.moldau.log.BatchReader;
import io.moldau.log.PartitionLog;
import io.moldau.log.TimestampAndOffset;
import io.moldau.log.piece.PieceIndex;
import io.moldau.log.piece.PieceIndex.Chunk;
import io.moldau.log.piece.Pieces;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.TierPointer;
import io.moldau.wire.protocol.BufferRecords;
import io.moldau.wire.protocol.HeapRecords;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads uploaded records. Thread-safe.
public final class TierReader implements RemoteLog {
    private static final Logger LOG = LoggerFactory.getLogger(TierReader.class);
    private static final int PREFETCHED_SPANS = 2;

    /// A store's cost is mostly for each request, so smaller ones read slower.
    private static final int MAX_SPAN_BYTES = 4 << 20;

    private static final int MIN_CACHED_SPANS = 12;
    private static final int MAX_CORRUPT_PIECES = 256;

    private final TierStore tiers;
    private final ObjectStore store;
    private final Executor threads;
    private final DownloadCache cache;
    private final MemorySource buffers;
    private final int spanBytes;

    /// These are read chunk by chunk, so that a corrupt chunk does not fail the others of its span.
    private final Set<String> corruptPieces = ConcurrentHashMap.newKeySet();

    public TierReader(TierStore tiers, MemoryShare memory, MemorySource buffers, Executor threads, Time time) {
        this.buffers = buffers;
        this.tiers = tiers;
        this.store = tiers.objects();
        this.threads = threads;
        this.cache = new DownloadCache(memory, threads, time);
        this.spanBytes = Math.clamp(memory.limit() / MIN_CACHED_SPANS, 1, MAX_SPAN_BYTES);
    }

    @Override
    public @Nullable Batches read(
            Partition partition, TierPointer tier, long offset, int maxBytes, boolean atLeastOne, ReadMode mode) {
        if (maxBytes <= 0 && !atLeastOne) {
            return null;
        }
        String prefix = tiers.prefix(partition);
        Runnable reader = new Waker(partition.tier());
        TierManifest manifest = cache.get(
                prefix + tier.manifest(),
                reader,
                TierManifest::heapBytes,
                logged(prefix, () -> TierManifest.of(store, prefix, tier)));
        if (manifest == null) {
            return null;
        }
        for (int i = manifest.pieceFor(offset); i < manifest.pieces().size(); i++) {
            String name = prefix + manifest.pieces().get(i).name();
            PieceIndex index = index(name, reader);
            if (index == null) {
                return null;
            }
            int number = index.chunkFor(offset);
            if (number < index.chunks().size()) {
                Chunk chunk = index.chunks().get(number);
                ChunkSpan span = span(name, index, number);
                if (mode == ReadMode.SCATTERED) {
                    return readScattered(
                            name,
                            span,
                            chunk,
                            offset,
                            maxBytes,
                            reader,
                            bytes -> batches(bytes, index, offset, maxBytes, atLeastOne));
                }
                Batches found = cache.read(
                        span.key(name),
                        reader,
                        capacity(span),
                        fill(name, span.chunks()),
                        bytes -> batches(span.slice(bytes, chunk), index, offset, maxBytes, atLeastOne));
                if (found != null && number == span.end() - 1) {
                    cache.release(span.key(name));
                }
                int beyond = prefetch(name, index, span.end(), PREFETCHED_SPANS);
                if (beyond > 0 && i + 1 < manifest.pieces().size()) {
                    String next = prefix + manifest.pieces().get(i + 1).name();
                    PieceIndex nextIndex = index(next, null);
                    if (nextIndex != null) {
                        prefetch(next, nextIndex, 0, beyond);
                    }
                }
                return found;
            }
            // Earlier releases ended a piece with its segment, also where Kafka had left a gap there.
            if (offset < index.endOffset() && index.endOffset() == tier.endOffset()) {
                return new Batches(HeapRecords.empty(), List.of());
            }
        }
        throw new ApiException(
                Errors.KAFKA_STORAGE_ERROR,
                "Offset " + offset + " of " + partition.topicPartition() + " is neither local nor in the tier.");
    }

    /// Downloads a span once, and nothing ahead of it. After its eviction a small read downloads only its blocks.
    private @Nullable Batches readScattered(
            String name,
            ChunkSpan span,
            Chunk chunk,
            long offset,
            int maxBytes,
            Runnable reader,
            Function<ByteBuffer, @Nullable Batches> copy) {
        String key = span.key(name);
        String blocksKey = key + ".blocks";
        if (maxBytes <= MAX_EXACT_BYTES && !cache.hasSpan(key) && cache.peek(blocksKey) instanceof SpanBlocks blocks) {
            List<Chunk> wanted = blocks.from(offset, maxBytes);
            // The key lacks the size, since the reader may want another one when it returns for the download.
            return cache.readOnce(
                    name + "@" + wanted.getFirst().position(),
                    reader,
                    Pieces.sizeOf(wanted),
                    fill(name, wanted),
                    bytes -> copy.apply(ByteBuffer.wrap(bytes)));
        }
        DownloadCache.Fill fill = bytes -> {
            fill(name, span.chunks()).into(bytes);
            SpanBlocks blocks = SpanBlocks.of(span, bytes);
            cache.put(blocksKey, blocks, blocks.heapBytes());
        };
        return cache.readOnce(key, reader, capacity(span), fill, bytes -> copy.apply(span.slice(bytes, chunk)));
    }

    /// Equal for all readers of a partition.
    private record Waker(PartitionTier tier) implements Runnable {
        @Override
        public void run() {
            tier.wakeReaders();
        }
    }

    @Override
    public Executor threads() {
        return threads;
    }

    /// @return how many of the spans lie beyond the piece
    private int prefetch(String name, PieceIndex index, int from, int count) {
        int left = count;
        for (int next = from; left > 0 && next < index.chunks().size(); left--) {
            ChunkSpan span = span(name, index, next);
            cache.prefetch(span.key(name), capacity(span), fill(name, span.chunks()));
            next = span.end();
        }
        return left;
    }

    private @Nullable PieceIndex index(String name, @Nullable Runnable reader) {
        return cache.get(
                Pieces.indexKey(name),
                reader,
                (PieceIndex it) -> 64L * (it.chunks().size() + it.aborted().size()),
                logged(name, () -> {
                    PieceIndex all = tiers.readIndex(name);
                    return new PieceIndex(
                            all.baseOffset(), all.endOffset(), all.chunks(), all.aborted(), ByteBuffer.allocate(0));
                }));
    }

    private ChunkSpan span(String name, PieceIndex index, int number) {
        return ChunkSpan.around(index, number, corruptPieces.contains(name) ? 1 : spanBytes);
    }

    /// Full spans get arrays of one size, which the cache can recycle.
    private int capacity(ChunkSpan span) {
        int size = Pieces.sizeOf(span.chunks());
        return size > spanBytes / 2
                ? Math.max(size, spanBytes + Math.min(spanBytes / 4, TierLeader.CHUNK_BYTES))
                : size;
    }

    private DownloadCache.Fill fill(String name, List<Chunk> chunks) {
        return bytes -> logged(name, () -> download(name, chunks, bytes)).run();
    }

    private byte[] download(String name, List<Chunk> chunks, byte[] target) throws StoreException {
        try {
            Pieces.read(store, name, chunks, ByteBuffer.wrap(target));
        } catch (StoreException e) {
            if (e.kind() == StoreException.Kind.CORRUPT) {
                tiers.corruptReads.mark(
                        new CorruptionMarker(store, name), chunks.getFirst().firstOffset());
                if (corruptPieces.size() >= MAX_CORRUPT_PIECES) {
                    corruptPieces.clear();
                }
                corruptPieces.add(name);
            }
            throw e;
        }
        tiers.downloadedBytes.add(Pieces.sizeOf(chunks));
        return target;
    }

    private <T> DownloadCache.Download<T> logged(String key, DownloadCache.Download<T> download) {
        return () -> {
            try {
                return download.run();
            } catch (StoreException e) {
                LOG.warn("A read from tiered storage failed: {}", e.getMessage());
                tiers.readErrors.increment();
                tiers.corruptReads.add(key, e);
                throw e;
            }
        };
    }

    private @Nullable Batches batches(
            ByteBuffer chunk, PieceIndex index, long offset, int maxBytes, boolean atLeastOne) {
        int from = -1;
        int to = -1;
        long endOffset = offset;
        var walk = new RecordBatches(chunk.duplicate());
        while (walk.tryNext() == RecordBatches.Step.BATCH) {
            RecordBatch batch = walk.batch();
            if (batch.lastOffset() >= offset) {
                from = from < 0 ? batch.position() : from;
                if (walk.nextPosition() - from > maxBytes && (to >= 0 || !atLeastOne)) {
                    break;
                }
                to = walk.nextPosition();
                endOffset = batch.lastOffset() + 1;
            }
        }
        if (to < 0) {
            return null;
        }
        var aborted = new ArrayList<AbortedTransaction>();
        for (PieceIndex.Aborted it : index.aborted()) {
            if (it.lastOffset() >= offset && it.firstOffset() < endOffset) {
                aborted.add(new AbortedTransaction(it.producerId(), it.firstOffset()));
            }
        }
        return new Batches(copied(chunk.slice(from, to - from)), aborted);
    }

    /// A response must not keep an array that the cache has evicted. The socket needs this copy anyway.
    private BufferRecords copied(ByteBuffer records) {
        int size = records.remaining();
        MemorySource.Block block = buffers.allocate(size);
        try {
            block.buffer().put(records);
            return block.slice(0, size);
        } finally {
            block.release();
        }
    }

    @Override
    public @Nullable TimestampAndOffset find(Partition partition, TierPointer tier, long timestamp, long fromOffset) {
        String prefix = tiers.prefix(partition);
        try {
            for (TierManifest.Piece piece : TierManifest.of(store, prefix, tier).pieces()) {
                if (piece.endOffset() <= fromOffset || piece.newestMs() < timestamp) {
                    continue;
                }
                for (Chunk chunk : Pieces.index(store, prefix + piece.name()).chunks()) {
                    TimestampAndOffset found = chunk.endOffset() <= fromOffset || chunk.maxTimestamp() < timestamp
                            ? null
                            : find(
                                    partition,
                                    download(prefix + piece.name(), List.of(chunk), new byte[chunk.size()]),
                                    timestamp,
                                    fromOffset);
                    if (found != null) {
                        return found;
                    }
                }
            }
            return null;
        } catch (StoreException e) {
            throw failed(partition, e);
        }
    }

    private static @Nullable TimestampAndOffset find(
            Partition partition, byte[] chunk, long timestamp, long fromOffset) {
        var walk = new RecordBatches(ByteBuffer.wrap(chunk));
        while (walk.tryNext() == RecordBatches.Step.BATCH) {
            RecordBatch batch = walk.batch();
            if (batch.lastOffset() < fromOffset || batch.maxTimestamp() < timestamp) {
                continue;
            }
            try (var reader = new BatchReader(partition.log().recordMemory().decompression())) {
                var records = reader.open(batch, batch.payload());
                while (records.next()) {
                    records.readBody(null);
                    if (records.timestamp() >= timestamp && records.offset() >= fromOffset) {
                        return new TimestampAndOffset(
                                records.timestamp(), records.offset(), batch.partitionLeaderEpoch());
                    }
                }
            } catch (MalformedMessageException e) {
                // A consumer that starts at the batch's first record misses nothing.
                return new TimestampAndOffset(
                        batch.maxTimestamp(), Math.max(batch.baseOffset(), fromOffset), batch.partitionLeaderEpoch());
            }
        }
        return null;
    }

    @Override
    public long maxTimestamp(Partition partition, TierPointer tier) {
        try {
            return TierManifest.of(store, tiers.prefix(partition), tier).pieces().stream()
                    .filter(piece -> piece.endOffset() > tier.startOffset())
                    .mapToLong(TierManifest.Piece::newestMs)
                    .max()
                    .orElse(-1);
        } catch (StoreException e) {
            throw failed(partition, e);
        }
    }

    @Override
    public void deleteBefore(Partition partition, int leaderEpoch, long offset) {
        tiers.deleteBefore(partition, leaderEpoch, offset);
    }

    @Override
    public CompletableFuture<?> resetPointer(Partition partition, int leaderEpoch) {
        return tiers.resetPointer(partition, leaderEpoch);
    }

    @Override
    public CompletableFuture<Void> checkMovedLog(PartitionLog log, @Nullable MetadataImage image) {
        return tiers.checkMovedLog(log, image);
    }

    @Override
    public CompletableFuture<End> end(Partition partition, TierPointer tier) {
        Supplier<End> download = () -> {
            try {
                return downloadEnd(tiers.prefix(partition), tier);
            } catch (StoreException e) {
                throw failed(partition, e);
            }
        };
        try {
            return CompletableFuture.supplyAsync(download, threads)
                    .thenCompose(end -> tiers.findLost(partition, tier)
                            .thenApply(lost -> new End(end.batchesEnd(), end.producers(), lost.orElse(null))));
        } catch (RejectedExecutionException stopping) {
            // These threads end before the fetchers do.
            return CompletableFuture.failedFuture(stopping);
        }
    }

    private End downloadEnd(String prefix, TierPointer tier) throws StoreException {
        List<TierManifest.Piece> pieces = TierManifest.of(store, prefix, tier).pieces();
        PieceIndex last = Pieces.index(store, prefix + pieces.getLast().name());
        PieceIndex index = last;
        for (int i = pieces.size() - 2; i >= 0 && index.chunks().isEmpty(); i--) {
            index = Pieces.index(store, prefix + pieces.get(i).name());
        }
        long batchesEnd = index.chunks().isEmpty()
                ? index.baseOffset()
                : index.chunks().getLast().endOffset();
        return new End(batchesEnd, last.producerSnapshot(), null);
    }

    private ApiException failed(Partition partition, StoreException e) {
        tiers.readErrors.increment();
        tiers.corruptReads.add(tiers.prefix(partition), e);
        return new ApiException(Errors.KAFKA_STORAGE_ERROR, String.valueOf(e.getMessage()), e);
    }
}
