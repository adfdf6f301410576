package io.moldau.log.dir;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Pattern;

/// The content of `moldau-run-witness`. The witness is written before the mark that names its stamp, so it names the
/// stamp of the previous mark in turn: one of the two matches at every moment, and neither does in a copy.
final class RunWitness {

    /// Earlier releases write the count alone, and do not read the file.
    private static final Pattern LINE = Pattern.compile("0(\\d{18}) (\\S+) *\n");

    private RunWitness() {}

    /// Of fixed length, so that it can be overwritten in place.
    static byte[] toBytes(long writeCount, String markStamp) {
        return String.format(Locale.ROOT, "%019d %-107s\n", writeCount, markStamp)
                .getBytes(StandardCharsets.UTF_8);
    }

    /// Whether the witness was written after the mark that has this count and stamp.
    static boolean follows(byte[] witness, long markCount, String markStamp) {
        var line = LINE.matcher(new String(witness, StandardCharsets.UTF_8));
        return line.matches()
                && Long.parseLong(line.group(1)) > markCount
                && line.group(2).equals(markStamp);
    }
}
