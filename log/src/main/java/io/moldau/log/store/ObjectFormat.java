package io.moldau.log.store;

import io.moldau.log.store.StoreException.Kind;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// The frame of every object but those with records: magic (4 bytes), version (2), body, and the CRC-32C of all these
/// (4), big-endian.
///
/// @param name of this kind of object, for messages
/// @param version the one that this release writes, and the newest that it reads
/// @param maxBytes the most that is read into memory
public record ObjectFormat(String name, int magic, int version, int maxBytes) {

    private static final int HEADER_BYTES = 6;
    private static final int FRAME_BYTES = HEADER_BYTES + 4;

    public boolean fits(int bodyBytes) {
        return bodyBytes <= maxBytes - FRAME_BYTES;
    }

    public void put(ObjectStore store, String key, byte[] body) throws StoreException {
        if (!fits(body.length)) {
            throw new StoreException(
                    Kind.SOURCE,
                    "The " + name + " '" + key + "' would have " + body.length + " bytes; the limit is " + maxBytes
                            + ".");
        }
        ByteBuffer framed = ByteBuffer.allocate(body.length + FRAME_BYTES);
        framed.putInt(magic).putShort((short) version).put(body);
        framed.putInt(checksum(framed.array()));
        store.put(key, framed.array());
    }

    /// The verified body.
    public ByteBuffer get(ObjectStore store, String key) throws StoreException {
        byte[] bytes = store.get(key, maxBytes);
        ByteBuffer framed = ByteBuffer.wrap(bytes);
        if (bytes.length < FRAME_BYTES || framed.getInt(bytes.length - 4) != checksum(bytes)) {
            throw StoreException.corrupt(store, key, "its checksum is wrong");
        }
        if (framed.getInt() != magic) {
            throw StoreException.corrupt(store, key, "it is not a " + name);
        }
        int found = Short.toUnsignedInt(framed.getShort());
        if (found > version) {
            throw new StoreException(
                    Kind.NEWER_FORMAT,
                    "Object '" + key + "' in " + store.location() + " has format version " + found
                            + ", and this release reads up to " + version + ". Use the release that wrote it.");
        }
        return framed.slice(HEADER_BYTES, bytes.length - FRAME_BYTES);
    }

    private static int checksum(byte[] framed) {
        var crc = new CRC32C();
        crc.update(framed, 0, framed.length - 4);
        return (int) crc.getValue();
    }
}
