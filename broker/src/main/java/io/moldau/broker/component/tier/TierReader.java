package io.moldau.broker.component.tier;

import io.moldau.broker.replica.Partition;
import io.moldau.broker.replica.PartitionTier;
import io.moldau.broker.replica.RemoteLog;
import io.moldau.common.ApiException;
import io.moldau.common.Errors;
import io.moldau.common.memory.MemoryShare;
import io.moldau.common.time.Time;
import io.moldau.log.AbortedTransaction;
import io.moldau.log.BatchReader;
import io.moldau.log.TimestampAndOffset;
import io.moldau.log.piece.PieceIndex;
import io.moldau.log.piece.PieceIndex.Chunk;
import io.moldau.log.piece.Pieces;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.image.TierPointer;
import io.moldau.wire.protocol.HeapRecords;
import io.moldau.wire.protocol.MalformedMessageException;
import io.moldau.wire.record.RecordBatch;
import io.moldau.wire.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads uploaded records. Thread-safe.
public final class TierReader implements RemoteLog {
    private static final Logger LOG = LoggerFactory.getLogger(TierReader.class);
    private static final int PREFETCHED_CHUNKS = 4;

    private final TierStore tiers;
    private final ObjectStore store;
    private final Executor threads;
    private final DownloadCache cache;

    public TierReader(TierStore tiers, MemoryShare memory, Executor threads, Time time) {
        this.tiers = tiers;
        this.store = tiers.objects();
        this.threads = threads;
        this.cache = new DownloadCache(memory, threads, time);
    }

    @Override
    public @Nullable Batches read(
            Partition partition, TierPointer tier, long offset, int maxBytes, boolean atLeastOne) {
        if (maxBytes <= 0 && !atLeastOne) {
            return null;
        }
        String prefix = tiers.prefix(partition);
        Runnable reader = new Waker(partition.tier());
        TierManifest manifest = cache.get(
                prefix + tier.manifest(),
                reader,
                0,
                TierManifest::heapBytes,
                logged(() -> TierManifest.of(store, prefix, tier)));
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
                byte[] bytes = chunk(name, index.chunks().get(number), reader);
                int beyond = prefetch(name, index, number + 1, PREFETCHED_CHUNKS);
                if (beyond > 0 && i + 1 < manifest.pieces().size()) {
                    String next = prefix + manifest.pieces().get(i + 1).name();
                    PieceIndex nextIndex = index(next, null);
                    if (nextIndex != null) {
                        prefetch(next, nextIndex, 0, beyond);
                    }
                }
                return bytes == null ? null : batches(bytes, index, offset, maxBytes, atLeastOne);
            }
        }
        throw new ApiException(
                Errors.KAFKA_STORAGE_ERROR,
                "Offset " + offset + " of " + partition.topicPartition() + " is neither local nor in the tier.");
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

    /// @return how many of the chunks lie beyond the piece
    private int prefetch(String name, PieceIndex index, int from, int count) {
        int end = Math.min(from + count, index.chunks().size());
        index.chunks().subList(from, end).forEach(chunk -> chunk(name, chunk, null));
        return from + count - end;
    }

    private @Nullable PieceIndex index(String name, @Nullable Runnable reader) {
        return cache.get(
                Pieces.indexKey(name),
                reader,
                0,
                (PieceIndex it) -> 64L * (it.chunks().size() + it.aborted().size()),
                logged(() -> {
                    PieceIndex all = Pieces.index(store, name);
                    return new PieceIndex(
                            all.baseOffset(), all.endOffset(), all.chunks(), all.aborted(), ByteBuffer.allocate(0));
                }));
    }

    private byte @Nullable [] chunk(String name, Chunk chunk, @Nullable Runnable reader) {
        return cache.get(
                name + "@" + chunk.position(),
                reader,
                chunk.size(),
                (byte[] it) -> it.length,
                logged(() -> download(name, chunk)));
    }

    private byte[] download(String name, Chunk chunk) throws StoreException {
        byte[] bytes = new byte[chunk.size()];
        Pieces.read(store, name, chunk, ByteBuffer.wrap(bytes));
        tiers.downloadedBytes.add(bytes.length);
        return bytes;
    }

    private <T> DownloadCache.Download<T> logged(DownloadCache.Download<T> download) {
        return () -> {
            try {
                return download.run();
            } catch (StoreException e) {
                LOG.warn("A read from tiered storage failed: {}", e.getMessage());
                tiers.readErrors.increment();
                throw e;
            }
        };
    }

    private static @Nullable Batches batches(
            byte[] chunk, PieceIndex index, long offset, int maxBytes, boolean atLeastOne) {
        int from = -1;
        int to = -1;
        long endOffset = offset;
        var walk = new RecordBatches(ByteBuffer.wrap(chunk));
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
        return new Batches(HeapRecords.of(ByteBuffer.wrap(chunk, from, to - from)), aborted);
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
                            : find(partition, download(prefix + piece.name(), chunk), timestamp, fromOffset);
                    if (found != null) {
                        return found;
                    }
                }
            }
            return null;
        } catch (StoreException e) {
            throw failed(e);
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
            throw failed(e);
        }
    }

    @Override
    public void deleteBefore(Partition partition, int leaderEpoch, long offset) {
        tiers.deleteBefore(partition, leaderEpoch, offset);
    }

    @Override
    public CompletableFuture<byte[]> producersAtEnd(Partition partition, TierPointer tier) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        String prefix = tiers.prefix(partition);
                        ByteBuffer snapshot = Pieces.index(
                                        store,
                                        prefix
                                                + TierManifest.of(store, prefix, tier)
                                                        .pieces()
                                                        .getLast()
                                                        .name())
                                .producerSnapshot();
                        byte[] bytes = new byte[snapshot.remaining()];
                        snapshot.get(bytes);
                        return bytes;
                    } catch (StoreException e) {
                        throw failed(e);
                    }
                },
                threads);
    }

    private ApiException failed(StoreException e) {
        tiers.readErrors.increment();
        return new ApiException(Errors.KAFKA_STORAGE_ERROR, String.valueOf(e.getMessage()), e);
    }
}
