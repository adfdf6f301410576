package io.moldau.broker.component.tier;

import io.moldau.log.retention.RetentionPolicy;
import io.moldau.log.store.ObjectFormat;
import io.moldau.log.store.ObjectStore;
import io.moldau.log.store.StoreException;
import io.moldau.metadata.image.TierPointer;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// The pieces of a partition, in order and without gaps. Immutable, as is its object.
///
/// @param garbage objects that earlier manifests needed, and that readers with older metadata may still use
public record TierManifest(List<Piece> pieces, List<String> garbage) {
    static final TierManifest EMPTY = new TierManifest(List.of(), List.of());
    private static final ObjectFormat FORMAT = new ObjectFormat("tier manifest", 0x4D54_4D46, 1, 16 << 20);

    /// @param newestMs the greatest timestamp, -1 if no record has one
    /// @param modifiedMs when its segment was last written
    public record Piece(String name, long endOffset, int sizeInBytes, long newestMs, long modifiedMs)
            implements RetentionPolicy.Segment {}

    public TierManifest {
        pieces = List.copyOf(pieces);
        garbage = List.copyOf(garbage);
    }

    /// The number of the first piece that ends after `offset`; the number of pieces if there is none.
    int pieceFor(long offset) {
        int low = 0;
        int high = pieces.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (pieces.get(middle).endOffset() > offset) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    long bytes() {
        return pieces.stream().mapToLong(Piece::sizeInBytes).sum();
    }

    long heapBytes() {
        return 160L * (1 + pieces.size() + garbage.size());
    }

    void put(ObjectStore store, String key) throws StoreException {
        int size = 8
                + pieces.stream().mapToInt(it -> 29 + it.name().length()).sum()
                + garbage.stream().mapToInt(it -> 1 + it.length()).sum();
        var out = ByteBuffer.allocate(size).putInt(pieces.size());
        for (Piece piece : pieces) {
            putName(out, piece.name())
                    .putLong(piece.endOffset())
                    .putInt(piece.sizeInBytes())
                    .putLong(piece.newestMs())
                    .putLong(piece.modifiedMs());
        }
        out.putInt(garbage.size());
        garbage.forEach(it -> putName(out, it));
        FORMAT.put(store, key, out.array());
    }

    /// @param prefix of the partition
    public static TierManifest of(ObjectStore store, String prefix, TierPointer tier) throws StoreException {
        return tier.manifest().isEmpty() ? EMPTY : read(store, prefix + tier.manifest());
    }

    static TierManifest read(ObjectStore store, String key) throws StoreException {
        ByteBuffer in = FORMAT.get(store, key);
        try {
            var pieces = new ArrayList<Piece>();
            for (int left = in.getInt(); left > 0; left--) {
                pieces.add(new Piece(name(in), in.getLong(), in.getInt(), in.getLong(), in.getLong()));
            }
            var garbage = new ArrayList<String>();
            for (int left = in.getInt(); left > 0; left--) {
                garbage.add(name(in));
            }
            return new TierManifest(pieces, garbage);
        } catch (BufferUnderflowException e) {
            throw StoreException.corrupt(store, key, "its counts exceed its size");
        }
    }

    private static ByteBuffer putName(ByteBuffer out, String name) {
        return out.put((byte) name.length()).put(name.getBytes(StandardCharsets.US_ASCII));
    }

    private static String name(ByteBuffer in) {
        byte[] name = new byte[Byte.toUnsignedInt(in.get())];
        in.get(name);
        return new String(name, StandardCharsets.US_ASCII);
    }
}
