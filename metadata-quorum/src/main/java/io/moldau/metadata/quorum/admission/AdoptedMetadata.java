package io.moldau.metadata.quorum.admission;

import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.image.snapshot.ImageReader;
import io.moldau.metadata.image.snapshot.ImageWriter;
import io.moldau.metadata.quorum.StrictFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;

/// The metadata that `moldau adopt` has read from Kafka's log, from which a controller can found the cluster.
///
/// Its file lies in `metadata.log.dir` until the controller has metadata from the quorum. It holds a line that
/// describes the copy, a line with that line's checksum, and a metadata snapshot, which has the format version.
public record AdoptedMetadata(AdoptedCopy copy, MetadataImage image) {

    public static final String FILE_NAME = "moldau-adopted-metadata";

    /// @param quorumDirectory of the metadata log; need not exist
    static Path fileBeside(Path quorumDirectory) {
        return quorumDirectory.resolveSibling(FILE_NAME);
    }

    public byte[] toBytes() throws IOException {
        var out = new ByteArrayOutputStream();
        out.writeBytes(header(copy));
        ImageWriter.write(image, copy.endOffset(), copy.epoch(), out);
        return out.toByteArray();
    }

    /// Empty if there is no such file.
    ///
    /// @throws IOException if it is corrupt
    public static Optional<AdoptedMetadata> read(Path file) throws IOException {
        if (!StrictFiles.exists(file)) {
            return Optional.empty();
        }
        byte[] bytes = Files.readAllBytes(file);
        String start = new String(bytes, 0, Math.min(bytes.length, 1024), StandardCharsets.ISO_8859_1);
        try {
            AdoptedCopy copy = AdoptedCopy.parse(start.lines().findFirst().orElse(""))
                    .filter(it -> start.startsWith(new String(header(it), StandardCharsets.ISO_8859_1)))
                    .orElseThrow(() -> new IOException("its header is corrupt"));
            int length = header(copy).length;
            var snapshot = new ByteArrayInputStream(bytes, length, bytes.length - length);
            return Optional.of(
                    new AdoptedMetadata(copy, ImageReader.read(snapshot).image()));
        } catch (IOException e) {
            throw new IOException(
                    file + " cannot be read: " + e.getMessage()
                            + ". Run 'moldau adopt --undo' and then 'moldau adopt' on this node.",
                    e);
        }
    }

    private static byte[] header(AdoptedCopy copy) {
        var crc = new CRC32C();
        crc.update(copy.describe().getBytes(StandardCharsets.ISO_8859_1));
        return (copy.describe() + "\n" + Long.toHexString(crc.getValue()) + "\n").getBytes(StandardCharsets.ISO_8859_1);
    }
}
