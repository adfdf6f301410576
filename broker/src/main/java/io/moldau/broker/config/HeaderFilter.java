package io.moldau.broker.config;

import io.moldau.wire.record.RecordScan;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A value of `moldau.share.filter`, such as `type=order; region=eu|us; path=/shop/*`. Immutable.
///
/// Every condition must hold for the last header of its name. `|` separates alternatives, a final `*` makes one a
/// prefix, and a backslash makes the next character plain.
public final class HeaderFilter {

    public static final HeaderFilter ALL = new HeaderFilter("", List.of());

    private static final int MAX_CONDITIONS = 16;

    private static final class Text {
        private final byte[] bytes;
        private final boolean prefix;

        Text(String text, boolean prefix) {
            this.bytes = text.getBytes(StandardCharsets.UTF_8);
            this.prefix = prefix;
        }

        boolean matches(byte[] found, int size) {
            return (prefix ? size >= bytes.length : size == bytes.length)
                    && Arrays.equals(bytes, 0, bytes.length, found, 0, bytes.length);
        }
    }

    private record Condition(Text name, List<Text> values) {}

    private final String text;
    private final List<Condition> conditions;

    private HeaderFilter(String text, List<Condition> conditions) {
        this.text = text;
        this.conditions = conditions;
    }

    /// @throws IllegalArgumentException with the reason
    public static HeaderFilter parse(String text) {
        if (text.isBlank()) {
            return ALL;
        }
        if (text.getBytes(StandardCharsets.UTF_8).length > RecordScan.HEADER_BYTES) {
            throw new IllegalArgumentException("it may have at most " + RecordScan.HEADER_BYTES + " bytes");
        }
        var conditions = new ArrayList<Condition>();
        for (String condition : split(text, ';')) {
            List<String> sides = split(condition, '=');
            if (sides.size() != 2 || sides.getFirst().isBlank()) {
                throw new IllegalArgumentException(
                        "condition " + (conditions.size() + 1)
                                + " must be NAME=VALUE, NAME=ONE|OTHER or NAME=PREFIX*; write \\= \\; \\| or \\* for those characters");
            }
            Text name = text(sides.getFirst());
            if (name.prefix || sides.getFirst().strip().endsWith("!")) {
                throw new IllegalArgumentException("there is no != and no * in a header's name");
            }
            conditions.add(new Condition(
                    name,
                    split(sides.getLast(), '|').stream().map(HeaderFilter::text).toList()));
        }
        if (conditions.size() > MAX_CONDITIONS) {
            throw new IllegalArgumentException("it may have at most " + MAX_CONDITIONS + " conditions");
        }
        return new HeaderFilter(text, List.copyOf(conditions));
    }

    /// Empty if the text is a filter.
    static String reasonAgainst(String text) {
        try {
            var _ = parse(text);
            return "";
        } catch (IllegalArgumentException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private static List<String> split(String text, char separator) {
        var parts = new ArrayList<String>();
        int from = 0;
        for (int at = 0; at < text.length(); at += text.charAt(at) == '\\' ? 2 : 1) {
            if (text.charAt(at) == separator) {
                parts.add(text.substring(from, at));
                from = at + 1;
            }
        }
        parts.add(text.substring(from));
        return parts;
    }

    private static Text text(String escaped) {
        String stripped = escaped.strip();
        var plain = new StringBuilder();
        for (int at = 0; at < stripped.length(); at++) {
            char next = stripped.charAt(at);
            boolean last = at == stripped.length() - 1;
            if (next == '*' && last) {
                return new Text(plain.toString(), true);
            } else if (next == '*' || (next == '\\' && last)) {
                throw new IllegalArgumentException(
                        "* may only end a value, and \\ may not; write \\* or \\\\ for those characters");
            }
            plain.append(next == '\\' ? stripped.charAt(++at) : next);
        }
        return new Text(plain.toString(), false);
    }

    /// The conditions that hold after one more header, as bits; 0 before the first. See [RecordScan.HeaderSink].
    public int after(int holding, byte[] name, int nameSize, byte[] value, int valueSize) {
        int now = holding;
        for (int i = 0; i < conditions.size(); i++) {
            Condition condition = conditions.get(i);
            if (condition.name().matches(name, nameSize)) {
                now &= ~(1 << i);
                for (int j = 0; j < condition.values().size(); j++) {
                    now |= condition.values().get(j).matches(value, valueSize) ? 1 << i : 0;
                }
            }
        }
        return now;
    }

    public boolean accepts(int holding) {
        return holding == (1 << conditions.size()) - 1;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof HeaderFilter that && text.equals(that.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }
}
