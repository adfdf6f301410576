package io.moldau.ops.cli;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The lines of `produce`, as bytes. Each character of a line stands for one byte, so that any ASCII-compatible
/// encoding passes unchanged. A UTF-8 byte-order mark is dropped. Owned by the command's thread.
final class InputLines implements AutoCloseable {

    /// UTF-16 and UTF-32: a byte-order mark, or characters with zero bytes between them.
    private static final Pattern WIDE = Pattern.compile(
            "\\xFF\\xFE|\\xFE\\xFF|\\x00\\x00\\xFE\\xFF|([ -~]\\x00){3}|(\\x00[ -~]){3}|(\\x00{3})?([ -~]\\x00{3}){2}");

    private final BufferedReader reader;
    private boolean first = true;

    InputLines(InputStream in) {
        reader = new BufferedReader(new InputStreamReader(in, StandardCharsets.ISO_8859_1));
    }

    /// A text's UTF-8 bytes in the form of a line.
    static String encoded(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    static byte[] bytes(String line) {
        return line.getBytes(StandardCharsets.ISO_8859_1);
    }

    /// Without its line ending; null at the end.
    @Nullable
    String next() throws IOException {
        if (!first) {
            return reader.readLine();
        }
        first = false;
        reader.mark(3);
        if (reader.read() != 0xEF || reader.read() != 0xBB || reader.read() != 0xBF) {
            reader.reset();
        }
        String line = reader.readLine();
        if (line != null && WIDE.matcher(line).lookingAt()) {
            String encoding = line.contains("\0\0\0") ? "UTF-32" : "UTF-16";
            throw new ToolException(
                    "The input is encoded in " + encoding
                            + ", which cannot be split into lines byte by byte. Nothing was sent.",
                    "Convert it first: iconv -f " + encoding + " -t UTF-8 FILE | moldau produce TOPIC");
        }
        return line;
    }

    @Override
    public void close() throws IOException {
        reader.close();
    }
}
