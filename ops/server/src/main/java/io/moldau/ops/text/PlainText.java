package io.moldau.ops.text;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.HexFormat;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Escapes the characters with which a name could control a terminal, begin a line of its own, or reverse the text
/// around it. Backslashes stay, so escaping twice changes nothing. Functions.
public final class PlainText {

    private PlainText() {}

    /// C0, DEL and C1, Unicode's line separators, and its overrides of the writing direction.
    public static boolean isControl(char c) {
        return Character.isISOControl(c) || (c >= 0x2028 && c <= 0x202e) || (c >= 0x2066 && c <= 0x2069);
    }

    /// The text in one line, with escapes as in JSON.
    public static String line(String text) {
        int first = 0;
        while (first < text.length() && !isControl(text.charAt(first))) {
            first++;
        }
        if (first == text.length()) {
            return text;
        }
        var escaped = new StringBuilder(text.length() + 16).append(text, 0, first);
        for (int i = first; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '\n' -> escaped.append("\\n");
                case '\r' -> escaped.append("\\r");
                case '\t' -> escaped.append("\\t");
                default -> {
                    if (isControl(c)) {
                        escaped.append("\\u").append(HexFormat.of().toHexDigits(c));
                    } else {
                        escaped.append(c);
                    }
                }
            }
        }
        return escaped.toString();
    }

    /// For text whose line feeds are ours. Names in it must have passed [#line].
    public static String lines(String text) {
        return Stream.of(text.split("\n", -1)).map(PlainText::line).collect(Collectors.joining("\n"));
    }

    /// A stack trace in which each exception's message stays in its line.
    public static String stackTrace(Throwable failure) {
        var trace = new StringWriter();
        failure.printStackTrace(new PrintWriter(trace) {
            @Override
            public void println(Object line) {
                String text = String.valueOf(line);
                int indent = 0;
                while (indent < text.length() && text.charAt(indent) == '\t') {
                    indent++;
                }
                super.println(text.substring(0, indent) + PlainText.line(text.substring(indent)));
            }
        });
        return trace.toString().stripTrailing();
    }
}
