package io.moldau.broker.sasl;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A client's first message of OAUTHBEARER (RFC 7628, section 3.1).
///
/// @param actsAs the authorization id; null or empty if there is none
record BearerMessage(@Nullable String actsAs, String token) {

    private static final char SEPARATOR = '\u0001';

    // Each for one field: a repeated group would recurse once for every extension.
    private static final Pattern HEADER = Pattern.compile("n,(?:a=([^,]*))?,");
    private static final Pattern AUTH = Pattern.compile("auth=[Bb]earer +([-_.A-Za-z0-9=]+)");
    private static final Pattern EXTENSION = Pattern.compile("[A-Za-z]+=.*", Pattern.DOTALL);

    /// @return null if the text is no such message, or has no bearer token
    static @Nullable BearerMessage parse(String text) {
        if (!text.endsWith("" + SEPARATOR + SEPARATOR)) {
            return null;
        }
        int end = text.indexOf(SEPARATOR);
        Matcher header = HEADER.matcher(text).region(0, end);
        if (!header.matches()) {
            return null;
        }
        Matcher auth = AUTH.matcher(text);
        Matcher extension = EXTENSION.matcher(text);
        String token = null;
        while (end < text.length() - 2) {
            int start = end + 1;
            end = text.indexOf(SEPARATOR, start);
            if (token == null && auth.region(start, end).matches()) {
                token = auth.group(1);
            } else if (!extension.region(start, end).matches()) {
                return null;
            }
        }
        return token == null ? null : new BearerMessage(header.group(1), token);
    }
}
