package io.moldau.broker.events;

import org.jspecify.annotations.Nullable;

/// One log line: a fixed title, then `key=value` pairs. Values are often clients' text, so they are shortened, and
/// quoted where they could pass for further pairs. Owned by the thread that builds it.
final class Event {

    private static final int MAX_VALUE_CHARS = 500;

    private final String title;
    private final String subject;
    private final StringBuilder text;

    /// @param title lines with the same one share a rate limit
    Event(String title) {
        this(title, "");
    }

    /// @param subject a group, topic or the like, which has a lower limit of its own so that it cannot crowd out others
    Event(String title, String subject) {
        this.title = title;
        this.subject = shortened(subject);
        this.text = new StringBuilder(title);
    }

    /// Adds nothing for null.
    Event with(String key, @Nullable Object value) {
        if (value != null) {
            String shown = shortened(value.toString());
            text.append(' ').append(key).append('=');
            if (!shown.isEmpty() && shown.chars().allMatch(c -> c > ' ' && c <= '~' && c != '"' && c != '[')) {
                text.append(shown);
            } else {
                text.append('"')
                        .append(shown.replace("\\", "\\\\").replace("\"", "\\\""))
                        .append('"');
            }
        }
        return this;
    }

    private static String shortened(String text) {
        return text.length() <= MAX_VALUE_CHARS ? text : text.substring(0, MAX_VALUE_CHARS) + "...";
    }

    String title() {
        return title;
    }

    String subject() {
        return subject;
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
