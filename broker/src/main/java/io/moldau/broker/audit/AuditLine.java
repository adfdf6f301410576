package io.moldau.broker.audit;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// One line of the audit trail: a JSON object, so that no name a client makes up can look like another line. Texts are
/// cut at [#LONGEST_TEXT] characters.
final class AuditLine {

    static final int LONGEST_TEXT = 500;

    private final StringBuilder text = new StringBuilder("{");

    AuditLine(long timeMs, String what) {
        with("time", Instant.ofEpochMilli(timeMs).toString()).with("what", what);
    }

    private AuditLine() {}

    /// An object inside a line.
    static AuditLine part() {
        return new AuditLine();
    }

    AuditLine with(String key, @Nullable String value) {
        name(key);
        if (value == null) {
            text.append("null");
        } else {
            quote(value.length() > LONGEST_TEXT ? value.substring(0, LONGEST_TEXT) + "..." : value);
        }
        return this;
    }

    AuditLine with(String key, long value) {
        name(key);
        text.append(value);
        return this;
    }

    AuditLine with(String key, Iterable<AuditLine> parts) {
        name(key);
        String separator = "[";
        for (AuditLine part : parts) {
            text.append(separator).append(part);
            separator = ",";
        }
        text.append(separator.equals("[") ? "[]" : "]");
        return this;
    }

    private void name(String key) {
        if (text.length() > 1) {
            text.append(',');
        }
        quote(key);
        text.append(':');
    }

    private void quote(String value) {
        text.append('"');
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c == '"' || c == '\\') {
                text.append('\\').append(c);
            } else if (c < ' ' || (c >= 0x7f && c < 0xa0) || c == 0x2028 || c == 0x2029 || Character.isSurrogate(c)) {
                text.append(String.format("\\u%04x", (int) c));
            } else {
                text.append(c);
            }
        }
        text.append('"');
    }

    @Override
    public String toString() {
        return text + "}";
    }
}
