package io.moldau.ops.logging;

import io.moldau.ops.text.PlainText;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/// An event as one JSON object on one line of ASCII. The `key=value` pairs of the message are repeated in `fields`.
///
/// Written by hand, because a node starts without loading a JSON library.
final class JsonLine implements LineFormat {

    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    private static final Pattern PAIR =
            Pattern.compile("(?<!\\S)([a-z][A-Za-z]*+)=(?:\"((?:[^\"\\\\]++|\\\\.)*+)\"|(\\[[^\\[\\]]*+]|\\S++))");

    @Override
    public String of(long nowMs, Level level, String logger, String message, @Nullable Throwable failure) {
        var line = new StringBuilder(256).append('{');
        member(line, "time", TIME.format(Instant.ofEpochMilli(nowMs)));
        member(line, "level", level.name());
        member(line, "logger", logger);
        member(line, "message", message);
        Map<String, String> fields = fields(message);
        if (!fields.isEmpty()) {
            line.append(",\"fields\":{");
            fields.forEach((name, value) -> member(line, name, value));
            line.append('}');
        }
        if (failure != null) {
            member(line, "exception", PlainText.stackTrace(failure));
        }
        return line.append('}').toString();
    }

    private static Map<String, String> fields(String message) {
        Map<String, String> fields = new LinkedHashMap<>();
        for (Matcher pair = PAIR.matcher(message); pair.find(); ) {
            String quoted = pair.group(2);
            fields.putIfAbsent(
                    pair.group(1), quoted == null ? pair.group(3) : quoted.replaceAll("\\\\([\"\\\\])", "$1"));
        }
        return fields;
    }

    private static void member(StringBuilder line, String name, String value) {
        if (line.charAt(line.length() - 1) != '{') {
            line.append(',');
        }
        line.append('"').append(name).append("\":\"");
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            switch (c) {
                case '"', '\\' -> line.append('\\').append(c);
                case '\n' -> line.append("\\n");
                case '\t' -> line.append("\\t");
                default -> {
                    if (c < ' ' || c > '~') {
                        line.append("\\u").append(HexFormat.of().toHexDigits(c));
                    } else {
                        line.append(c);
                    }
                }
            }
        }
        line.append('"');
    }
}
