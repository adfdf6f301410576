package io.moldau.ops.settings;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/// Reads a Java properties file as editors save it: UTF-8 with or without a byte-order mark, or ISO 8859-1.
public final class PropertiesFile {

    private static final int MAX_BYTES = 16 << 20;
    private static final String BYTE_ORDER_MARK = String.valueOf((char) 0xfeff);

    private PropertiesFile() {}

    /// The keys in order, with values stripped of surrounding white space.
    ///
    /// @throws java.nio.file.NoSuchFileException if there is no such file
    /// @throws IOException with a message that completes "FILE cannot be read: " and quotes nothing of the content
    public static Map<String, String> read(Path file) throws IOException {
        Map<String, String> settings = verbatim(file);
        settings.replaceAll((_, value) -> value.strip());
        return settings;
    }

    /// As [#read], but trailing spaces stay: they may belong to a password.
    static Map<String, String> verbatim(Path file) throws IOException {
        var properties = new Properties();
        try {
            properties.load(new StringReader(text(file)));
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    "it has a backslash and 'u' without four hexadecimal digits; write a backslash as \\\\", e);
        }
        Map<String, String> settings = new TreeMap<>();
        properties.stringPropertyNames().forEach(name -> settings.put(name, properties.getProperty(name)));
        return settings;
    }

    /// The content of a text file of at most 16 MiB, in the same encodings and with the same exceptions.
    public static String text(Path file) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(MAX_BYTES + 1);
        } catch (AccessDeniedException e) {
            throw new IOException("permission denied", e);
        }
        if (bytes.length > MAX_BYTES) {
            throw new IOException("it is larger than 16 MiB");
        }
        return decode(bytes);
    }

    private static String decode(byte[] bytes) throws IOException {
        String raw = new String(bytes, ISO_8859_1);
        if (raw.indexOf(0) >= 0) {
            throw new IOException(wideEncoding(raw) + "; save it as UTF-8");
        }
        String text;
        try {
            text = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException _) {
            text = raw.replace(new String(BYTE_ORDER_MARK.getBytes(UTF_8), ISO_8859_1), BYTE_ORDER_MARK);
        }
        // Concatenated files have a mark at the beginning of each part.
        return text.contains(BYTE_ORDER_MARK) ? text.replaceAll("(?m)^" + BYTE_ORDER_MARK + "+", "") : text;
    }

    /// Settings are mostly ASCII, so wide encodings show in the share of zero bytes, with or without a mark.
    private static String wideEncoding(String raw) {
        double zeros = (double) raw.chars().filter(c -> c == 0).count() / raw.length();
        if (zeros > 0.3 && zeros <= 0.5) {
            return "it is encoded in UTF-16";
        }
        return zeros > 0.6 && zeros <= 0.75 ? "it is encoded in UTF-32" : "it has zero bytes, so it is not a text file";
    }
}
