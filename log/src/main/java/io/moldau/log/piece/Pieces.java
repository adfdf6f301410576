package io.moldau.log.piece;

import io.moldau.log.piece.PieceIndex.Chunk;
import io.moldau.log.store.ObjectContent;
import io.moldau.log.store.ObjectFormat;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import io.moldau.log.store.StoreException.Kind;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/// Writes and reads pieces. A piece called NAME is two objects: `NAME.log` with the batches, and `NAME.index` with its
/// [PieceIndex]. Every method blocks.
public final class Pieces {

    /// The usual size of a chunk.
    public static final int CHUNK_BYTES = 4 * 1024 * 1024;

    private static final String RECORDS = ".log";
    private static final String INDEX = ".index";
    private static final ObjectFormat INDEX_FORMAT = new ObjectFormat("piece index", 0x4D50_4958, 1, 32 * 1024 * 1024);

    private Pieces() {}

    public static String recordsKey(String name) {
        return name + RECORDS;
    }

    public static String indexKey(String name) {
        return name + INDEX;
    }

    public static List<String> keys(String name) {
        return List.of(recordsKey(name), indexKey(name));
    }

    /// Verifies every batch, and divides them into chunks of at most `chunkBytes` or of one batch.
    ///
    /// @throws StoreException of kind SOURCE if they are unreadable, corrupt or outside the offsets
    public static List<Chunk> scan(ObjectContent records, long baseOffset, long endOffset, int chunkBytes)
            throws StoreException {
        return scan(records, baseOffset, endOffset, chunkBytes, (_, _) -> {});
    }

    static List<Chunk> scan(
            ObjectContent records, long baseOffset, long endOffset, int chunkBytes, ChunkScan.HeaderCheck headers)
            throws StoreException {
        try {
            return new ChunkScan(records, headers).run(baseOffset, endOffset, chunkBytes);
        } catch (IOException e) {
            throw new StoreException(
                    Kind.SOURCE, "Cannot upload offsets " + baseOffset + " to " + endOffset + ": " + e.getMessage(), e);
        }
    }

    /// Uploads the records that `index` was scanned from, then the index. The caller must keep them unchanged.
    public static void put(ObjectStore store, String name, ObjectContent records, PieceIndex index)
            throws StoreException {
        store.put(recordsKey(name), records);
        INDEX_FORMAT.put(store, indexKey(name), index.encode());
    }

    public static PieceIndex index(ObjectStore store, String name) throws StoreException {
        ByteBuffer body = INDEX_FORMAT.get(store, indexKey(name));
        try {
            return PieceIndex.decode(body);
        } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
            throw StoreException.corrupt(store, indexKey(name), "its counts exceed its size");
        }
    }

    /// Downloads a chunk to the position of `target`, which moves past it, and verifies it.
    public static void read(ObjectStore store, String name, Chunk chunk, ByteBuffer target) throws StoreException {
        read(store, name, List.of(chunk), target);
    }

    /// The same for consecutive chunks, in one request.
    public static void read(ObjectStore store, String name, List<Chunk> chunks, ByteBuffer target)
            throws StoreException {
        long first = chunks.getFirst().position();
        ByteBuffer bytes = target.slice(target.position(), sizeOf(chunks));
        store.get(recordsKey(name), first, bytes);
        for (Chunk chunk : chunks) {
            verify(store, name, chunk, bytes.slice((int) (chunk.position() - first), chunk.size()));
        }
        target.position(target.position() + bytes.limit());
    }

    /// The bytes of consecutive chunks.
    public static int sizeOf(List<Chunk> chunks) {
        Chunk last = chunks.getLast();
        return Math.toIntExact(last.position() + last.size() - chunks.getFirst().position());
    }

    private static void verify(ObjectStore store, String name, Chunk chunk, ByteBuffer bytes) throws StoreException {
        var crc = new CRC32C();
        crc.update(bytes);
        if ((int) crc.getValue() != chunk.crc()) {
            throw StoreException.corrupt(
                    store,
                    recordsKey(name),
                    "the chunk at byte " + chunk.position() + ", with offsets " + chunk.firstOffset() + " to "
                            + (chunk.endOffset() - 1) + ", has a wrong checksum");
        }
    }
}
