package io.moldau.metadata.recovery;

import io.moldau.common.InvariantViolation;
import io.moldau.common.Uuid;
import io.moldau.common.disk.FileFormat;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.MetadataProvenance;
import io.moldau.metadata.image.snapshot.ImageReader;
import io.moldau.metadata.image.snapshot.ImageWriter;
import io.moldau.metadata.message.MetadataEntry;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// The file in which a broker keeps a copy of the metadata.
///
///     frame      magic, format version, broker id, incarnation
///     snapshot   as [ImageWriter] writes it
///     frames     the entries of the metadata log that followed
///
/// A frame is its length, its CRC-32C and its bytes. The file is only appended to or replaced, so it can be
/// read while the broker runs. An incomplete last frame is ignored.
public final class MetadataCopyFormat {
    public static final String FILE_NAME = "moldau-metadata-copy";
    /// The last copy of a quorum that was recovered since. It may hold changes that the recovery lost.
    public static final String KEPT_FILE_NAME = FILE_NAME + ".before-recovery";

    private static final int MAGIC = 0x4D4C4443;
    private static final int HEADER_BYTES = 3 * Integer.BYTES + 2 * Long.BYTES;
    /// An entry has at most 4 MiB.
    private static final int MAX_FRAME_BYTES = 8 << 20;

    private MetadataCopyFormat() {}

    public static void writeStart(int brokerId, MetadataImage image, OutputStream out) throws IOException {
        out.write(frame(ByteBuffer.allocate(HEADER_BYTES)
                .putInt(MAGIC)
                .putInt(FileFormat.METADATA_COPY.version())
                .putInt(brokerId)
                .putLong(image.cluster().incarnation().mostSignificantBits())
                .putLong(image.cluster().incarnation().leastSignificantBits())
                .array()));
        ImageWriter.write(image, image.offset(), image.provenance().epoch(), out);
    }

    public static void writeEntry(MetadataEntry entry, OutputStream out) throws IOException {
        out.write(frame(entry.toByteArray()));
    }

    private static byte[] frame(byte[] payload) {
        return ByteBuffer.allocate(2 * Integer.BYTES + payload.length)
                .putInt(payload.length)
                .putInt(checksum(payload))
                .put(payload)
                .array();
    }

    /// Reads as far as the file is intact.
    ///
    /// @throws IOException if its header or snapshot is corrupt, or a newer release wrote it
    public static RecoverySource read(String name, InputStream stream) throws IOException {
        var in = new DataInputStream(stream);
        int brokerId = readHeader(name, in).brokerId();
        MetadataImage image = ImageReader.read(in).image();
        if (image.isEmpty()) {
            throw new IOException("it holds no metadata");
        }
        String corruption = "";
        try {
            while (true) {
                MetadataEntry entry = MetadataEntry.parseFrom(readFrame(in));
                var delta = new MetadataDelta(image);
                delta.replay(entry.getBatch());
                image = delta.apply(new MetadataProvenance(
                        entry.getIndex(), entry.getTerm(), entry.getBatch().getCreatedMs()));
            }
        } catch (EOFException e) {
            // The end of the file, or an append that was under way.
        } catch (IOException | InvariantViolation e) {
            corruption = "after offset " + image.offset() + ", " + e.getMessage();
        }
        return new RecoverySource(name, RecoverySource.Kind.BROKER, brokerId, image, 0, corruption);
    }

    /// The incarnation of the metadata in a file that begins with these bytes; zero if they are not such a
    /// file's.
    public static Uuid incarnation(byte[] start) {
        try {
            return readHeader(FILE_NAME, new DataInputStream(new ByteArrayInputStream(start)))
                    .incarnation();
        } catch (IOException e) {
            // The caller replaces what cannot be read.
            return Uuid.ZERO;
        }
    }

    private record Header(int brokerId, Uuid incarnation) {}

    private static Header readHeader(String name, DataInputStream in) throws IOException {
        ByteBuffer header;
        try {
            header = ByteBuffer.wrap(readFrame(in));
        } catch (IOException e) {
            throw new IOException("it does not begin like a " + FILE_NAME, e);
        }
        if (header.remaining() < HEADER_BYTES || header.getInt() != MAGIC) {
            throw new IOException("it does not begin like a " + FILE_NAME);
        }
        FileFormat.METADATA_COPY.checkReadable(name, header.getInt());
        return new Header(header.getInt(), new Uuid(header.getLong(), header.getLong()));
    }

    private static byte[] readFrame(DataInputStream in) throws IOException {
        int length = in.readInt();
        int expected = in.readInt();
        if (length <= 0 || length > MAX_FRAME_BYTES) {
            throw new IOException("a frame claims " + length + " bytes");
        }
        byte[] payload = new byte[length];
        in.readFully(payload);
        if (checksum(payload) != expected) {
            throw new IOException("a frame fails its checksum");
        }
        return payload;
    }

    private static int checksum(byte[] payload) {
        var crc = new CRC32C();
        crc.update(payload);
        return (int) crc.getValue();
    }
}
