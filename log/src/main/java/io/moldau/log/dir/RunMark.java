package io.moldau.log.dir;

import io.moldau.common.disk.FileFormat;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/// The content of a log directory's `moldau-run`: one line of fixed length with a checksum, so that it can be
/// overwritten in place, also on a full disk.
///
/// @param brokerEpoch of the registration of the process that wrote it
/// @param writeCount see [RunMarks#writeCount]
/// @param bootId of the operating system it was written under, empty if that has none
/// @param witnessStamp the stamp of the witness file, which no copy of that file has
record RunMark(long brokerEpoch, long writeCount, String bootId, String witnessStamp) {

    private static final int LENGTH = 256;
    private static final Pattern LINE = Pattern.compile(
            "(version=1 brokerEpoch=(\\d{1,18}) writeCount=(\\d{1,18}) boot=(\\S*) witness=(\\S*)) crc=(\\d{1,10})\\s*");

    private static final Pattern ANY_VERSION = Pattern.compile("(version=(\\d{1,9})(?: .*)?) crc=(\\d{1,10})\\s*");

    /// -1 if the bytes are torn.
    static int version(byte[] bytes) {
        var line = ANY_VERSION.matcher(new String(bytes, StandardCharsets.UTF_8));
        return line.matches() && Long.parseLong(line.group(3)) == checksum(line.group(1))
                ? Integer.parseInt(line.group(2))
                : -1;
    }

    byte[] toBytes() {
        String fields = "version=" + FileFormat.RUN_MARK.version() + " brokerEpoch=" + brokerEpoch + " writeCount="
                + writeCount + " boot=" + bootId + " witness=" + witnessStamp;
        String line = fields + " crc=" + checksum(fields);
        return (line + " ".repeat(Math.max(0, LENGTH - 1 - line.length())) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /// Empty if the bytes are torn or of another version.
    static Optional<RunMark> parse(byte[] bytes) {
        var line = LINE.matcher(new String(bytes, StandardCharsets.UTF_8));
        if (!line.matches() || Long.parseLong(line.group(6)) != checksum(line.group(1))) {
            return Optional.empty();
        }
        return Optional.of(new RunMark(
                Long.parseLong(line.group(2)), Long.parseLong(line.group(3)), line.group(4), line.group(5)));
    }

    private static long checksum(String fields) {
        var crc = new CRC32C();
        crc.update(fields.getBytes(StandardCharsets.UTF_8));
        return crc.getValue();
    }
}
