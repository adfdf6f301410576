package io.moldau.ops.json;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads JSON that a node answered: the other way round of [Json]. Objects become maps in their order, arrays lists,
/// numbers doubles.
public final class JsonText {

    /// Answers are flat; whoever sends more has something else in mind.
    private static final int DEEPEST = 50;

    private final String text;
    private int at;
    private int depth;

    private JsonText(String text) {
        this.text = text;
    }

    /// @throws IllegalArgumentException if it is no JSON, with the place where it ends to be some
    public static @Nullable Object read(String text) {
        var json = new JsonText(text);
        Object value = json.value();
        if (json.next() != 0) {
            throw json.wrong();
        }
        return value;
    }

    private @Nullable Object value() {
        return switch (next()) {
            case '{' -> object();
            case '[' -> array();
            case '"' -> string();
            case 't' -> word("true", true);
            case 'f' -> word("false", false);
            case 'n' -> word("null", null);
            default -> number();
        };
    }

    /// The next character that is no blank, 0 at the end.
    private char next() {
        while (at < text.length() && " \t\r\n".indexOf(text.charAt(at)) >= 0) {
            at++;
        }
        return at < text.length() ? text.charAt(at) : 0;
    }

    private IllegalArgumentException wrong() {
        return new IllegalArgumentException("no JSON from character " + at + " on");
    }

    private void take(char wanted) {
        if (next() != wanted) {
            throw wrong();
        }
        at++;
    }

    private Map<String, @Nullable Object> object() {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        members('{', '}', () -> {
            if (next() != '"') {
                throw wrong();
            }
            String name = string();
            take(':');
            fields.put(name, value());
        });
        return fields;
    }

    private List<@Nullable Object> array() {
        List<@Nullable Object> values = new ArrayList<>();
        members('[', ']', () -> values.add(value()));
        return values;
    }

    private void members(char begin, char end, Runnable member) {
        take(begin);
        if (++depth > DEEPEST) {
            throw wrong();
        }
        if (next() != end) {
            member.run();
            while (next() == ',') {
                at++;
                member.run();
            }
        }
        take(end);
        depth--;
    }

    private @Nullable Object word(String word, @Nullable Object value) {
        if (!text.startsWith(word, at)) {
            throw wrong();
        }
        at += word.length();
        return value;
    }

    private Double number() {
        int begin = at;
        while (at < text.length() && "+-.0123456789eE".indexOf(text.charAt(at)) >= 0) {
            at++;
        }
        try {
            return Double.valueOf(text.substring(begin, at));
        } catch (NumberFormatException e) {
            at = begin;
            throw wrong();
        }
    }

    private String string() {
        take('"');
        var value = new StringBuilder();
        while (at < text.length() && text.charAt(at) != '"') {
            char c = text.charAt(at++);
            value.append(c == '\\' ? escaped() : c);
        }
        take('"');
        return value.toString();
    }

    private char escaped() {
        if (at == text.length()) {
            throw wrong();
        }
        char c = text.charAt(at++);
        int plain = "\"\\/bfnrt".indexOf(c);
        if (plain >= 0) {
            return "\"\\/\b\f\n\r\t".charAt(plain);
        }
        if (c != 'u' || at + 4 > text.length()) {
            throw wrong();
        }
        try {
            char code = (char) Integer.parseInt(text, at, at + 4, 16);
            at += 4;
            return code;
        } catch (NumberFormatException e) {
            throw wrong();
        }
    }
}
